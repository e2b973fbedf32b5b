namespace Millrace.Client;

/// <summary>The limits of a signed upload URL.</summary>
public sealed record UploadUrlOptions
{
    /// <summary>How long the URL is valid: 1 second to 7 days. Default: 15 minutes.</summary>
    public TimeSpan? Lifetime { get; init; }

    /// <summary>The maximum file size. Default: the tenant's limit.</summary>
    public long? BytesMax { get; init; }

    /// <summary>Whether the upload may replace an existing original. Default: true.</summary>
    public bool Overwrite { get; init; } = true;
}
