using System.Collections.Concurrent;
using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>
/// Remembers which files have been moved to a store, so that a transfer from a restored backup does not bring back what
/// has been deleted since. Thread-safe.
/// </summary>
internal sealed class TransferHistory(OriginalLibrary target)
{
    private readonly ConcurrentDictionary<string, Lazy<Task<ILookup<string, TrashedOriginal>>>> _trashes = [];

    public Task RecordAsync(string tenant, StoredOriginal original, CancellationToken cancellationToken) =>
        target.Store.PutAsync(
            OriginalKeys.Transfer(tenant, original.Version), Stream.Null, 0, PutMode.Replace, cancellationToken);

    public async Task<bool> IsRecordedAsync(
        string tenant, StoredOriginal original, CancellationToken cancellationToken) =>
        await target.Store.HeadAsync(OriginalKeys.Transfer(tenant, original.Version), cancellationToken) is not null;

    /// <summary>
    /// Returns whether the target's trash has a copy of an original. Stores that were filled by release 0.6 or
    /// earlier have no other record of a transfer.
    /// </summary>
    public async Task<bool> HasTrashedCopyAsync(
        string tenant, StoredOriginal original, CancellationToken cancellationToken)
    {
        var trash = await _trashes.GetOrAdd(tenant, _ => new(() => ReadTrashAsync(tenant, cancellationToken))).Value;
        return trash[original.Path].Any(copy => copy.Original.Sha256 == original.Sha256
            && copy.Original.ModifiedAt >= original.ModifiedAt && copy.DeletedAt > original.ModifiedAt);
    }

    private async Task<ILookup<string, TrashedOriginal>> ReadTrashAsync(
        string tenant, CancellationToken cancellationToken) =>
        await target.Trash.ListAllAsync(tenant, cancellationToken)
            .ToLookupAsync(entry => entry.Original.Path, StringComparer.Ordinal, cancellationToken);
}
