using System.Text;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Hosting;
using Millrace.Originals;
using Millrace.Storage.S3;

namespace Millrace.Move;

/// <summary>Checks the region's buckets, and closes and opens its own one with a <see cref="MoveMark"/>.</summary>
/// <param name="id">The ID of the server's object store.</param>
internal sealed class TargetBucket(SourceServer server, StoreClients region, string id, CancellationToken cancel)
{
    public S3ObjectStore Store { get; } = region.Find<S3ObjectStore>()
        ?? throw new UsageException("The region's edges have no bucket. Check Storage in its settings directory.");

    /// <summary>Returns the IDs that the region's buckets must have, by <see cref="StoreKinds"/>.</summary>
    /// <exception cref="UsageException">A bucket has data of its own, or is not the server's.</exception>
    public async Task<Dictionary<string, string>> CheckAsync()
    {
        await Store.CheckAsync(cancel);
        await Store.RequireLastingOriginalsAsync(cancel);
        if (server.Store is null)
            await RequireSameAsync(StoreKinds.Objects, server.Stores.Find<S3ObjectStore>(), Store, "store=");
        await RequireUnusedAsync();
        var ids = new Dictionary<string, string> { [StoreKinds.Objects] = id };
        if (!server.Buckets.ContainsKey(StoreKinds.Originals)) return ids;
        await RequireSameAsync(
            StoreKinds.Originals, server.Stores.Find<SharedOriginalsStore>()?.Store,
            region.Find<SharedOriginalsStore>()?.Store, "Storage:Originals");
        ids[StoreKinds.Originals] = server.ReadBucketId(StoreKinds.Originals);
        return ids;
    }

    /// <summary>Keeps the roles from using the bucket.</summary>
    public async Task BeginAsync()
    {
        await Store.PutAsync(MoveMark.Key, Encoding.ASCII.GetBytes(id), PutMode.Create, cancel);
        await Store.DeleteAsync(StoreIdentity.Key, cancel);
        await RequireMarkAsync();
    }

    /// <summary>Lets the roles use the bucket.</summary>
    public async Task FinishAsync()
    {
        await RequireMarkAsync();
        await Store.PutAsync(StoreIdentity.Key, Encoding.ASCII.GetBytes(id), PutMode.Create, cancel);
        if (await StoreIdentity.FindAsync(Store, cancel) != id)
            throw new IOException("The bucket has another ID than the server's store. Check that no role is running.");
    }

    private async Task RequireMarkAsync()
    {
        if (await StoreIdentity.FindAsync(Store, MoveMark.Key, cancel) != id)
            throw new IOException($"Another process has changed the bucket's object '{MoveMark.Key}'. Stop it.");
    }

    private async Task RequireUnusedAsync()
    {
        var owner = await StoreIdentity.FindAsync(Store, MoveMark.Key, cancel);
        if (owner == id) return;
        if (owner is not null) throw new UsageException("Another server is being moved into the region's bucket.");
        if (server.Store is null)
        {
            if (await StoreIdentity.FindAsync(Store, cancel) is null) return;
            throw new UsageException(
                "The roles of a region have started on the server's bucket. If you have gone back to the server, stop "
                + $"them, and delete the object '{StoreIdentity.Key}'.");
        }
        if (await Store.ListAsync("", null, cancel).Take(1).ToListAsync(cancel) is not [var first]) return;
        throw new UsageException(
            $"The region's bucket has data of its own, such as '{first.Key}', or its roles have started. Use an empty "
            + "bucket, or set Storage:S3:Prefix in settings/all.json. A bucket of originals stays in use beside it.");
    }

    // A copy of the bucket would have the same ID.
    private async Task RequireSameAsync(string kind, IObjectStore? own, IObjectStore? regions, string settings)
    {
        var found = regions is null ? null : await StoreIdentity.FindAsync(regions, StoreIdentity.BucketKey, cancel);
        if (found == server.ReadBucketId(kind) && await StoreIdentity.AreSameAsync(regions!, own!, cancel)) return;
        throw new UsageException(
            $"The server's {kind} are in the bucket '{server.Buckets[kind].Bucket}', and stay there, but the region "
            + $"has another or an emptied one. Correct its {settings}.");
    }
}
