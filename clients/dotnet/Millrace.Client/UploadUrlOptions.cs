using System.Text.Json.Nodes;

namespace Millrace.Client;

/// <summary>The limits of a signed upload URL.</summary>
public sealed record UploadUrlOptions
{
    /// <summary>The start of the URL, such as the URL of a CDN. Default: the server's public URL.</summary>
    public Uri? BaseUrl { get; init; }

    /// <summary>How long the URL is valid: 1 second to 7 days. Default: 15 minutes.</summary>
    public TimeSpan? Lifetime { get; init; }

    /// <summary>The maximum file size. Default: the tenant's limit.</summary>
    public long? BytesMax { get; init; }

    /// <summary>Whether the upload may replace an existing original. Default: true.</summary>
    public bool Overwrite { get; init; } = true;

    /// <summary>Whether the URL accepts only one file. Default: true.</summary>
    public bool? SingleUse { get; init; }

    /// <summary>The allowed formats, such as <c>jpeg</c>. Default: all formats.</summary>
    public IReadOnlyList<string>? Formats { get; init; }

    /// <summary>The maximum number of pixels in all frames together. Default: the tenant's limits.</summary>
    public long? PixelsMax { get; init; }

    /// <summary>Whether the server removes the location from the file's metadata. Default: false.</summary>
    public bool? RemoveLocation { get; init; }

    /// <summary>The name of the webhook endpoint that receives the event <c>original.stored</c>.</summary>
    public string? Webhook { get; init; }

    /// <summary>An object of up to 1,024 bytes of JSON, which the event passes through.</summary>
    public JsonObject? Context { get; init; }

    /// <summary>
    /// The options of up to 16 image URLs to cache, such as <c>w:800/f:webp</c>. The API key needs the <c>convert</c>
    /// scope.
    /// </summary>
    public IReadOnlyList<string>? Prepare { get; init; }
}
