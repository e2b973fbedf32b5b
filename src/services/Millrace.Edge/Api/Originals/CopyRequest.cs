using Millrace.Core.Originals;
using Millrace.Originals;

namespace Millrace.Edge.Api.Originals;

/// <summary>The body of a request to copy or move an image to a path.</summary>
internal sealed record CopyRequest(string Source = "", string Path = "", bool Overwrite = false)
{
    private static readonly JsonFields<CopyRequest> MoveFields = CreateFields();

    private static readonly JsonFields<CopyRequest> CopyFields = CreateFields()
        .AddFlag(UploadRules.RemoveLocationName, (request, value) => request with { RemoveLocation = value });

    public bool RemoveLocation { get; private init; }

    public WriteConditions Conditions { get; init; } = WriteConditions.None;

    /// <summary>Parses a JSON body. Returns an error if the body is invalid.</summary>
    public static Problem? Parse(ReadOnlyMemory<byte> text, bool isMove, out CopyRequest request)
    {
        request = new();
        if ((isMove ? MoveFields : CopyFields).Read(text, ref request) is { } invalid) return invalid;
        if (OriginalRequest.CheckPath(request.Path) is { } badPath) return badPath;
        if (!isMove) return null;
        return OriginalPath.FromSource(request.Source) is { } from && from != request.Path
            ? null
            : OriginalRequest.BadParameter("source", "original:///PATH, with another path than the new one");
    }

    private static JsonFields<CopyRequest> CreateFields() => new JsonFields<CopyRequest>()
        .AddText("source", (request, value) => request with { Source = value })
        .AddText("path", (request, value) => request with { Path = value })
        .AddFlag("overwrite", (request, value) => request with { Overwrite = value });
}
