using System.ComponentModel;
using Millrace.Core.Originals;
using Millrace.Edge.Api.Requests;

namespace Millrace.Edge.Originals;

internal sealed record CopyOriginalRequest(
    [property: Description("original:///PATH, upload:ID, or the URL of an allowed source.")] string Source,
    [property: Description("The path of the new original.")] string Path) : ActionRequest
{
    [Description("Whether an original at that path may be replaced. Default: false.")]
    public bool Overwrite { get; init; }

    [Description(OriginalOperations.Removal)] public bool RemoveLocation { get; init; }

    [Description(OriginalOperations.Undecodable)] public bool AllowUndecodable { get; init; }

    protected override Problem? Check() => OriginalRequest.CheckPath(Path);
}

internal sealed record MoveOriginalRequest(
    [property: Description("The original to move, as original:///PATH.")] string Source,
    [property: Description("The path of the new original.")] string Path) : ActionRequest
{
    [Description("Whether an original at that path may be replaced. Default: false.")]
    public bool Overwrite { get; init; }

    protected override Problem? Check()
    {
        if (OriginalRequest.CheckPath(Path) is { } badPath) return badPath;
        return OriginalPath.FromSource(Source) is { } from && from != Path
            ? null
            : OriginalRequest.BadParameter("source", "original:///PATH, with another path than the new one");
    }
}
