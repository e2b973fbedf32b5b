using System.Net;
using Amazon.S3;

namespace Millrace.Storage.S3;

/// <summary>
/// Tracks whether uploads need a checksum. A bucket with Object Lock requires one. The requirement is detected from the
/// first rejected upload, to avoid the cost of hashing for other buckets.
/// </summary>
internal sealed class S3Checksums
{
    private volatile bool _areRequired;

    /// <summary>Whether the bucket requires checksums.</summary>
    public bool AreRequired => _areRequired;

    /// <summary>
    /// Checks whether an upload was rejected for a missing checksum. If so, enables checksums for all later uploads,
    /// and the caller should retry.
    /// </summary>
    public bool DetectMissingChecksum(AmazonS3Exception refusal)
    {
        // Amazon: "Content-MD5 OR x-amz-checksum- HTTP header is required for Put Object requests with Object Lock
        // parameters". MinIO: "Missing required header for this request: Content-Md5."
        var isSo = refusal.StatusCode == HttpStatusCode.BadRequest
            && refusal.Message.Contains("Content-MD5", StringComparison.OrdinalIgnoreCase);
        if (isSo) _areRequired = true;
        return isSo;
    }
}
