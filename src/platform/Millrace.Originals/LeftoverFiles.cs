using System.Collections.Concurrent;
using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>
/// Deletes, ahead of the sweep, a tenant's files that neither its originals nor its trash list: the garbage of recent
/// commits, whose paths are no longer known, and the files of interrupted writes.
/// </summary>
internal sealed class LeftoverFiles(OriginalLibrary library, string tenant)
{
    private const int ConcurrencyMax = 16;

    // The commit of an upload can begin just before the upload is too old.
    private static readonly TimeSpan AbandonedAfter = OriginalSweep.WriteDurationMax + TimeSpan.FromMinutes(1);

    private readonly IObjectStore _store = library.Store;

    public static Task DeleteAsync(
        IObjectStore store, IEnumerable<ObjectKey> keys, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(
            keys, Limit(cancellationToken), async (key, canceled) => await store.DeleteAsync(key, canceled));

    /// <summary>Returns false if a write to a selected path may still be committed.</summary>
    public async Task<bool> TryDeleteAsync(OriginalSelection selection, CancellationToken cancellationToken)
    {
        // The listing comes first, so that each of its writes is either in the commits or still uncommitted.
        var announced = await _store.ListAsync(OriginalKeys.Changes, null, cancellationToken)
            .Where(head => OriginalKeys.ParseChange(head.Key)?.Tenant == tenant).ToListAsync(cancellationToken);
        var garbage = await ReadGarbageAsync(cancellationToken);
        var contents = OriginalKeys.GetContentsPrefix(tenant);
        var files = garbage.Where(key => key.StartsWith(contents, StringComparison.Ordinal));
        await DeleteAsync(_store, files.Select(ObjectKey.Parse), cancellationToken);
        var isSettled = true;
        foreach (var announcement in announced.Where(head => !garbage.Contains(head.Key.ToString())))
            isSettled &= await TrySettleAsync(announcement, selection, cancellationToken);
        return isSettled;
    }

    private async Task<HashSet<string>> ReadGarbageAsync(CancellationToken cancellationToken)
    {
        var log = new CommitLog(_store);
        var collected = await log.ReadCollectedAsync(tenant, cancellationToken);
        var latest = await log.ReadLatestAsync(tenant, IndexCommit.None, cancellationToken);
        ConcurrentBag<IReadOnlyList<string>> lists = [];
        await Parallel.ForAsync(collected + 1, latest.Number + 1, Limit(cancellationToken), async (number, canceled) =>
        {
            // The sweep deletes a commit only after its garbage.
            if (await log.ReadAsync(tenant, number, canceled) is { } commit) lists.Add(commit.Garbage);
        });
        return [.. lists.SelectMany(keys => keys)];
    }

    private async Task<bool> TrySettleAsync(
        ObjectHead announcement, OriginalSelection selection, CancellationToken cancellationToken)
    {
        var path = await _store.ReadJsonAsync(announcement.Key, IndexJson.Default.String, cancellationToken);
        if (path is null || !selection.Matches(path)) return true;
        var now = await library.Sweep.ReadClockAsync(cancellationToken);
        if (now - announcement.ModifiedAt < AbandonedAfter) return false;
        var version = OriginalKeys.ParseChange(announcement.Key)!.Value.Id;
        await _store.DeleteAsync(OriginalKeys.Content(tenant, version), cancellationToken);
        await _store.DeleteAsync(announcement.Key, cancellationToken);
        return true;
    }

    private static ParallelOptions Limit(CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = ConcurrencyMax, CancellationToken = cancellationToken };
}
