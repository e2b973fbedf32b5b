using System.ComponentModel.DataAnnotations;
using Millrace.Core.Objects;

namespace Millrace.Storage.S3;

/// <summary>
/// Settings for the S3 object store. Configuration section: <c>Storage:S3</c>. Credentials come from the AWS SDK's
/// default chain: environment variables (<c>AWS_ACCESS_KEY_ID</c>, <c>AWS_SECRET_ACCESS_KEY</c>), web identity,
/// credential files, or the instance role.
/// </summary>
public sealed record S3ObjectStoreOptions : IValidatableObject
{
    public const string Section = "Storage:S3";

    /// <summary>
    /// URL of the S3 service, as <c>https://host:port</c>. With <c>http</c>, content is signed but not encrypted.
    /// Default: the Amazon S3 endpoint for <see cref="Region"/>.
    /// </summary>
    public Uri? Endpoint { get; init; }

    /// <summary>Name of an existing bucket. Required.</summary>
    [Required, StringLength(255, MinimumLength = 3)] public string Bucket { get; init; } = "";

    /// <summary>
    /// Prefix for all object keys in the bucket, as path segments that each end in a slash. Default: empty.
    /// </summary>
    public string Prefix { get; init; } = "";

    /// <summary>
    /// Region used to sign requests. Default: <c>AWS_REGION</c>, <c>AWS_DEFAULT_REGION</c> or <c>us-east-1</c>, which
    /// most S3-compatible services expect.
    /// </summary>
    [StringLength(64, MinimumLength = 1)] public string? Region { get; init; }

    /// <summary>
    /// Whether to use path-style URLs (<c>https://host/bucket</c>) instead of virtual-hosted-style URLs
    /// (<c>https://bucket.host</c>). Default: true.
    /// </summary>
    public bool PathStyle { get; init; } = true;

    /// <summary>
    /// Whether to allow a store whose create-only writes are not atomic, such as OpenStack Swift. Two simultaneous
    /// writes to the same key may then both succeed, and the later one wins. Default: false.
    /// </summary>
    public bool AllowRacingCreates { get; init; }

    /// <summary>
    /// Whether objects are never deleted, so that the credentials do not need delete permission. The four small objects
    /// that the bucket check writes under <c>.probe/</c> at each startup are then left in place. Default: false, or
    /// true for the archive (<c>Archive:Store</c>).
    /// </summary>
    public bool WriteOnce { get; init; }

    /// <summary>
    /// S3 storage class for new objects, for example <c>GLACIER_IR</c>. The class must allow immediate retrieval.
    /// Default: the bucket's default class.
    /// </summary>
    [StringLength(64)] public string? StorageClass { get; init; }

    /// <summary>Timeout for establishing a connection. Range: 0.1 to 60 s. Default: 3 s.</summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:01:00")]
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Time without any data transfer after which an attempt fails. Allow several seconds for a store that is waiting
    /// on a hung disk. Range: 0.5 s to 5 min. Default: 15 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.500", "00:05:00")]
    public TimeSpan SilenceTimeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Maximum number of attempts per operation, including the first. Range: 1 to 10. Default: 4.</summary>
    [Range(1, 10)] public int TriesMax { get; init; } = 4;

    /// <summary>
    /// Maximum delay before the first retry. The maximum doubles with each retry, and the actual delay is random up to
    /// that maximum. Range: 1 ms to 10 s. Default: 0.2 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.001", "00:00:10")]
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(0.2);

    /// <summary>
    /// Maximum size of an upload that is buffered in memory so that it can be retried. Larger uploads are retried only
    /// if their stream is seekable. Range: 0 to 64 MiB. Default: 1 MiB.
    /// </summary>
    [Range(0, 64 << 20)] public int KeptBytesMax { get; init; } = 1 << 20;

    /// <summary>Maximum number of connections to the store. Range: 1 to 10,000. Default: 256.</summary>
    [Range(1, 10_000)] public int ConnectionsMax { get; init; } = 256;

    /// <summary>Number of objects per page when listing. Range: 1 to 1,000. Default: 1,000.</summary>
    [Range(1, 1_000)] public int PageObjects { get; init; } = 1_000;

    /// <summary>
    /// Interval between checks while the store is unavailable at startup. Range: 10 ms to 5 min. Default: 2 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:05:00")]
    public TimeSpan ProbeInterval { get; init; } = TimeSpan.FromSeconds(2);

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        if (Endpoint is not null && (!Endpoint.IsAbsoluteUri || Endpoint.Scheme is not ("http" or "https")))
        {
            yield return new("Endpoint: the URL must have the form https://host:port or http://host:port.");
        }
        else if (Endpoint is { UserInfo.Length: > 0 })
        {
            yield return new(
                "Endpoint: the URL must not contain credentials. Use environment variables or a credentials file.");
        }
        if (!ObjectKey.IsPrefix(Prefix))
            yield return new($"Prefix: '{Prefix}' must be empty or consist of path segments that each end in a slash.");
    }
}
