using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>Reads and extends each tenant's <see cref="NumberedLog"/> of commits. Thread-safe.</summary>
internal sealed class CommitLog(IObjectStore store)
{
    /// <summary>Returns a commit that was the latest at some time during the call.</summary>
    /// <param name="known">An earlier commit of the tenant from which to search.</param>
    /// <param name="answered">Called when the store has answered a step of the search.</param>
    public async Task<IndexCommit> ReadLatestAsync(
        string tenant, IndexCommit known, CancellationToken cancellationToken, Action? answered = null)
    {
        var log = Open(tenant);
        IndexCommit? read = null;
        var latest = await log.FindLatestAsync(known.Number, ConfirmAsync, cancellationToken, answered);
        return latest == 0 ? IndexCommit.None : read ?? known;

        async Task<bool> ConfirmAsync(long number) => number == known.Number
            ? await log.ExistsAsync(number, cancellationToken)
            : (read = await ReadAsync(tenant, number, cancellationToken)) is not null;
    }

    /// <summary>Returns a commit, or null if it does not exist.</summary>
    public Task<IndexCommit?> ReadAsync(string tenant, long number, CancellationToken cancellationToken) =>
        store.ReadJsonAsync(OriginalKeys.Commit(tenant, number), IndexJson.Default.IndexCommit, cancellationToken);

    /// <summary>Returns a commit if it was stored before a time on the store's clock, and null otherwise.</summary>
    public async Task<IndexCommit?> ReadIfOlderAsync(
        string tenant, long number, DateTimeOffset before, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var log = Open(tenant);
        var storedAt = await log.ReadTimeAsync(number, cancellationToken);
        if (storedAt >= before && storedAt > now)
        {
            // The clock was ahead. A commit is at least as old as its successors.
            var last = await NumberedLog.FindLastAsync(
                number, async other => await log.ReadTimeAsync(other, cancellationToken) > now);
            storedAt = await log.ReadTimeAsync(last + 1, cancellationToken);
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
        Open(tenant).ReadCollectedAsync(cancellationToken);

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
    public Task TruncateAsync(string tenant, long collected, CancellationToken cancellationToken) =>
        Open(tenant).TruncateAsync(collected, cancellationToken);

    /// <inheritdoc cref="NumberedLog.ListAsync"/>
    public IAsyncEnumerable<long> ListAsync(string tenant, CancellationToken cancellationToken) =>
        Open(tenant).ListAsync(cancellationToken);

    private NumberedLog Open(string tenant) =>
        new(store, OriginalKeys.GetCommitsPrefix(tenant), OriginalKeys.Collected(tenant));
}
