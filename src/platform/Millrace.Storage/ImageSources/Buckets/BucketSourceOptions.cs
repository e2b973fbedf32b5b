using System.ComponentModel.DataAnnotations;

namespace Millrace.Storage.ImageSources.Buckets;

/// <summary>
/// Settings for loading source images from S3. Configuration section: <c>Pictures:Sources:S3</c>. Credentials come from
/// the AWS SDK's default chain.
/// </summary>
public sealed record BucketSourceOptions
{
    public const string Section = "Pictures:Sources:S3";

    /// <summary>
    /// Buckets that <c>s3://BUCKET/KEY</c> source URLs may use, or <c>*</c> for all buckets that the credentials can
    /// access. At least one is required. Credentials come from the AWS SDK's default chain.
    /// </summary>
    [MinLength(1)] public IReadOnlyList<string> Buckets { get; init; } = [];

    /// <summary>
    /// URL of the S3 service, as <c>https://host:port</c>. Default: the Amazon S3 endpoint for <see cref="Region"/>.
    /// </summary>
    public Uri? Endpoint { get; init; }

    /// <summary>
    /// Region of the first request to each bucket. If the bucket is in another region, Millrace follows the redirect.
    /// Default: <c>AWS_REGION</c>, <c>AWS_DEFAULT_REGION</c> or <c>us-east-1</c>.
    /// </summary>
    [StringLength(64, MinimumLength = 1)] public string? Region { get; init; }

    /// <summary>
    /// Whether to use path-style URLs (<c>https://host/bucket</c>) instead of virtual-hosted-style URLs
    /// (<c>https://bucket.host</c>). Default: true.
    /// </summary>
    public bool PathStyle { get; init; } = true;

    /// <summary>IAM role to assume with the credentials from the default chain. Default: none.</summary>
    public string? RoleArn { get; init; }

    /// <summary>External ID for assuming <see cref="RoleArn"/>. Default: none.</summary>
    public string? RoleExternalId { get; init; }
}
