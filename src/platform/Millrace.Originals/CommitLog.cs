using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>
/// Reads and extends each tenant's sequence of commits. The sweep deletes commits only from the start of the sequence
/// and never deletes the latest one, so a commit is the latest if it exists and has no successor. Thread-safe.
/// </summary>
internal sealed class CommitLog(IObjectStore store)
{
    private const int AttemptsMax = 4;

    /// <summary>Returns a commit that was the latest at some time during the call.</summary>
    /// <param name="known">An earlier commit of the tenant from which to search.</param>
    public async Task<IndexCommit> ReadLatestAsync(
        string tenant, IndexCommit known, CancellationToken cancellationToken)
    {
        var start = known.Number > 0 ? known.Number : await ReadCollectedAsync(tenant, cancellationToken);
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var last = await FindLastAsync(start, number => ExistsAsync(tenant, number, cancellationToken));
            if (await ConfirmAsync(tenant, last, known, cancellationToken) is { } latest) return latest;

            // The start has been deleted. Concurrent sweeps can also leave an outdated position, which a listing fixes.
            start = await ReadCollectedAsync(tenant, cancellationToken);
            if (attempt == 0) continue;
            start = Math.Max(start, await ListAsync(tenant, cancellationToken).LastOrDefaultAsync(cancellationToken));
        }
        throw IndexObjects.Missing(OriginalKeys.Commit(tenant, start));
    }

    /// <summary>Returns a commit, or null if it does not exist.</summary>
    public Task<IndexCommit?> ReadAsync(string tenant, long number, CancellationToken cancellationToken) =>
        store.ReadJsonAsync(OriginalKeys.Commit(tenant, number), IndexJson.Default.IndexCommit, cancellationToken);

    /// <summary>Returns a commit if it was stored before a time on the store's clock, and null otherwise.</summary>
    public async Task<IndexCommit?> ReadIfOlderAsync(
        string tenant, long number, DateTimeOffset before, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var storedAt = await ReadTimeAsync(tenant, number, cancellationToken);
        if (storedAt >= before && storedAt > now)
        {
            // The clock was ahead. A commit is at least as old as its successors.
            var last = await FindLastAsync(
                number, async other => await ReadTimeAsync(tenant, other, cancellationToken) > now);
            storedAt = await ReadTimeAsync(tenant, last + 1, cancellationToken);
        }
        return storedAt < before ? await ReadAsync(tenant, number, cancellationToken) : null;
    }

    /// <summary>Returns the days in a commit's history, followed by the commit's own day.</summary>
    public async Task<StoredBytesDay[]> ReadDaysAsync(
        string tenant, IndexCommit commit, CancellationToken cancellationToken)
    {
        if (commit.History is null) return [commit.Today];
        var key = OriginalKeys.Node(tenant, commit.History);
        var earlier = await store.ReadJsonAsync(key, IndexJson.Default.StoredBytesDayArray, cancellationToken);
        return [.. earlier ?? throw IndexObjects.Missing(key), commit.Today];
    }

    /// <summary>Returns the number of the last commit whose garbage has been deleted, or 0.</summary>
    public Task<long> ReadCollectedAsync(string tenant, CancellationToken cancellationToken) =>
        store.ReadJsonAsync(OriginalKeys.Collected(tenant), IndexJson.Default.Int64, cancellationToken);

    /// <summary>Returns the part of <see cref="IndexCommit.GarbageBytes"/> that has been deleted.</summary>
    public async Task<long> ReadCollectedBytesAsync(string tenant, CancellationToken cancellationToken)
    {
        var number = await ReadCollectedAsync(tenant, cancellationToken);
        return (await ReadAsync(tenant, number, cancellationToken))?.GarbageBytes ?? 0;
    }

    /// <summary>Stores a commit. Returns false if another writer has stored a commit with the same number.</summary>
    public async Task<bool> TryAppendAsync(string tenant, IndexCommit commit, CancellationToken cancellationToken)
    {
        var key = OriginalKeys.Commit(tenant, commit.Number);
        var outcome = await store.WriteJsonAsync(
            key, commit, IndexJson.Default.IndexCommit, PutMode.Create, cancellationToken);
        if (outcome == PutOutcome.Exists)
            return (await ReadAsync(tenant, commit.Number, cancellationToken))?.Id == commit.Id;
        if (await ReadCollectedAsync(tenant, cancellationToken) <= commit.Number) return true;

        // This process was suspended for so long that it may have recreated a commit that the sweep had deleted.
        await store.DeleteAsync(key, cancellationToken);
        throw new ObjectStoreException(ObjectStoreFault.Unavailable, $"The write of '{key}' took too long.");
    }

    /// <summary>Deletes the commits before the given one, whose garbage must have been deleted.</summary>
    public async Task TruncateAsync(string tenant, long collected, CancellationToken cancellationToken)
    {
        var before = await ReadCollectedAsync(tenant, cancellationToken);
        if (collected > before)
        {
            await store.WriteJsonAsync(
                OriginalKeys.Collected(tenant), collected, IndexJson.Default.Int64, PutMode.Replace, cancellationToken);
        }
        // An interrupted run can have left commits before the stored position.
        var first = await ListAsync(tenant, cancellationToken).FirstOrDefaultAsync(cancellationToken);
        for (var number = Math.Max(1, first > 0 ? Math.Min(first, before) : before); number < collected; number++)
            await store.DeleteAsync(OriginalKeys.Commit(tenant, number), cancellationToken);
    }

    /// <summary>Lists the numbers of the existing commits in ascending order. The listing can be incomplete.</summary>
    public IAsyncEnumerable<long> ListAsync(string tenant, CancellationToken cancellationToken) =>
        store.ListAsync(OriginalKeys.GetCommitsPrefix(tenant), null, cancellationToken)
            .Select(head => OriginalKeys.ParseNumber(head.Key));

    // Searches by key, because a listing can omit recent objects. The step doubles until it passes the end.
    private static async Task<long> FindLastAsync(long start, Func<long, Task<bool>> matches)
    {
        var (last, step) = (start, 1L);
        while (await matches(last + step)) (last, step) = (last + step, step * 2);
        for (step /= 2; step > 0; step /= 2)
        {
            if (await matches(last + step)) last += step;
        }
        return last;
    }

    // Returns null if the commit does not exist, in which case its successor may have been deleted too.
    private async Task<IndexCommit?> ConfirmAsync(
        string tenant, long number, IndexCommit known, CancellationToken cancellationToken)
    {
        if (number == 0) return await ReadCollectedAsync(tenant, cancellationToken) == 0 ? IndexCommit.None : null;
        if (number != known.Number) return await ReadAsync(tenant, number, cancellationToken);
        return await ExistsAsync(tenant, number, cancellationToken) ? known : null;
    }

    private async Task<bool> ExistsAsync(string tenant, long number, CancellationToken cancellationToken) =>
        await ReadTimeAsync(tenant, number, cancellationToken) is not null;

    private async Task<DateTimeOffset?> ReadTimeAsync(
        string tenant, long number, CancellationToken cancellationToken) =>
        (await store.HeadAsync(OriginalKeys.Commit(tenant, number), cancellationToken))?.ModifiedAt;
}
