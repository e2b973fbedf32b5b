using System.ComponentModel;
using Millrace.Core.Originals;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Erasure;

internal record EraseOriginalsRequest : ActionRequest
{
    public static Problem UnknownCursor { get; } = Reject(
        "cursor", "the value of 'next' for the same request, for up to 7 days. To erase anew, omit the cursor");

    [Description("The path of the only original to erase.")] public string? Path { get; init; }

    [Description("The folder to erase, instead of a path. It must end in a slash.")]
    public string? Prefix { get; init; }

    [Description("Whether to count what would be erased, and change nothing.")] public bool DryRun { get; init; }

    [Description("The value of 'next' in the previous response. With it, the request only asks for the result.")]
    public string? Cursor { get; init; }

    protected override Problem? Check()
    {
        if (Cursor is not null && ErasureId.ParseCursor(Cursor) is null) return UnknownCursor;
        if (Path is null) return CheckPrefix();
        if (Prefix is not null) return Reject("prefix", "either a path or a prefix");
        return OriginalPath.Check(Path) is null ? null : Reject("path", "a path, such as sellers/42/a.jpg");
    }

    private Problem? CheckPrefix()
    {
        var isFolder = Prefix is [.. var folder, '/'] && OriginalPath.Check(folder) is null;
        if (isFolder) return null;
        return Reject("prefix", "a folder such as sellers/42/, which ends in a slash but starts without one");
    }

    private static Problem Reject(string parameter, string allowed) =>
        Problem.Create(ProblemKinds.BadParameter) with { Parameter = parameter, Allowed = allowed };
}

/// <summary>What an edge forwards to another region. The cursor is required, and names the region's part.</summary>
internal sealed record EraseInRegionRequest : EraseOriginalsRequest
{
    [Description("Whether the sender's dry run counts the originals in the bucket that regions share.")]
    public bool CountsSharedStore { get; init; }

    protected override Problem? Check() => Cursor is null ? UnknownCursor : base.Check();
}
