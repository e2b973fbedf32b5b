namespace Millrace.Edge.Delivery.Sources;

/// <summary>The validators and caching metadata of a source. Property names are stored in cache entries.</summary>
internal sealed record SourceVersion
{
    /// <summary>The version of a source that has not been fetched.</summary>
    public static SourceVersion None { get; } = new();

    /// <summary>The source's ETag or object version, or null if there is none.</summary>
    public string? Tag { get; init; }

    /// <summary>The source's modification time, or null if it is unknown.</summary>
    public DateTimeOffset? ModifiedAt { get; init; }

    /// <summary>The raw text of the source's Cache-Control header, which may be malformed. Null if absent.</summary>
    public string? CacheControl { get; init; }

    /// <summary>
    /// The source's Expires header minus its Date header. Zero if Expires is invalid or past, and null if absent.
    /// </summary>
    public TimeSpan? Lifetime { get; init; }

    /// <summary>How long the redirects to the source stay valid, or null if there were none that said so.</summary>
    public TimeSpan? RedirectLifetime { get; init; }

    /// <summary>The time of the response on this server's clock, minus its Age header. Null if never fetched.</summary>
    public DateTimeOffset? SaidAt { get; init; }

    /// <summary>The media type that the source declares, or null if there is none.</summary>
    public string? MediaType { get; init; }

    /// <summary>Whether the version has a validator for a conditional request.</summary>
    public bool CanBeAskedFor => Tag is not null || ModifiedAt is not null;
}
