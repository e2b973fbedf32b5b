using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;

namespace Millrace.Storage.Originals;

/// <summary>
/// The S3 buckets whose pictures the server's own URLs may name. Configuration section <c>Pictures:Sources:S3</c>.
/// Credentials are found by the SDK's own chain, as those of the object store.
/// </summary>
public sealed record BucketOriginalsOptions
{
    /// <summary>
    /// The buckets behind <c>s3://BUCKET/KEY</c>, or <c>*</c> for all that the credentials open. At least one.
    /// Credentials are found as for the object store.
    /// </summary>
    [MinLength(1)] public IReadOnlyList<string> Buckets { get; init; } = [];

    /// <summary><c>https://host:port</c> of the store; null for Amazon's own in <see cref="Region"/>.</summary>
    public Uri? Endpoint { get; init; }

    /// <summary>The region that requests are signed for. Default <c>us-east-1</c>.</summary>
    [Required, StringLength(64)] public string Region { get; init; } = "us-east-1";

    /// <summary>
    /// Whether the bucket stands in the path (<c>https://host/bucket</c>) and not in the host's name
    /// (<c>https://bucket.host</c>). Default true.
    /// </summary>
    public bool PathStyle { get; init; } = true;
}

/// <summary>Checks <see cref="BucketOriginalsOptions"/> before the host serves.</summary>
[OptionsValidator]
internal sealed partial class BucketOriginalsOptionsValidator : IValidateOptions<BucketOriginalsOptions>;
