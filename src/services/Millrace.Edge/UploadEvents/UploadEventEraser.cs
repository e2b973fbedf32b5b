using Millrace.Core.Objects;
using Millrace.Core.Webhooks;

namespace Millrace.Edge.UploadEvents;

/// <summary>Deletes the pending uploads and the deliveries that name certain paths.</summary>
internal sealed class UploadEventEraser(IObjectStore store, PendingUploads pending, WebhookObjects webhooks)
{
    private const int CallsMax = 32;

    /// <summary>Returns the number of objects that match. The paths must already have a new erasure stamp.</summary>
    /// <exception cref="ObjectStoreException">The store failed. Repeat the call.</exception>
    public async Task<int> EraseAsync(
        string tenant, Func<string, bool> matchesPath, bool dryRun, CancellationToken cancellationToken)
    {
        var count = 0;
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = CallsMax, CancellationToken = cancellationToken };
        await EraseAllAsync(
            PendingUploads.GetPrefix(tenant),
            async key => (await pending.ReadAsync(key, cancellationToken))?.Upload.Original.Path);
        await EraseAllAsync(
            WebhookKeys.GetDeliveriesPrefix(tenant),
            async key => (await webhooks.GetDeliveryAsync(key, cancellationToken))?.GetOriginalPath());
        return count;

        Task EraseAllAsync(string prefix, Func<ObjectKey, Task<string?>> readPath) => Parallel.ForEachAsync(
            store.ListAsync(prefix, after: null, cancellationToken), parallel, async (head, canceled) =>
            {
                if (await readPath(head.Key) is not { } path || !matchesPath(path)) return;
                if (!dryRun) await store.DeleteAsync(head.Key, canceled);
                Interlocked.Increment(ref count);
            });
    }
}
