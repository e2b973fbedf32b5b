using System.Net;
using System.Text.Json.Nodes;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Millrace.Engines;
using Millrace.Engines.Swift;

namespace Millrace.Harness.Running;

/// <summary>A region's object store: OpenStack Swift with one bucket, accessed through the S3 API.</summary>
internal sealed class RegionStore : IAsyncDisposable
{
    public const string Bucket = "millrace";

    private readonly AmazonS3Client _client;

    private RegionStore(SwiftCluster cluster) => (Cluster, _client) = (cluster, new AmazonS3Client(
        new BasicAWSCredentials(SwiftCluster.AccessKey, SwiftCluster.SecretKey),
        new AmazonS3Config { ServiceURL = cluster.Endpoint.AbsoluteUri, ForcePathStyle = true }));

    /// <summary>The Swift processes.</summary>
    public SwiftCluster Cluster { get; }

    /// <summary>The credentials, as environment variables for the AWS SDK.</summary>
    public static IReadOnlyDictionary<string, string> Environment { get; } = new Dictionary<string, string>
    {
        ["AWS_ACCESS_KEY_ID"] = SwiftCluster.AccessKey,
        ["AWS_SECRET_ACCESS_KEY"] = SwiftCluster.SecretKey,
    };

    /// <summary>The Storage settings section for processes that use this store.</summary>
    public JsonObject Settings => new()
    {
        ["Kind"] = "S3",
        ["S3"] = new JsonObject
        {
            ["Endpoint"] = Cluster.Endpoint.AbsoluteUri,
            ["Bucket"] = Bucket,

            // Swift's conditional create is not atomic, so two simultaneous creates can both succeed.
            ["AllowRacingCreates"] = true,
        },
    };

    /// <summary>Returns the S3 settings for the same bucket on a server with atomic conditional writes.</summary>
    public static JsonObject Describe(Uri endpoint) =>
        new() { ["Endpoint"] = endpoint.AbsoluteUri, ["Bucket"] = Bucket };

    /// <summary>Starts Swift and creates the bucket.</summary>
    public static async Task<RegionStore> StartAsync(
        string folder, EngineHost proxy, IReadOnlyList<EngineHost> nodes, CancellationToken cancellationToken)
    {
        var store = new RegionStore(await SwiftCluster.StartAsync(folder, proxy, nodes, cancellationToken));
        await store._client.PutBucketAsync(Bucket, cancellationToken);
        return store;
    }

    /// <summary>Counts the objects whose keys start with the prefix.</summary>
    public async Task<int> CountAsync(string prefix, CancellationToken cancellationToken) =>
        await ListAsync(prefix).CountAsync(cancellationToken);

    /// <summary>Lists the objects whose keys start with the prefix.</summary>
    public IAsyncEnumerable<S3Object> ListAsync(string prefix) =>
        _client.Paginators.ListObjectsV2(new ListObjectsV2Request { BucketName = Bucket, Prefix = prefix }).S3Objects;

    /// <summary>Returns an object's content, or null if the object does not exist.</summary>
    public async Task<byte[]?> ReadAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await _client.GetObjectAsync(Bucket, key, cancellationToken);
            using var content = new MemoryStream();
            await response.ResponseStream.CopyToAsync(content, cancellationToken);
            return content.ToArray();
        }
        catch (AmazonS3Exception exception) when (exception.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        _client.Dispose();
        return Cluster.DisposeAsync();
    }
}
