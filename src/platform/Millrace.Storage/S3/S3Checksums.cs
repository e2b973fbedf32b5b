using System.Net;
using Amazon.S3;

namespace Millrace.Storage.S3;

/// <summary>
/// Whether each put has a checksum. A bucket with Object Lock takes none without; that it is one is learnt from its
/// first refusal, as elsewhere to hash all content would cost for nothing.
/// </summary>
internal sealed class S3Checksums
{
    private volatile bool _areWanted;

    /// <summary>Whether the bucket wants them.</summary>
    public bool AreWanted => _areWanted;

    /// <summary>
    /// Whether a put was refused for want of one: then it is to be made again, and each further one has it.
    /// </summary>
    public bool WereMissing(AmazonS3Exception refusal)
    {
        // Amazon: "Content-MD5 OR x-amz-checksum- HTTP header is required for Put Object requests with Object Lock
        // parameters". MinIO: "Missing required header for this request: Content-Md5."
        var isSo = refusal.StatusCode == HttpStatusCode.BadRequest
            && refusal.Message.Contains("Content-MD5", StringComparison.OrdinalIgnoreCase);
        if (isSo) _areWanted = true;
        return isSo;
    }
}
