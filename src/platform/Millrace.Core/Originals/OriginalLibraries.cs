using Millrace.Core.Identity;
using Millrace.Core.Objects;

namespace Millrace.Core.Originals;

/// <summary>Selects the store that contains a tenant's originals. Thread-safe.</summary>
/// <param name="store">The region's own object store.</param>
/// <param name="shared">The store that regions share, or null if there is none.</param>
public sealed class OriginalLibraries(IObjectStore store, TimeProvider time, SharedOriginalsStore? shared = null)
{
    private readonly OriginalLibrary _own = new(store, time);
    private readonly OriginalLibrary? _shared = shared is null ? null : new(shared.Store, time);

    /// <summary>The region's own library, followed by the shared library if there is one.</summary>
    public IReadOnlyList<OriginalLibrary> All => _shared is null ? [_own] : [_own, _shared];

    /// <summary>Returns the shared library if there is one and the tenant's data may be stored there.</summary>
    public OriginalLibrary Select(in Caller caller) =>
        _shared is null || (caller.Extras?.Regions is { Count: > 0 } allowed && !allowed.Contains(shared!.Region))
            ? _own
            : _shared;

    /// <summary>Returns the sum of a tenant's stored bytes in <see cref="All"/>.</summary>
    /// <exception cref="ObjectStoreException">A store failed.</exception>
    public async Task<StoredBytes> ReadStoredBytesAsync(string tenant, CancellationToken cancellationToken)
    {
        var sum = StoredBytes.None;
        foreach (var library in All)
            sum = sum.Add(await new StoredBytesReader(library.Store).ReadAsync(tenant, cancellationToken));
        return sum;
    }
}

/// <summary>An object store for originals that several regions use.</summary>
/// <param name="Region">The name of the region in which the store keeps its data.</param>
public sealed record SharedOriginalsStore(IObjectStore Store, string Region);
