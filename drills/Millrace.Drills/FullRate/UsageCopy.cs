using Amazon.S3.Model;
using Microsoft.Extensions.Options;
using Millrace.Core.Objects;
using Millrace.Engines.Seaweed;
using Millrace.Harness.Running;
using Millrace.Storage.Files;

namespace Millrace.Drills.FullRate;

/// <summary>Copies what billing reads to a local store, because SeaweedFS rejects a clock that is ahead.</summary>
internal static class UsageCopy
{
    private static readonly string[] Prefixes = ["usage/", "billing/", StoreIdentity.Key.ToString()];

    public static async Task RunAsync(SeaweedServer server, string folder, CancellationToken cancellationToken)
    {
        using var client = SeededBucket.CreateClient(server);
        var (time, options) = (TimeProvider.System, Options.Create(new FileObjectStoreOptions { Folder = folder }));
        using var store = new FileObjectStore(options, time, () => Guid.CreateVersion7(time.GetUtcNow()));
        var objects = Prefixes.ToAsyncEnumerable().SelectMany(prefix => client.Paginators
            .ListObjectsV2(new ListObjectsV2Request { BucketName = RegionStore.Bucket, Prefix = prefix }).S3Objects);
        await Parallel.ForEachAsync(objects, cancellationToken, async (each, canceled) =>
        {
            using var found = await client.GetObjectAsync(RegionStore.Bucket, each.Key, canceled);
            var key = ObjectKey.Parse(each.Key);
            await store.PutAsync(key, found.ResponseStream, found.ContentLength, PutMode.Create, canceled);
        });
    }
}
