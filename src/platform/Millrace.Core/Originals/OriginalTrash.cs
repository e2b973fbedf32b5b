using System.Runtime.CompilerServices;
using Millrace.Core.Objects;

namespace Millrace.Core.Originals;

/// <summary>
/// The deleted and replaced originals of all tenants in one object store. To restore an entry, upload its file with
/// <see cref="OriginalUpload.RestoredFrom"/>. Methods throw <see cref="ObjectStoreException"/> if the store fails, and
/// a write may then have taken effect. Thread-safe.
/// </summary>
public sealed class OriginalTrash
{
    public static readonly TimeSpan KeepDefault = TimeSpan.FromDays(7);
    public static readonly TimeSpan KeepMax = TimeSpan.FromDays(30);

    private readonly IObjectStore _store;
    private readonly LatestCommits _latest;
    private readonly TrashIndex _index;
    private readonly ChangeBatcher _batcher;
    private readonly TimeProvider _time;

    internal OriginalTrash(
        IObjectStore store, LatestCommits latest, TrashIndex index, ChangeBatcher batcher, TimeProvider time) =>
        (_store, _latest, _index, _batcher, _time) = (store, latest, index, batcher, time);

    /// <summary>Returns a page of a tenant's entries.</summary>
    public async Task<TrashPage> ListAsync(string tenant, TrashQuery query, CancellationToken cancellationToken) =>
        await _index.ListAsync(tenant, await ReadAsync(tenant, cancellationToken), query, cancellationToken);

    /// <summary>Lists all of a tenant's entries, newest first. Each page comes from the latest commit.</summary>
    public async IAsyncEnumerable<TrashedOriginal> ListAllAsync(
        string tenant, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string? after = null;
        do
        {
            var page = await ListAsync(tenant, new(After: after), cancellationToken);
            foreach (var entry in page.Entries) yield return entry;
            after = page.Next;
        }
        while (after is not null);
    }

    /// <summary>Changes the period for which a tenant's entries are kept, including the existing ones.</summary>
    public Task SetKeepAsync(string tenant, TimeSpan keep) => EditAsync(tenant, (_, trash, _) =>
    {
        trash.Keep = keep;
        return Task.FromResult(1);
    });

    /// <summary>Deletes entries permanently, and returns the number of those that existed.</summary>
    /// <param name="limit">The store's limit, or null to leave the files to the sweep.</param>
    public Task<int> RemoveAsync(string tenant, IReadOnlyList<string> ids, GarbageLimit? limit) =>
        EditAsync(tenant, async (_, trash, cancellationToken) =>
        {
            var before = trash.Removed;
            foreach (var id in ids) await trash.RemoveAsync(id, _index.GetReleaseAge(limit), cancellationToken);
            return trash.Removed - before;
        });

    /// <summary>Stores an entry of another store with its file, unless its ID exists.</summary>
    public Task ImportAsync(string tenant, TrashedOriginal entry, ReadOnlyMemory<byte> content)
    {
        var id = Guid.CreateVersion7(_time.GetUtcNow());
        var copy = entry with { Original = entry.Original with { Version = id } };
        return EditAsync(
            tenant, async (_, trash, canceled) => await trash.TryAddAsync(copy, canceled) ? 1 : 0, (id, content));
    }

    /// <summary>Calls <see cref="TrimAsync"/> if an entry has expired or space is low.</summary>
    internal async Task ExpireAsync(
        string tenant, DateTimeOffset now, GarbageLimit limit, CancellationToken cancellationToken)
    {
        var isLowOnSpace = GarbageLimit.GetShortfall(_store) > 0;
        if (await ReadAsync(tenant, cancellationToken) is { DueAt: { } due } && (due <= now || isLowOnSpace))
            await TrimAsync(tenant, now, limit, cancellationToken);
    }

    /// <summary>Removes the entries that have expired at a given time, and those beyond the trash's bounds.</summary>
    internal async Task TrimAsync(
        string tenant, DateTimeOffset now, GarbageLimit limit, CancellationToken cancellationToken)
    {
        int removed;
        do
        {
            cancellationToken.ThrowIfCancellationRequested();
            removed = await EditAsync(tenant, async (editor, trash, canceled) =>
            {
                var before = trash.Removed;
                await trash.RemoveOldestAsync(deletedAt => deletedAt + trash.Keep <= now, null, canceled);
                await editor.TrimTrashAsync(limit, canceled);
                return trash.Removed - before;
            });
            if (GarbageLimit.GetShortfall(_store) > 0) await _store.CompactAsync(cancellationToken);
        }
        while (removed >= TrashEditor.RemovalsMax);
    }

    private async Task<TrashState> ReadAsync(string tenant, CancellationToken cancellationToken) =>
        await _index.ReadAsync(tenant, await _latest.ReadAsync(tenant, cancellationToken), cancellationToken);

    // The edit returns the number of its changes. The announcement leads the sweep to the garbage of the commit, and
    // to the file if the write fails.
    private async Task<int> EditAsync(
        string tenant, Func<IndexEditor, TrashEditor, CancellationToken, Task<int>> edit,
        (Guid Id, ReadOnlyMemory<byte> Content)? file = null)
    {
        var (started, none) = (_time.GetUtcNow(), CancellationToken.None);
        var id = file?.Id ?? Guid.CreateVersion7(started);
        var announcement = OriginalKeys.Change(tenant, id);
        await _store.WriteJsonAsync(announcement, "", IndexJson.Default.String, PutMode.Create, none);
        if (file is not null)
            await _store.PutAsync(OriginalKeys.Content(tenant, id), file.Value.Content, PutMode.Create, none);
        return await _batcher.WriteAsync(tenant, async (editor, canceled) =>
        {
            var changes = await edit(editor, await editor.OpenTrashAsync(canceled), canceled);
            if (changes > 0) editor.Acknowledge(id, file is null ? null : started);
            return changes;
        });
    }
}
