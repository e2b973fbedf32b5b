using Millrace.Core.Objects;
using Millrace.Core.Webhooks;
using Millrace.Originals;

namespace Millrace.Edge.UploadEvents;

/// <summary>Deletes the pending uploads and the deliveries of certain files.</summary>
internal sealed class UploadEventEraser(IObjectStore store, PendingUploads pending, WebhookObjects webhooks)
{
    private const int CallsMax = 32;

    /// <summary>Returns the number of objects that match. The paths must already have a new erasure stamp.</summary>
    /// <param name="matches">Receives the path and the SHA-256 hash of a file.</param>
    /// <exception cref="ObjectStoreException">The store failed. Repeat the call.</exception>
    public async Task<int> EraseAsync(
        ErasureMarks marks, string tenant, Func<string, string, Task<bool>> matches, bool dryRun,
        CancellationToken cancellationToken)
    {
        var count = 0;
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = CallsMax, CancellationToken = cancellationToken };
        await EraseAllAsync(PendingUploads.GetPrefix(tenant), async key =>
        {
            if (await pending.ReadAsync(key, cancellationToken) is not var (upload, _)) return false;
            if (!await matches(upload.Original.Path, upload.Original.Sha256)) return false;

            // An edge may have read the upload already. If the file has been moved, its path has no new stamp.
            if (!dryRun) await marks.AddUploadAsync(tenant, upload.Id, cancellationToken);
            return true;
        });
        await EraseAllAsync(WebhookKeys.GetDeliveriesPrefix(tenant), async key =>
        {
            var original = (await webhooks.GetDeliveryAsync(key, cancellationToken))?.GetOriginal();
            return original is var (path, hash) && await matches(path, hash);
        });
        return count;

        Task EraseAllAsync(string prefix, Func<ObjectKey, Task<bool>> isErased) => Parallel.ForEachAsync(
            store.ListAsync(prefix, after: null, cancellationToken), parallel, async (head, canceled) =>
            {
                if (!await isErased(head.Key)) return;
                if (!dryRun) await store.DeleteAsync(head.Key, canceled);
                Interlocked.Increment(ref count);
            });
    }
}
