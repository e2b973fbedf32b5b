using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Originals;

namespace Millrace.Edge.Erasure;

/// <summary>
/// Finds out whether other edges store originals in a bucket that this edge cannot reach, as while
/// <c>Storage:Originals</c> is being added. An erasure on this edge would miss those originals.
/// </summary>
internal sealed class MissingBucket(
    OriginalLibraries libraries, IObjectStore store, IStoreFeed? feed = null, IdentityReader? reader = null)
{
    /// <exception cref="ObjectStoreException">The store failed.</exception>
    public async Task<bool> ExistsAsync(CancellationToken cancellationToken)
    {
        if (libraries.HasShared || feed is null || reader is null) return false;
        try
        {
            var ids = await feed.ReadAsync(reader, cancellationToken);
            return ids.GetValueOrDefault(StoreKinds.Originals) is { Length: > 0 };
        }
        catch (IdentityFeedException)
        {
            // The marker is written later than the record, and stays if the bucket is given up.
            return await store.HeadAsync(SharedOriginalsStore.Marker, cancellationToken) is not null;
        }
    }
}
