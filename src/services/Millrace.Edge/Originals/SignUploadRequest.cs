using System.ComponentModel;
using System.Text.Json;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.UploadEvents;
using Millrace.Imaging.Formats;
using Millrace.Urls.Inspection;
using Millrace.Web.OpenApi;

namespace Millrace.Edge.Originals;

internal sealed record SignUploadRequest(
    [property: Description("The only path that the URL can write.")] string Path) : ActionRequest
{
    private const int SecondsMax = 604800;

    [Description("Start of the resulting URL, such as https://img.example.com. Default: the service's public URL.")]
    public string? BaseUrl { get; init; }

    [Description("Lifetime of the URL. Range: 1 to 604800. Default: 900.")]
    public long ExpiresInSeconds { get; init; } = 900;

    [Description("Maximum size of the file. Default and upper bound: the image size limit.")]
    public long BytesMax { get; init; } = long.MaxValue;

    [Description("Maximum number of pixels in all frames together. Default: the image limits.")]
    public long? PixelsMax { get; init; }

    [Schema(ItemDescription = "An allowed format, such as jpeg. By default, all formats are allowed.")]
    public IReadOnlyList<string>? Formats { get; init; }

    [Description("Whether the URL accepts only one file. Sending the same file again succeeds. Default: true.")]
    public bool SingleUse { get; init; } = true;

    [Description(OriginalOperations.Removal)] public bool RemoveLocation { get; init; }

    [Description("Whether the upload may replace an existing original. Default: true.")]
    public bool Overwrite { get; init; } = true;

    [Description(UploadFollowUp.WebhookText)] public string? Webhook { get; init; }

    [Description(UploadFollowUp.ContextText)]
    public IReadOnlyDictionary<string, JsonElement>? Context { get; init; }

    [Description(UploadFollowUp.PrepareText)] public IReadOnlyList<string>? Prepare { get; init; }

    /// <summary>Returns the canonical names of the allowed formats, or null if all formats are allowed.</summary>
    public List<string>? GetFormatNames() => Formats?.Select(name => name.ToLowerInvariant())
        .Select(name => ImageFormats.Parse(name)?.Name() ?? name).Distinct().ToList();

    protected override Problem? Check()
    {
        if (ExpiresInSeconds is < 1 or > SecondsMax)
            return OriginalRequest.BadParameter("expiresInSeconds", $"an integer from 1 to {SecondsMax}");
        if (BaseUrl is not null && !UrlSigner.IsBaseUrl(BaseUrl))
            return OriginalRequest.BadParameter("baseUrl", "an HTTP or HTTPS URL without a query");
        if (BytesMax < 1) return OriginalRequest.BadParameter("bytesMax", "a positive integer");
        if (PixelsMax < 1) return OriginalRequest.BadParameter("pixelsMax", "a positive integer");
        var known = Enum.GetValues<ImageFormat>().Select(format => format.Name());
        if (GetFormatNames() is { } names && (names.Count == 0 || names.Except(known).Any()))
            return OriginalRequest.BadParameter("formats", "a list of image formats, such as jpeg, png and heic");
        return OriginalRequest.CheckPath(Path);
    }
}
