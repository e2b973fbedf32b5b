using System.Runtime.CompilerServices;
using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>
/// The deleted and replaced originals of all tenants in one object store. <see cref="OriginalRestorer"/> restores
/// them. Methods throw <see cref="ObjectStoreException"/> if the store fails, and a write may then have taken effect.
/// Thread-safe.
/// </summary>
public sealed class OriginalTrash
{
    public static readonly TimeSpan KeepDefault = TimeSpan.FromDays(7);
    public static readonly TimeSpan KeepMax = TimeSpan.FromDays(30);

    private readonly IObjectStore _store;
    private readonly CommitLog _log;
    private readonly LatestCommits _latest;
    private readonly TrashIndex _index;
    private readonly ChangeBatcher _batcher;
    private readonly TimeProvider _time;

    internal OriginalTrash(
        IObjectStore store, CommitLog log, LatestCommits latest, TrashIndex index, ChangeBatcher batcher,
        TimeProvider time) =>
        (_store, _log, _latest, _index, _batcher, _time) = (store, log, latest, index, batcher, time);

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

    public async Task<TrashSize> ReadSizeAsync(string tenant, CancellationToken cancellationToken)
    {
        var state = await ReadAsync(tenant, cancellationToken);
        return new(state.Bytes, Math.Max(TrashAllowance.BytesMin, await ReadPeakAsync(tenant, cancellationToken)));
    }

    /// <summary>Changes the period for which a tenant's entries are kept, including the existing ones.</summary>
    public Task SetKeepAsync(string tenant, TimeSpan keep) => EditAsync(tenant, (_, trash, _) =>
    {
        trash.Keep = keep;
        return Task.FromResult(1);
    });

    /// <summary>Deletes entries permanently, and returns their number.</summary>
    /// <param name="limit">The store's limit, or null to leave the files to the sweep.</param>
    public async Task<int> RemoveAsync(string tenant, IReadOnlyList<string> ids, GarbageLimit? limit)
    {
        var entries = 0;
        await EditAsync(tenant, async (_, trash, cancellationToken) =>
        {
            var before = trash.Count;
            foreach (var id in ids) await trash.RemoveAsync(id, _index.CanRelease(limit), cancellationToken);
            entries = (int)(before - trash.Count);
            return trash.HasChanges ? 1 : 0;
        });
        await CompactIfLowAsync(CancellationToken.None);
        return entries;
    }

    /// <summary>Removes the entries that have expired at a given time, or all if the trash is turned off.</summary>
    /// <param name="limit">The store's limit, or null to leave the files to the sweep.</param>
    public async Task ExpireAsync(
        string tenant, DateTimeOffset now, GarbageLimit? limit, CancellationToken cancellationToken)
    {
        var state = await ReadAsync(tenant, cancellationToken);
        if (!TrashState.HasExpired(state.OldestAt, state.Keep, now)) return;
        var releases = _index.CanRelease(limit);
        int removed;
        do
        {
            cancellationToken.ThrowIfCancellationRequested();
            removed = await EditAsync(tenant, (_, trash, canceled) => trash.ExpireAsync(now, releases, canceled));
            await CompactIfLowAsync(cancellationToken);
        }
        while (removed >= TrashEditor.RemovalsMax);
    }

    /// <summary>Stores an entry of another store with its file, unless its ID exists.</summary>
    /// <param name="isInSource">See <see cref="WriteConditions.IsInSource"/>.</param>
    internal async Task ImportAsync(
        string tenant, TrashedOriginal entry, ReadOnlyMemory<byte> content,
        Func<CancellationToken, Task<bool>> isInSource)
    {
        await _store.RequireLastingOriginalsAsync(CancellationToken.None);
        var id = Guid.CreateVersion7(_time.GetUtcNow());
        var copy = entry with { Original = entry.Original with { Version = id } };
        await EditAsync(
            tenant,
            async (_, trash, canceled) => await isInSource(canceled) && await trash.TryAddAsync(copy, canceled) ? 1 : 0,
            (id, content));
    }

    /// <inheritdoc cref="TrashAllowance.ReadPeakAsync"/>
    internal async Task<long> ReadPeakAsync(string tenant, CancellationToken cancellationToken)
    {
        var commit = await _latest.ReadAsync(tenant, cancellationToken);
        var state = await _index.ReadAsync(tenant, commit, cancellationToken);
        return await new TrashAllowance(_log, tenant, commit, state, _time.GetUtcNow())
            .ReadPeakAsync(cancellationToken);
    }

    /// <summary>Raises a trash's allowance by the peak of another store, for one period.</summary>
    internal async Task ImportPeakAsync(string tenant, long bytes, CancellationToken cancellationToken)
    {
        var own = await ReadPeakAsync(tenant, cancellationToken);
        await EditAsync(tenant, (editor, trash, _) =>
        {
            // A transfer that is resumed must not add the peak again.
            var now = editor.Draft.Now;
            var isIncluded = trash.ImportedPeak is { } known && known.Bytes >= bytes && known.At + trash.Keep > now;
            trash.ImportedPeak = new(isIncluded ? own : own + bytes, now);
            return Task.FromResult(1);
        });
    }

    /// <summary>Stores a commit that changes nothing but the time of the latest commit.</summary>
    internal Task TouchAsync(string tenant) => EditAsync(tenant, (_, _, _) => Task.FromResult(1));

    // Small files are in a database, which returns its free space to the disk only on request.
    private Task CompactIfLowAsync(CancellationToken cancellationToken) =>
        GarbageLimit.IsLowOnSpace(_store) ? _store.CompactAsync(cancellationToken) : Task.CompletedTask;

    private async Task<TrashState> ReadAsync(string tenant, CancellationToken cancellationToken) =>
        await _index.ReadAsync(tenant, await _latest.ReadAsync(tenant, cancellationToken), cancellationToken);

    // The edit returns the number of its changes. The announcement leads the sweep to the garbage of the commit, and
    // to the file if the write fails.
    internal async Task<int> EditAsync(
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
