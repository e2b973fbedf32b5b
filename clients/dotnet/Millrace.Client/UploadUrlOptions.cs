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
}
