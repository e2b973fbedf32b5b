using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>
/// Reads how many bytes tenants have stored in one object store. The cost does not depend on the number of originals.
/// Methods throw <see cref="ObjectStoreException"/> if the store fails. Thread-safe.
/// </summary>
public sealed class StoredBytesReader(IObjectStore store)
{
    private readonly CommitLog _log = new(store);

    /// <summary>Returns a tenant's stored bytes. The history remains available after the tenant is erased.</summary>
    public async Task<StoredBytes> ReadAsync(string tenant, CancellationToken cancellationToken)
    {
        var commit = await _log.ReadLatestAsync(tenant, IndexCommit.None, cancellationToken);
        return commit.Number == 0
            ? StoredBytes.None
            : new(commit.StoredBytes, commit.Count, await _log.ReadDaysAsync(tenant, commit, cancellationToken));
    }

    /// <summary>Lists the tenants that have ever stored an original, including erased tenants.</summary>
    public IAsyncEnumerable<string> ListTenantsAsync(CancellationToken cancellationToken) =>
        store.ListAsync(OriginalKeys.Tenants, null, cancellationToken).Select(head => OriginalKeys.GetName(head.Key));
}
