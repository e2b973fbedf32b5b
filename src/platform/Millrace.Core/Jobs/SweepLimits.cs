using Millrace.Core.Objects;

namespace Millrace.Core.Jobs;

/// <summary>Limits on the work done in one sweep.</summary>
/// <param name="ObjectsMax">Maximum number of objects to examine.</param>
/// <param name="CallsMax">Maximum number of concurrent calls to the object store.</param>
public sealed record SweepLimits(int ObjectsMax, int CallsMax);

/// <summary>Bulk deletion for object stores.</summary>
public static class ObjectSweepExtensions
{
    /// <summary>Lists the objects under a prefix in key order and deletes those that match a predicate.</summary>
    /// <param name="after">The key after which to start, or null to start at the first key.</param>
    /// <param name="isOld">Returns true for objects to delete.</param>
    /// <param name="cancellationToken">Stops the sweep. Completed deletions are not undone.</param>
    /// <returns>The last key examined if the object limit was reached, or null if the listing is complete.</returns>
    /// <exception cref="ObjectStoreException">An object store operation failed.</exception>
    public static async Task<ObjectKey?> DeleteAsync(
        this IObjectStore store, string prefix, ObjectKey? after, Func<ObjectHead, bool> isOld, SweepLimits limits,
        CancellationToken cancellationToken)
    {
        ObjectKey? last = null;
        var parallel = new ParallelOptions
        {
            MaxDegreeOfParallelism = limits.CallsMax,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForEachAsync(
            OldAsync(), parallel, async (head, cancelled) => await store.DeleteAsync(head.Key, cancelled));
        return last;

        async IAsyncEnumerable<ObjectHead> OldAsync()
        {
            var left = limits.ObjectsMax;
            await foreach (var head in store.ListAsync(prefix, after, cancellationToken))
            {
                if (left-- == 0) yield break;
                last = head.Key;
                if (isOld(head)) yield return head;
            }
            last = null;
        }
    }
}
