using System.Net;
using System.Net.Sockets;
using Amazon.S3;
using Amazon.S3.Model;
using Millrace.Core.Objects;
using Millrace.Storage.ImageSources.Buckets;
using Millrace.Storage.Tests.S3;

namespace Millrace.Storage.Tests.ImageSources;

public sealed class S3OriginalStoreTests(SharedSwift swift)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Open_ExistingObject_ReturnsContentAndVersion()
    {
        var endpoint = (await swift.ClusterAsync()).Endpoint;
        await PutAsync(endpoint, "photos/zwölf & mehr.jpg", "twelve");
        using var originals = Open(endpoint, SharedSwift.Bucket);

        await using var found = await originals.OpenAsync($"{SharedSwift.Bucket}/photos/zwölf & mehr.jpg", "", Cancel);
        using var reader = new StreamReader(found!.Content);

        Assert.Equal("twelve", await reader.ReadToEndAsync(Cancel));
        Assert.Equal(6, found.Length);
        Assert.NotNull(found.Version);
        Assert.NotNull(found.ModifiedAt);
        Assert.Null(await originals.OpenAsync($"{SharedSwift.Bucket}/photos/none.jpg", "", Cancel));
        Assert.Null(await originals.OpenAsync(
            $"{SharedSwift.Bucket}/photos/zwölf & mehr.jpg", $"{SharedSwift.Bucket}/others/", Cancel));
    }

    [Theory]
    [InlineData("")]
    [InlineData("millrace")]
    [InlineData("millrace/")]
    [InlineData("/photo.jpg")]
    [InlineData("others/photo.jpg")]
    public async Task Open_PathOutsideAllowedBuckets_ReturnsNullWithoutRequest(string path)
    {
        using var deaf = new ClosedPort();
        using var originals = Open(deaf.Endpoint, SharedSwift.Bucket);

        Assert.Null(await originals.OpenAsync(path, "", Cancel));
    }

    [Fact]
    public async Task Open_WhenStoreIsUnreachable_ThrowsUnavailable()
    {
        using var deaf = new ClosedPort();
        using var originals = Open(deaf.Endpoint, "*");

        var fault = await Assert.ThrowsAsync<ObjectStoreException>(
            () => originals.OpenAsync("any/photo.jpg", "", Cancel));

        Assert.Equal(ObjectStoreFault.Unavailable, fault.Fault);
    }

    private static S3OriginalStore Open(Uri endpoint, string bucket) =>
        new(new BucketOriginalsOptions { Endpoint = endpoint, Buckets = [bucket] }, SharedSwift.Credentials);

    /// <summary>Reserves a loopback port without listening on it, so that connections are refused.</summary>
    private sealed class ClosedPort : IDisposable
    {
        private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

        public ClosedPort() => _socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));

        public Uri Endpoint => new($"http://{_socket.LocalEndPoint}");

        public void Dispose() => _socket.Dispose();
    }

    private static async Task PutAsync(Uri endpoint, string key, string content)
    {
        using var client = new AmazonS3Client(
            SharedSwift.Credentials, new AmazonS3Config { ServiceURL = endpoint.AbsoluteUri, ForcePathStyle = true });
        await client.PutObjectAsync(
            new PutObjectRequest { BucketName = SharedSwift.Bucket, Key = key, ContentBody = content }, Cancel);
    }
}
