using System.Text.Json;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Api.Originals;

/// <summary>The body of a request for a signed upload URL.</summary>
internal sealed record SignUploadRequest(string Path, long ExpiresInSeconds, long BytesMax, bool Overwrite)
{
    public const int SecondsDefault = 15 * 60;
    public const int SecondsMax = 7 * 24 * 60 * 60;

    private static readonly JsonFields<SignUploadRequest> Fields = new JsonFields<SignUploadRequest>()
        .AddText("path", (request, value) => request with { Path = value })
        .AddInteger("expiresInSeconds", SecondsMax, (request, value) => request with { ExpiresInSeconds = value })
        .AddInteger("bytesMax", long.MaxValue, (request, value) => request with { BytesMax = value })
        .AddInteger("pixelsMax", long.MaxValue, (request, value) => request with { PixelsMax = value })
        .Add("formats", "a list of image formats, such as jpeg, png and heic", ReadFormats)
        .AddFlag("overwrite", (request, value) => request with { Overwrite = value })
        .AddFlag("singleUse", (request, value) => request with { SingleUse = value })
        .AddFlag(UploadRules.RemoveLocationName, (request, value) => request with { RemoveLocation = value });

    public long? PixelsMax { get; private init; }

    public IReadOnlyList<string>? Formats { get; private init; }

    public bool SingleUse { get; private init; }

    public bool RemoveLocation { get; private init; }

    /// <summary>Parses a JSON body. Returns an error if the body is invalid.</summary>
    public static Problem? Parse(ReadOnlyMemory<byte> text, out SignUploadRequest request)
    {
        request = new("", SecondsDefault, long.MaxValue, Overwrite: true);
        return Fields.Read(text, ref request) ?? OriginalRequest.CheckPath(request.Path);
    }

    private static SignUploadRequest? ReadFormats(SignUploadRequest request, JsonElement value)
    {
        if (value.ValueKind != JsonValueKind.Array) return null;
        var names = value.EnumerateArray().Select(item => item.ToString().ToLowerInvariant())
            .Select(name => ImageFormats.Parse(name)?.Name() ?? name).Distinct().ToList();
        var known = Enum.GetValues<ImageFormat>().Select(format => format.Name());
        return names.Count == 0 || names.Except(known).Any() ? null : request with { Formats = names };
    }
}
