using Amazon.S3;
using Amazon.S3.Model;
using Millrace.Core.Objects;
using Millrace.Core.Originals;
using Millrace.Engines;
using Millrace.Engines.Seaweed;
using Millrace.Engines.Swift;
using Millrace.Harness.Hosts;
using Millrace.Harness.Running;
using Millrace.Originals;
using ByteRange = Millrace.Core.Objects.ByteRange;

namespace Millrace.Drills.FullRate;

/// <summary>A bucket with one original for each tenant. It is generated once, and copied for each run.</summary>
internal static class SeededBucket
{
    // The drill has a network namespace of its own.
    private const int Port = 7000;
    private const int WritesAtOnce = 16;

    // A region stores these when it is new or has been upgraded. Without them, it would migrate every tenant.
    private static readonly string[] MigrationMarks = ["task-runners/upgraded", "original-sweeps/trash-names"];

    /// <param name="kept">The directory in which generated buckets are kept.</param>
    /// <param name="folder">The new directory of the server.</param>
    public static async Task<SeaweedServer> StartAsync(
        int tenants, string kept, string folder, CancellationToken cancellationToken)
    {
        var seed = Path.Combine(kept, FormattableString.Invariant($"tenants-{tenants}"));
        if (!Directory.Exists(seed))
        {
            Console.Out.WriteLine($"storing {tenants:N0} originals in {seed}");
            await GenerateAsync(tenants, folder, cancellationToken);
            Directory.Move(folder, seed);
        }
        await Shell.RunAsync(EngineHost.Loopback, "cp", "--archive", "--reflink=auto", seed, folder);
        var server = await SeaweedServer.StartAsync(folder, Port, cancellationToken);
        using var client = CreateClient(server);
        foreach (var key in MigrationMarks)
            await client.PutObjectAsync(new() { BucketName = RegionStore.Bucket, Key = key }, cancellationToken);
        return server;
    }

    public static AmazonS3Client CreateClient(SeaweedServer server) => new(
        SwiftCluster.AccessKey, SwiftCluster.SecretKey,
        new AmazonS3Config { ServiceURL = server.Endpoint.AbsoluteUri, ForcePathStyle = true, MaxErrorRetry = 10 });

    private static async Task GenerateAsync(int tenants, string folder, CancellationToken cancellationToken)
    {
        await using var server = await SeaweedServer.StartAsync(folder, Port, cancellationToken);
        using var client = CreateClient(server);
        await client.PutBucketAsync(RegionStore.Bucket, cancellationToken);
        var library = new OriginalLibrary(new EmptyStore(client), TimeProvider.System);
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = WritesAtOnce,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForAsync(0, tenants, options, async (tenant, canceled) =>
        {
            var upload = new OriginalUpload(
                TenantImages.Path, TenantImages.Create(tenant, version: 0), "bmp", "image/bmp", TenantImages.Width,
                TenantImages.GetHeight(version: 0));
            await library.PutAsync(BulkTenants.GetId(tenant), upload, WriteConditions.None, canceled);
        });
        server.Signal(Signals.Terminate);
        await server.WaitForExitAsync();
    }

    /// <summary>Lets a library write a tenant's first commit without reads, and without what a sweep deletes.</summary>
    private sealed class EmptyStore(AmazonS3Client client) : IObjectStore
    {
        public async Task<PutOutcome> PutAsync(
            ObjectKey key, Stream content, long length, PutMode mode, CancellationToken cancellationToken)
        {
            if ($"{key}".Split('/')[0] + "/" is not ("originals/" or OriginalKeys.Tenants)) return PutOutcome.Stored;
            var request = new PutObjectRequest
            {
                BucketName = RegionStore.Bucket,
                Key = key.ToString(),
                InputStream = content,
                UseChunkEncoding = false,
            };
            await client.PutObjectAsync(request, cancellationToken);
            return PutOutcome.Stored;
        }

        public Task<StoredObject?> GetAsync(ObjectKey key, ByteRange? range, CancellationToken cancellationToken) =>
            Task.FromResult<StoredObject?>(null);

        public Task<ObjectHead?> HeadAsync(ObjectKey key, CancellationToken cancellationToken) =>
            Task.FromResult<ObjectHead?>(null);

        public IAsyncEnumerable<ObjectHead> ListAsync(
            string prefix, ObjectKey? after, CancellationToken cancellationToken) =>
            AsyncEnumerable.Empty<ObjectHead>();

        public Task DeleteAsync(ObjectKey key, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
