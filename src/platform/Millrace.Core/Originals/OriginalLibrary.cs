using Millrace.Core.Identity;
using Millrace.Core.Objects;

namespace Millrace.Core.Originals;

/// <summary>
/// The stored originals of all tenants in one object store. Any number of processes can use the same store: the writes
/// of a tenant take effect in one order, each together with its conditions and the tenant's byte count. Methods throw
/// <see cref="ObjectStoreException"/> if the store fails, and a write may then have taken effect. Thread-safe.
/// </summary>
public sealed class OriginalLibrary
{
    private readonly TimeProvider _time;
    private readonly IndexTree _tree;
    private readonly LatestCommits _latest;
    private readonly ChangeBatcher _batcher;

    public OriginalLibrary(IObjectStore store, TimeProvider time)
    {
        var log = new CommitLog(store);
        (Store, _time, _tree, _latest) = (store, time, new(store), new(log, time));
        var writer = new IndexWriter(store, log, _latest, _tree, time);
        _batcher = new(writer, time);
        Sweep = new(store, log, _tree, writer, time);
    }

    public IObjectStore Store { get; }

    public OriginalSweep Sweep { get; }

    /// <summary>Returns the current original at a path, or null if there is none.</summary>
    public async Task<StoredOriginal?> FindAsync(string tenant, string path, CancellationToken cancellationToken)
    {
        var commit = await _latest.ReadAsync(tenant, cancellationToken);
        return await _tree.FindAsync(tenant, commit.Root, path, cancellationToken);
    }

    /// <summary>
    /// Returns the original at a path, usually from memory. A replacement or deletion by another process is noticed
    /// after <paramref name="ageMax"/>, or when the store is available again. A new path is found immediately.
    /// </summary>
    public async ValueTask<StoredOriginal?> FindRecentAsync(
        string tenant, string path, TimeSpan ageMax, CancellationToken cancellationToken)
    {
        var commit = await _latest.ReadRecentAsync(tenant, ageMax, cancellationToken);
        return await _tree.FindAsync(tenant, commit.Root, path, cancellationToken)
            ?? await FindAsync(tenant, path, cancellationToken);
    }

    /// <summary>Opens the file of an original that was found recently. The caller must dispose the result.</summary>
    public async Task<StoredObject> OpenAsync(
        string tenant, StoredOriginal original, ByteRange? range, CancellationToken cancellationToken)
    {
        var key = OriginalKeys.Content(tenant, original.Version);
        return await Store.GetAsync(key, range, cancellationToken) ?? throw IndexObjects.Missing(key);
    }

    /// <summary>Returns a page of the originals whose paths start with a prefix.</summary>
    /// <param name="after">The last path of the previous page, or null for the first page.</param>
    public async Task<OriginalPage> ListAsync(
        string tenant, string prefix, string? after, int limit, CancellationToken cancellationToken)
    {
        var commit = await _latest.ReadAsync(tenant, cancellationToken);
        var first = string.CompareOrdinal(after, prefix) < 0 ? prefix : after + '\0';
        var found = await _tree.ListAsync(tenant, commit.Root, first, cancellationToken)
            .TakeWhile(original => original.Path.StartsWith(prefix, StringComparison.Ordinal))
            .Take(limit + 1).ToListAsync(cancellationToken);
        return new([.. found.Take(limit)], found.Count > limit, commit.Bytes, commit.Count);
    }

    /// <summary>Stores or replaces an original, and returns when it is durable.</summary>
    public Task<WriteResult> PutAsync(
        string tenant, OriginalUpload upload, WriteConditions conditions, CancellationToken cancellationToken)
    {
        var original = upload.ToOriginal(Guid.CreateVersion7(_time.GetUtcNow()), _time.GetUtcNow());
        return WriteAsync(
            tenant, new(original.Version, upload.Path, original, conditions), upload.Content, cancellationToken);
    }

    /// <summary>Deletes an original. <see cref="Sweep"/> deletes its file later.</summary>
    public Task<WriteResult> DeleteAsync(
        string tenant, string path, WriteConditions conditions, CancellationToken cancellationToken) => WriteAsync(
        tenant, new(Guid.CreateVersion7(_time.GetUtcNow()), path, null, conditions), default, cancellationToken);

    private async Task<WriteResult> WriteAsync(
        string tenant, OriginalChange change, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        if (!IdentityNames.IsValid(tenant)) throw new ArgumentException("The tenant ID is invalid.", nameof(tenant));
        if (OriginalPath.Check(change.Path) is { } reason) throw new ArgumentException(reason, nameof(change));

        // This check only avoids storing a file in vain. The commit evaluates the conditions again.
        var commit = await _latest.ReadAsync(tenant, cancellationToken);
        var current = await _tree.FindAsync(tenant, commit.Root, change.Path, cancellationToken);
        var expected = change.Conditions.Evaluate(current, change.Original, commit.Bytes);
        if (expected.Status != WriteStatus.Written) return expected;

        // The announcement comes first, so that the sweep finds the file if this process crashes.
        await Store.WriteJsonAsync(
            OriginalKeys.Change(tenant, change.Id), change.Path, IndexJson.Default.String, PutMode.Create,
            cancellationToken);
        if (change.Original is not null)
            await Store.PutAsync(OriginalKeys.Content(tenant, change.Id), content, PutMode.Create, cancellationToken);
        return await _batcher.WriteAsync(tenant, change).WaitAsync(cancellationToken);
    }
}
