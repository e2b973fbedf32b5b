using Millrace.Core.Originals;
using Millrace.Imaging.Transforms;

namespace Millrace.Originals;

/// <summary>Prepares the successor of a commit in memory. Not thread-safe.</summary>
internal sealed class IndexEditor(CommitDraft draft, CommitLog log, IndexTree tree, TrashIndex trashIndex)
{
    private TreeEditor _live = new(draft, tree, draft.Basis.Root);
    private long _bytes = draft.Basis.Bytes;
    private long _peak = draft.Basis.Bytes;
    private long _count = draft.Basis.Count;
    private bool _isCleared;

    public CommitDraft Draft => draft;

    /// <summary>The editor of the trash, or null if this commit has not needed it.</summary>
    public TrashEditor? Trash { get; private set; }

    public bool HasChanges => _isCleared || draft.Garbage.Count > 0;

    /// <summary>The time at which the first of the applied uploads began, or null if there is none.</summary>
    public DateTimeOffset? OldestUpload { get; private set; }

    /// <summary>The history that <see cref="BuildAsync"/> has named, or null if it is unchanged.</summary>
    public StoredBytesDay[]? NewHistory { get; private set; }

    /// <summary>Applies a change if its conditions are met.</summary>
    public async Task<WriteResult> ApplyAsync(OriginalChange change, CancellationToken cancellationToken)
    {
        var current = await _live.FindAsync(change.Path, cancellationToken);
        var result = change.Evaluate(current, _bytes);
        if (result.Status != WriteStatus.Written) return result;
        if (change.MovedFrom is { } source)
        {
            var latest = await _live.FindAsync(source.Path, cancellationToken);
            if (latest?.Version != source.Version)
                return result with { Status = WriteStatus.NotFound, After = current };

            // The focal point can have changed since the file was read.
            change = change with { Original = change.Original!.WithFocalPoint(latest.FocalPoint) };
            await SetAsync(source.Path, source, null, cancellationToken);
            Discard(source);
        }
        var added = change.GetSuccessor(current);
        await SetAsync(change.Path, current, added, cancellationToken);
        _peak = Math.Max(_peak, _bytes);
        await UpdateTrashAsync(change, current, cancellationToken);
        Acknowledge(change.Id, change.Original?.ModifiedAt);
        return result with { After = added };
    }

    /// <summary>Sets or removes the focal point of an original if the conditions are met.</summary>
    /// <param name="id">The ID under which the write was announced.</param>
    public async Task<WriteResult> SetFocalPointAsync(
        Guid id, string path, FocalPoint? point, WriteConditions conditions, CancellationToken cancellationToken)
    {
        var result = conditions.EvaluateFocalPoint(await _live.FindAsync(path, cancellationToken), point, _bytes);
        if (result.Status != WriteStatus.Written) return result;
        await _live.SetAsync(path, result.After, cancellationToken);
        Acknowledge(id, null);
        return result;
    }

    /// <summary>Records that an announced write is part of the commit.</summary>
    /// <param name="uploadedAt">The time at which the write began, if it has stored a file.</param>
    public void Acknowledge(Guid id, DateTimeOffset? uploadedAt)
    {
        draft.Discard(OriginalKeys.Change(draft.Tenant, id));
        OldestUpload = OldestUpload < uploadedAt ? OldestUpload : uploadedAt ?? OldestUpload;
    }

    public async ValueTask<TrashEditor> OpenTrashAsync(CancellationToken cancellationToken)
    {
        if (Trash is not null) return Trash;
        var state = await trashIndex.ReadAsync(draft.Tenant, draft.Basis, cancellationToken);
        return Trash = new(draft, tree, state, _live);
    }

    /// <summary>Evicts files from the trash until the rest is within its bounds.</summary>
    public async Task TrimTrashAsync(GarbageLimit limit, CancellationToken cancellationToken)
    {
        var trash = await OpenTrashAsync(cancellationToken);
        var bound = await trashIndex.Bounds.GetAsync(draft, trash, limit, (_bytes, _peak), cancellationToken);
        await trash.EvictAsync(bound, trashIndex.GetReleaseAge(limit), cancellationToken);
    }

    /// <summary>Removes all originals and the trash. The caller must delete their objects.</summary>
    public void Clear() => (_live, _bytes, _count, _isCleared) = (new(draft, tree, IndexNode.Empty), 0, 0, true);

    /// <summary>Returns the commit. The caller must first store any new history or trash that it names.</summary>
    public async ValueTask<(IndexCommit Commit, TrashState? Trash)> BuildAsync(CancellationToken cancellationToken)
    {
        var basis = draft.Basis;
        var (today, history) = await BuildHistoryAsync(cancellationToken);

        // The first commit stores the empty trash, whose period distinguishes the tenant from those of release 0.4.
        var hasNewTrash = !_isCleared && (basis.Number == 0 || Trash is { HasChanges: true });
        var trash = hasNewTrash ? (await OpenTrashAsync(cancellationToken)).Build() : null;
        var commit = new IndexCommit(
            basis.Number + 1, draft.Id, draft.Now, _live.Root, _count, today, history, draft.Garbage,
            draft.GarbageBytes, _isCleared ? TrashState.None.Name : trash?.Name ?? basis.Trash);
        return (commit, trash);
    }

    private async ValueTask<(StoredBytesDay Today, string? History)> BuildHistoryAsync(
        CancellationToken cancellationToken)
    {
        var basis = draft.Basis;
        var write = new StoredBytesDay(DateOnly.FromDateTime(draft.Now.UtcDateTime), _peak, _bytes);
        if (basis.Number == 0) return (write, null);
        if (StoredBytesHistory.Continues(basis.Today, write))
            return (StoredBytesHistory.Merge(basis.Today, write), basis.History);
        var days = StoredBytesHistory.Append(await log.ReadDaysAsync(draft.Tenant, basis, cancellationToken), write);
        if (basis.History is not null) draft.Discard(OriginalKeys.Node(draft.Tenant, basis.History));
        NewHistory = [.. days[..^1].TakeLast(StoredBytes.DaysMax - 1)];
        return (days[^1], draft.CreateName());
    }

    private async Task UpdateTrashAsync(
        OriginalChange change, StoredOriginal? previous, CancellationToken cancellationToken)
    {
        if (change.Original?.RestoredFrom is { } id)
        {
            var releaseAge = trashIndex.GetReleaseAge(change.Conditions.Garbage);
            await (await OpenTrashAsync(cancellationToken)).RemoveAsync(id, releaseAge, cancellationToken);
        }
        if (previous is not null) await RetireAsync(change, previous, cancellationToken);
    }

    private async Task RetireAsync(OriginalChange change, StoredOriginal previous, CancellationToken cancellationToken)
    {
        var isKept = change.Conditions.UsesTrash && previous.Sha256 != change.Original?.Sha256
            && (await OpenTrashAsync(cancellationToken)).Keep > TimeSpan.Zero;
        if (!isKept)
        {
            Discard(previous);
            return;
        }
        await Trash!.AddAsync(previous, isReplaced: change.Original is not null, cancellationToken);

        // A restore only exchanges two files, so it need not evict others.
        if (change is { IsRestore: false, Conditions.Garbage: { } limit }) Trash.Limit = limit;
    }

    private Task SetAsync(
        string path, StoredOriginal? current, StoredOriginal? added, CancellationToken cancellationToken)
    {
        if (current is not null) (_bytes, _count) = (_bytes - current.Bytes, _count - 1);
        if (added is not null) (_bytes, _count) = (_bytes + added.Bytes, _count + 1);
        return _live.SetAsync(path, added, cancellationToken);
    }

    private void Discard(StoredOriginal original) =>
        draft.Discard(OriginalKeys.Content(draft.Tenant, original.Version), original.Bytes);
}

/// <summary>An upload or a deletion.</summary>
/// <param name="Id">The ID of the change, which is also the version of an uploaded original.</param>
/// <param name="Original">The new original, whose content has been stored, or null for a deletion.</param>
/// <param name="MovedFrom">An original that the change also deletes, or null.</param>
internal sealed record OriginalChange(
    Guid Id, string Path, StoredOriginal? Original, WriteConditions Conditions, StoredOriginal? MovedFrom = null)
{
    public bool IsRestore => Original?.RestoredFrom is not null;

    /// <summary>The size of the file if it is a copy whose source the change discards, and otherwise 0.</summary>
    public long CopiedBytes => IsRestore || MovedFrom is not null ? Original!.Bytes : 0;

    /// <summary>Returns the new original, which inherits the focal point of identical bytes.</summary>
    public StoredOriginal? GetSuccessor(StoredOriginal? current)
    {
        if (current?.FocalPoint is not { } point || current.Sha256 != Original?.Sha256) return Original;

        // The point in the trash is older than the current one.
        return IsRestore || Original.FocalPoint is null ? Original.WithFocalPoint(point) : Original;
    }

    // A move does not increase the stored bytes, so it is allowed above the limit.
    public WriteResult Evaluate(StoredOriginal? current, long storedBytes) =>
        (MovedFrom is null ? Conditions : Conditions with { StoredBytesMax = null })
            .Evaluate(current, Original, storedBytes);
}
