using Millrace.Core.Objects;

namespace Millrace.Originals;

/// <summary>
/// Restores entries of the trash. A file is verified and stored as a new version, so that no cleanup of the trash can
/// delete the file of a live original. Thread-safe.
/// </summary>
public sealed class OriginalRestorer(OriginalLibrary library)
{
    /// <param name="overwrite">Whether another file at the path may be replaced.</param>
    /// <param name="limits">The conditions that apply to every write of the tenant.</param>
    /// <param name="cancellationToken">Cancels the reads, but not the write.</param>
    /// <exception cref="ObjectStoreException">The store failed. The entry is live or still in the trash.</exception>
    public async Task<WriteResult> RestoreAsync(
        string tenant, TrashedOriginal entry, string path, bool overwrite, WriteConditions limits,
        CancellationToken cancellationToken)
    {
        // A path that has the same file again, for example after an import, is not a conflict.
        var current = await library.FindAsync(tenant, path, cancellationToken);
        if (!overwrite && current is not null && current.Sha256 != entry.Original.Sha256)
            return new(WriteStatus.PreconditionFailed, current, current);
        byte[] content;
        try
        {
            content = await library.ReadAsync(tenant, entry.Original, cancellationToken);
        }
        catch (ObjectStoreException exception) when (exception.Fault == ObjectStoreFault.Broken)
        {
            return new(WriteStatus.Damaged, current, current);
        }
        var upload = OriginalUpload.From(entry.Original, path, content) with { RestoredFrom = entry.Id };
        var conditions = overwrite ? limits : RequireUnchanged(limits, current);
        return await library.PutAsync(
            tenant, upload, conditions with { RewritesIdentical = true }, CancellationToken.None);
    }

    /// <summary>Returns whether a restore of a query's entries has needed one that release 0.6 evicted.</summary>
    /// <remarks>Call this after the entries that precede the evicted one have been restored.</remarks>
    public async Task<bool> IsMissingAsync(
        string tenant, TrashQuery query, TrashedOriginal evicted, CancellationToken cancellationToken)
    {
        var current = await library.FindAsync(tenant, evicted.Original.Path, cancellationToken);
        return current?.Sha256 != evicted.Original.Sha256 && !query.IsSupersededBy(evicted, current);
    }

    private static WriteConditions RequireUnchanged(WriteConditions limits, StoredOriginal? current) => current is null
        ? limits with { IfNoneMatch = [WriteConditions.Any] }
        : limits with { IfMatch = [current.ETag] };
}
