using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Millrace.Core.Objects;
using Millrace.Storage.S3;

namespace Millrace.Storage.Originals;

/// <summary>
/// Pictures of S3 buckets, as <c>s3://bucket/key</c> names them, or <c>s3://bucket/key?VERSION</c> one version. Asked
/// once: who asks again is the caller.
/// </summary>
public sealed class BucketOriginals : IOriginalStore, IDisposable
{
    private const string Every = "*";

    private readonly IReadOnlyList<string> _buckets;
    private readonly AmazonS3Client _client;

    /// <summary>Makes a client; nothing is asked yet.</summary>
    /// <param name="options">Where the buckets are.</param>
    /// <param name="credentials">Null for those that the SDK finds: environment, files, the machine's role.</param>
    public BucketOriginals(BucketOriginalsOptions options, AWSCredentials? credentials = null)
    {
        _buckets = options.Buckets;
        _client = S3Client.Make(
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
        // There are no links: a key is where it says.
        if (!path.StartsWith(within, StringComparison.Ordinal) || Read(path) is not { } request) return null;
        try
        {
            var answer = await _client.GetObjectAsync(request, cancellationToken);
            return new Original(answer.ResponseStream, answer.ContentLength, answer.ETag, At(answer.LastModified));
        }
        catch (AmazonS3Exception exception) when (
            exception.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Forbidden or HttpStatusCode.BadRequest)
        {
            // What these credentials may not read is not there; a version that is none is a bad request.
            return null;
        }
        catch (Exception exception) when (exception is AmazonClientException or HttpRequestException)
        {
            throw new ObjectStoreException(
                ObjectStoreFault.Unavailable, $"The bucket '{request.BucketName}' cannot be read now.", exception);
        }
    }

    public void Dispose() => _client.Dispose();

    private static DateTimeOffset? At(DateTime? modified) =>
        modified is { } at ? new DateTimeOffset(at.ToUniversalTime()) : null;

    private GetObjectRequest? Read(string path)
    {
        var slash = path.IndexOf('/');
        if (slash <= 0 || slash == path.Length - 1) return null;
        var bucket = path[..slash];
        if (!_buckets.Contains(bucket) && !_buckets.Contains(Every)) return null;
        var key = path[(slash + 1)..];
        var query = key.LastIndexOf('?');
        return query <= 0
            ? new GetObjectRequest { BucketName = bucket, Key = key }
            : new GetObjectRequest { BucketName = bucket, Key = key[..query], VersionId = key[(query + 1)..] };
    }
}
