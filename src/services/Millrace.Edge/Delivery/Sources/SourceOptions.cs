using System.ComponentModel.DataAnnotations;
using Millrace.Outbound;
using Millrace.Urls.Mounting;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// Settings for fetching the source images of image URLs. Configuration section: <c>Pictures:Sources</c>.
/// </summary>
public sealed record SourceOptions : IValidatableObject
{
    public const string Section = "Pictures:Sources";

    /// <summary>
    /// Root directory for <c>local:///</c> sources. Can also be set with <c>--images</c>. Default: empty (local
    /// sources are disabled).
    /// </summary>
    public string Folder { get; init; } = "";

    /// <summary>
    /// Allowed source URL prefixes for the server's own URLs, for example <c>https://*.example.com/</c>. <c>*</c>
    /// matches any characters except a slash. A host without a trailing slash matches only that host. Before matching,
    /// URLs are normalized: the host is lowercased, a default port is removed, and dot segments are resolved. Tenants'
    /// sources are configured in the management service. Default: empty, which allows all public addresses and all of
    /// the server's own stores.
    /// </summary>
    public IReadOnlyList<string> Allowed { get; init; } = [];

    /// <summary>
    /// Complete source URLs that are allowed in addition to <c>Allowed</c>, such as the URL of the fallback image.
    /// Default: none.
    /// </summary>
    public IReadOnlyList<string> AlsoAllowed { get; init; } = [];

    /// <summary>
    /// Buckets and containers that no image URL can read, not even a tenant's, for example <c>s3://backups</c>,
    /// <c>gs://backups</c> or <c>abs://backups</c>. Default: none.
    /// </summary>
    public IReadOnlyList<string> DeniedBuckets { get; init; } = [];

    /// <summary>The <c>User-Agent</c> header of requests for HTTP sources. Default: <c>Millrace</c>.</summary>
    [Required, RegularExpression("[ -~]+", ErrorMessage = "{0} must contain only printable ASCII characters")]
    public string UserAgent { get; init; } = "Millrace";

    /// <summary>Maximum number of redirects to follow for an HTTP source. Range: 0 to 10. Default: 10.</summary>
    [Range(0, OutboundCall.RedirectsLimit)] public int RedirectsMax { get; init; } = OutboundCall.RedirectsLimit;

    /// <summary>
    /// Headers and credentials for HTTP sources, by URL prefix. The entry with the longest matching prefix applies.
    /// Its headers are not sent to redirect targets outside that prefix. Default: none.
    /// </summary>
    public IReadOnlyList<OriginOptions> Origins { get; init; } = [];

    /// <summary>
    /// Maximum total time to fetch a source image, including queueing and redirects. Range: 100 ms to 10 min. Default:
    /// 15 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:10:00")]
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Maximum number of concurrent fetches per tenant and host. One URL can use at most half. Additional fetches wait.
    /// Range: 1 to 1,000. Default: 16.
    /// </summary>
    [Range(1, 1_000)] public int PerHostMax { get; init; } = 16;

    /// <summary>
    /// Maximum memory reserved for source images across all tenants, in bytes. Additional fetches wait, and one tenant
    /// can use at most half of what the other tenants leave. Range: 1 MiB to 1 TiB. Default: one eighth of the
    /// available memory, but at least 64 MiB and at most 256 MiB. With more than 4 GiB, one sixteenth of the memory.
    /// </summary>
    [Range(1L << 20, 1L << 40)]
    public long BytesMax { get; init; } = Math.Max(
        Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8, 64L << 20, 256L << 20),
        GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 16);

    /// <summary>
    /// Time for which a tenant's fetches from a host are suspended after 5 different paths have failed
    /// consecutively with a network error, a timeout or status 502 to 504. Range: 10 ms to 10 min. Default: 10 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:10:00")]
    public TimeSpan Rest { get; init; } = TimeSpan.FromSeconds(10);

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        foreach (var bucket in DeniedBuckets.Where(bucket => !IsBucket(bucket)))
            yield return new($"DeniedBuckets: '{bucket}' must name one bucket, for example s3://backups.");
        foreach (var error in OriginOptionsValidator.FindErrors(Origins)) yield return new(error);
    }

    internal SourceAllowList CreateAllowList() => new(Allowed, [FallbackImageStore.Source, .. AlsoAllowed]);

    private static bool IsBucket(string text) =>
        text.Split('/') is ["s3:" or "gs:" or "abs:", "", not ""] && !text.Contains('*');
}
