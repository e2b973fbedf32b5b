using Millrace.Billing.Raw;
using Millrace.Billing.Regions;
using Millrace.Core.Objects;
using Millrace.Originals;

namespace Millrace.Billing.Originals;

/// <summary>The object stores that contain originals. A store that several regions share is read once.</summary>
internal sealed class OriginalStores
{
    private readonly List<Source> _sources;

    private OriginalStores(List<Source> sources) => _sources = sources;

    /// <summary>Identifies the distinct stores.</summary>
    /// <param name="own">Billing's own store.</param>
    /// <param name="shared">The separate store that regions share for originals, or null if there is none.</param>
    /// <param name="from">Regions that were removed before this time are not contacted.</param>
    /// <exception cref="IOException">A store cannot be read.</exception>
    /// <exception cref="InvalidDataException">A region uses a shared store, but none is given.</exception>
    public static async Task<OriginalStores> OpenAsync(
        IObjectStore own, IObjectStore? shared, IEnumerable<BillingRegion> regions, DateTimeOffset from,
        CancellationToken cancellationToken)
    {
        var byRemoval = regions.ToLookup(region => region.RemovedAt <= from);
        List<Source> all = [.. byRemoval[false].Select(
            region => new Source($"The store of region {region.Name}", region.Store, region.RemovedAt))];
        if (shared is not null) all.Add(new("The shared store of originals", shared, null));
        all.Sort((one, other) => other.LastDay.CompareTo(one.LastDay));

        // The first entry of a store is used, so the region that was removed last determines when billing ends.
        var home = new Source("Billing's own store", own, null);
        if (!await home.ReadAsync(store => WasUsedByAsync(store, byRemoval[true], cancellationToken))) all.Add(home);
        if (shared is null) await Task.WhenAll(all.Select(source => RejectSharingAsync(source, cancellationToken)));
        var identities = await Task.WhenAll(all.Select(
            source => source.ReadAsync(store => IdentifyAsync(store, cancellationToken))));
        return new([.. all.Zip(identities).DistinctBy(each => each.Second).Select(each => each.First)]);
    }

    /// <summary>Reads the history of a tenant's stored bytes from all stores.</summary>
    /// <exception cref="IOException">A store cannot be read.</exception>
    public async Task<StorageHistory> ReadAsync(string tenant, CancellationToken cancellationToken) => new(
        await Task.WhenAll(_sources.Select(async source => (
            await source.ReadAsync(store => new StoredBytesReader(store).ReadAsync(tenant, cancellationToken)),
            source.LastDay))));

    // The store of a removed region may no longer exist, so its history tells whether it was billing's own store.
    private static async Task<bool> WasUsedByAsync(
        IObjectStore own, IEnumerable<BillingRegion> regions, CancellationToken cancellationToken)
    {
        var firstEvents = await Task.WhenAll(regions.Select(region => BillingKeys.RegionEvent(region.Name, 1))
            .Select(key => RegionSerializer.ReadEventAsync(own, key, cancellationToken)));
        return Array.Exists(firstEvents, entry => entry?.Source == UsageSource.Own.Name);
    }

    private static async Task RejectSharingAsync(Source source, CancellationToken cancellationToken)
    {
        var marker = SharedOriginalsStore.Marker;
        if (await source.ReadAsync(store => store.HeadAsync(marker, cancellationToken)) is null) return;
        throw new InvalidDataException(
            $"{source.Name} shows that edges store originals in a shared bucket. Copy their Storage:Originals section "
            + $"to the settings of billing and management. If the bucket is no longer used, delete '{marker}'.");
    }

    // One store can have several URLs, so stores are compared by their contents. The claim remains if a lifecycle rule
    // deletes the ID. A store that has neither is not the store of a running region or server.
    private static async Task<object> IdentifyAsync(IObjectStore store, CancellationToken cancellationToken) =>
        await RegionSerializer.ReadClaimAsync(store, cancellationToken)
        ?? await StoreIdentity.FindAsync(store, cancellationToken)
        ?? await StoreIdentity.FindAsync(store, StoreIdentity.BucketKey, cancellationToken) ?? (object)store;

    private sealed record Source(string Name, IObjectStore Store, DateTimeOffset? RemovedAt)
    {
        public DateOnly LastDay => RemovedAt is { } end ? DateOnly.FromDateTime(end.UtcDateTime) : DateOnly.MaxValue;

        public async Task<T> ReadAsync<T>(Func<IObjectStore, Task<T>> read)
        {
            try
            {
                return await read(Store);
            }
            catch (ObjectStoreException exception)
            {
                throw new IOException($"{Name} cannot be read: {exception.Message}", exception);
            }
        }
    }
}
