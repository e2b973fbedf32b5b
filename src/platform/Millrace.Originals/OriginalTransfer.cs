using Millrace.Core.Objects;

namespace Millrace.Originals;

/// <summary>
/// Moves originals and their trash from a previous store to the store that is in use. A file is deleted only after a
/// copy has been read back, so a transfer can be interrupted and repeated. Several processes can move the same file.
/// Methods throw <see cref="ObjectStoreException"/> if a store is unavailable or full. Thread-safe.
/// </summary>
public sealed class OriginalTransfer(OriginalLibrary source, OriginalLibrary target)
{
    private readonly TransferHistory _history = new(target);
    private int _outdated;

    /// <summary>The number of files that were not copied, because the target has deleted or replaced them.</summary>
    public int Outdated => _outdated;

    /// <summary>Moves one original. Returns the reason why it remains in the source, or null.</summary>
    public async Task<string?> MoveAsync(string tenant, StoredOriginal original, CancellationToken cancellationToken)
    {
        if (await _history.HasTrashedCopyAsync(tenant, original, cancellationToken))
            await _history.RecordAsync(tenant, original, cancellationToken);
        return await MoveUnlessRecordedAsync(tenant, original, cancellationToken);
    }

    /// <summary>Moves one entry of the trash. Returns the reason why it remains in the source, or null.</summary>
    public async Task<string?> MoveAsync(string tenant, TrashedOriginal entry, CancellationToken cancellationToken)
    {
        var wasMoved = await _history.IsRecordedAsync(tenant, entry.Original, cancellationToken);
        if (wasMoved && await FindCopyAsync() is null) return await DropAsync(DeleteAsync);
        var reason = await MoveAsync(tenant, entry.Original, ImportAsync, DeleteAsync, cancellationToken);
        return reason is not null && await IsInSourceAsync(cancellationToken) ? reason : null;

        async Task<bool> IsInSourceAsync(CancellationToken canceled) =>
            (await source.Trash.ListAsync(tenant, new() { Id = entry.Id }, canceled)).Entries.Count > 0;

        async Task<StoredOriginal?> ImportAsync(byte[] content)
        {
            await target.Trash.ImportAsync(tenant, entry, content, IsInSourceAsync);
            return await FindCopyAsync();
        }

        async Task<StoredOriginal?> FindCopyAsync()
        {
            var page = await target.Trash.ListAsync(tenant, new() { Id = entry.Id }, cancellationToken);
            return page.Entries is [var copy] ? copy.Original : null;
        }

        Task DeleteAsync() => source.Trash.RemoveAsync(tenant, [entry.Id], null);
    }

    /// <summary>
    /// Copies the allowance of the trash, and its period unless the tenant has changed that in the target. Call this
    /// before the files move.
    /// </summary>
    public async Task PrepareTrashAsync(string tenant, CancellationToken cancellationToken)
    {
        var from = await source.Trash.ListAsync(tenant, new(Limit: 0), cancellationToken);
        var to = await target.Trash.ListAsync(tenant, new(Limit: 0), cancellationToken);
        if (to.Keep == OriginalTrash.KeepDefault && from.Keep != to.Keep)
            await target.Trash.SetKeepAsync(tenant, from.Keep);
        var peak = await source.Trash.ReadPeakAsync(tenant, cancellationToken);
        await target.Trash.ImportPeakAsync(tenant, peak, cancellationToken);
    }

    /// <summary>
    /// Copies the daily peaks of a source that billing no longer reads. Call this after
    /// <see cref="PrepareTrashAsync"/>, and before the files move.
    /// </summary>
    public async Task CopyPeaksAsync(string tenant, CancellationToken cancellationToken)
    {
        var history = await new StoredBytesReader(source.Store).ReadAsync(tenant, cancellationToken);
        await target.Trash.EditAsync(tenant, (editor, _, _) =>
        {
            editor.Predecessor = history;
            return Task.FromResult(1);
        });
    }

    /// <summary>Moves one original, without searching the target's whole trash for an earlier copy.</summary>
    internal async Task<string?> MoveUnlessRecordedAsync(
        string tenant, StoredOriginal original, CancellationToken cancellationToken)
    {
        if (await IsOutdatedAsync(tenant, original, cancellationToken)) return await DropAsync(DeleteAsync);
        var reason = await MoveAsync(
            tenant, original, content => CopyAsync(tenant, original, content, cancellationToken), DeleteAsync,
            cancellationToken);
        return reason is not null && await IsInSourceAsync(tenant, original, cancellationToken) ? reason : null;

        Task DeleteAsync() => source.DeleteAsync(
            tenant, original.Path, new() { IfMatch = [original.ETag], IsTransferred = true }, cancellationToken);
    }

    private async Task<bool> IsInSourceAsync(
        string tenant, StoredOriginal original, CancellationToken cancellationToken) =>
        (await source.FindAsync(tenant, original.Path, cancellationToken))?.Version == original.Version;

    private async Task<bool> IsOutdatedAsync(
        string tenant, StoredOriginal original, CancellationToken cancellationToken)
    {
        if (!await _history.IsRecordedAsync(tenant, original, cancellationToken)) return false;
        var current = await target.FindAsync(tenant, original.Path, cancellationToken);
        return current?.Sha256 != original.Sha256;
    }

    private async Task<string?> DropAsync(Func<Task> delete)
    {
        await delete();
        Interlocked.Increment(ref _outdated);
        return null;
    }

    private async Task<StoredOriginal?> CopyAsync(
        string tenant, StoredOriginal original, byte[] content, CancellationToken cancellationToken)
    {
        var upload = OriginalUpload.From(original, original.Path, content) with { ModifiedAt = original.ModifiedAt };
        var ifAbsent = new WriteConditions
        {
            IfNoneMatch = [WriteConditions.Any],
            IsInSource = canceled => IsInSourceAsync(tenant, original, canceled),
        };
        var copy = (await target.PutAsync(tenant, upload, ifAbsent, cancellationToken)).After;
        if (original.FocalPoint is null || copy?.FocalPoint is not null) return copy;
        if (!await IsInSourceAsync(tenant, original, cancellationToken)) return copy;

        // The tenant has uploaded to this path since the bucket came into use. The same file gets its focal point back.
        var ifSame = new WriteConditions { IfMatch = [original.ETag] };
        return (await target.SetFocalPointAsync(tenant, original.Path, original.FocalPoint, ifSame, cancellationToken))
            .After;
    }

    private async Task<string?> MoveAsync(
        string tenant, StoredOriginal original, Func<byte[], Task<StoredOriginal?>> store, Func<Task> delete,
        CancellationToken cancellationToken)
    {
        try
        {
            var copy = await store(await source.ReadAsync(tenant, original, cancellationToken));
            if (copy is null) return "The copy has already left the bucket's trash. Run the command again.";
            if (copy.Sha256 != original.Sha256)
                return "The bucket has another file at this path. Rename it to keep both, and run the command again.";

            // A copy has its own version, unless another tool has copied the whole index.
            if (copy.Version == original.Version
                && await StoreIdentity.AreSameAsync(target.Store, source.Store, cancellationToken))
            {
                return "The source and the target are the same store, so there is nothing to move.";
            }
            await target.ReadAsync(tenant, copy, cancellationToken);
        }
        catch (ObjectStoreException exception) when (exception.Fault == ObjectStoreFault.Broken)
        {
            return exception.Message;
        }
        await _history.RecordAsync(tenant, original, cancellationToken);
        await delete();
        return null;
    }
}
