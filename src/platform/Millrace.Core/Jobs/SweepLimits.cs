using Millrace.Core.Objects;

namespace Millrace.Core.Jobs;

/// <summary>What one sweep does at most.</summary>
/// <param name="ObjectsMax">Objects that it looks at.</param>
/// <param name="CallsMax">Calls to the store that it makes at once.</param>
public sealed record SweepLimits(int ObjectsMax, int CallsMax);

/// <summary>Deletes many objects.</summary>
public static class SweptObjects
{
    /// <summary>Deletes what is old, in the order of keys.</summary>
    /// <param name="store">Where.</param>
    /// <param name="prefix">How the keys begin.</param>
    /// <param name="after">Only behind this key; null from the first.</param>
    /// <param name="isOld">Whether an object goes.</param>
    /// <param name="limits">Of this call.</param>
    /// <param name="cancellationToken">Ends it; what was done is done.</param>
    /// <returns>The last key that was looked at, when that was as much as may be; null at the end.</returns>
    /// <exception cref="ObjectStoreException">The store cannot.</exception>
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
