using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Millrace.Core.Objects;
using Millrace.Storage.S3;

namespace Millrace.Storage.ImageSources.Buckets;

/// <summary>
/// Reads source images from S3, addressed as <c>s3://bucket/key</c> or <c>s3://bucket/key?VERSION</c>. Requests are not
/// retried; retrying is up to the caller.
/// </summary>
public sealed class S3OriginalStore : IOriginalStore, IDisposable
{
    private const string Wildcard = "*";

    private readonly IReadOnlyList<string> _buckets;
    private readonly AmazonS3Client _client;

    /// <summary>Creates the client without sending a request.</summary>
    /// <param name="credentials">
    /// The credentials, or null to use the SDK's default chain (environment, files, instance role).
    /// </param>
    public S3OriginalStore(BucketOriginalsOptions options, AWSCredentials? credentials = null)
    {
        _buckets = options.Buckets;
        _client = S3ClientFactory.Create(
            new S3ObjectStoreOptions
            {
                Endpoint = options.Endpoint,
                Region = options.Region,
                PathStyle = options.PathStyle,
            },
            credentials);
    }

    public string Scheme => "s3://";

    public async Task<Original?> OpenAsync(string path, string within, CancellationToken cancellationToken)
    {
        // S3 has no symbolic links, so a prefix check is sufficient.
        if (!path.StartsWith(within, StringComparison.Ordinal) || CreateRequest(path) is not { } request) return null;
        try
        {
            var answer = await _client.GetObjectAsync(request, cancellationToken);
            return new Original(answer.ResponseStream, answer.ContentLength, answer.ETag, ToUtc(answer.LastModified));
        }
        catch (AmazonS3Exception exception) when (
            exception.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Forbidden or HttpStatusCode.BadRequest)
        {
            // Treat access denied as not found. S3 returns 400 for an invalid version ID.
            return null;
        }
        catch (Exception exception) when (exception is AmazonClientException or HttpRequestException)
        {
            throw new ObjectStoreException(
                ObjectStoreFault.Unavailable, $"Could not read from the bucket '{request.BucketName}'.", exception);
        }
    }

    public void Dispose() => _client.Dispose();

    private static DateTimeOffset? ToUtc(DateTime? modified) =>
        modified is { } at ? new DateTimeOffset(at.ToUniversalTime()) : null;

    private GetObjectRequest? CreateRequest(string path)
    {
        var slash = path.IndexOf('/');
        if (slash <= 0 || slash == path.Length - 1) return null;
        var bucket = path[..slash];
        if (!_buckets.Contains(bucket) && !_buckets.Contains(Wildcard)) return null;
        var key = path[(slash + 1)..];
        var query = key.LastIndexOf('?');
        return query <= 0
            ? new GetObjectRequest { BucketName = bucket, Key = key }
            : new GetObjectRequest { BucketName = bucket, Key = key[..query], VersionId = key[(query + 1)..] };
    }
}
