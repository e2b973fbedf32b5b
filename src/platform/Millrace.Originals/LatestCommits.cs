using Millrace.Core.Buffers;

namespace Millrace.Originals;

/// <summary>Caches the latest commit of recently used tenants. Thread-safe.</summary>
internal sealed class LatestCommits(CommitLog log, TimeProvider time)
{
    private static readonly long CacheBytesMax = ProcessMemory.Limit(64L << 20, divisor: 32);
    private static readonly TimeSpan RefreshWait = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly GenerationCache<Entry> _entries = new(CacheBytesMax, entry => entry.Bytes);

    /// <summary>Returns a commit that includes every write that completed before the call, on any server.</summary>
    public async Task<IndexCommit> ReadAsync(string tenant, CancellationToken cancellationToken)
    {
        var (known, started) = (_entries.Find(tenant), time.GetTimestamp());
        var latest = await log.ReadLatestAsync(tenant, known?.Commit ?? IndexCommit.None, cancellationToken);
        Record(tenant, latest, started, known);
        return latest;
    }

    /// <summary>
    /// Returns a commit that includes this server's writes, and other servers' writes that are older than
    /// <paramref name="ageMax"/>. While the store is slow or unavailable, returns the last known commit.
    /// </summary>
    public async ValueTask<IndexCommit> ReadRecentAsync(
        string tenant, TimeSpan ageMax, CancellationToken cancellationToken)
    {
        if (_entries.Find(tenant) is not { } entry) return await ReadAsync(tenant, cancellationToken);
        if (time.GetElapsedTime(entry.CheckedAt) < ageMax) return entry.Commit;
        Task refresh;
        lock (_lock) refresh = entry.Refresh ??= Task.Run(() => RefreshAsync(tenant, entry), CancellationToken.None);
        await refresh.WaitAsync(cancellationToken);
        return (_entries.Find(tenant) ?? entry).Commit;
    }

    /// <summary>Records a commit that this server has just stored.</summary>
    /// <param name="started">The timestamp from before the commit was stored.</param>
    public void Record(string tenant, IndexCommit commit, long started) => Record(tenant, commit, started, null);

    // Completes after RefreshWait at the latest, so a hanging store delays only the requests of that period.
    private async Task RefreshAsync(string tenant, Entry entry) =>
        await TryReadAsync(tenant, entry).WaitAsync(RefreshWait, time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task TryReadAsync(string tenant, Entry entry)
    {
        Task read = ReadAsync(tenant, CancellationToken.None);
        await read.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // The store's metrics report a failure. The next attempt follows after the usual interval.
        if (!read.IsCompletedSuccessfully) Record(tenant, entry.Commit, time.GetTimestamp(), entry);
    }

    // A slow read must not replace a newer commit. If nothing has changed since the read began, a lower number means
    // that the store has been restored from a backup.
    private void Record(string tenant, IndexCommit commit, long checkedAt, Entry? known)
    {
        lock (_lock)
        {
            var current = _entries.Find(tenant);
            if (current is null || current == known || commit.Number >= current.Commit.Number)
                _entries.Set(tenant, new(commit, checkedAt));
        }
    }

    private sealed class Entry(IndexCommit commit, long checkedAt)
    {
        private const int GarbageKeyBytes = 256;

        public IndexCommit Commit => commit;

        public long CheckedAt => checkedAt;

        public long Bytes => commit.Root.EstimateBytes() + (commit.Garbage.Count * GarbageKeyBytes)
            + ((commit.GarbageFiles?.Count ?? 0) * IndexNode.ItemBytes);

        public Task? Refresh { get; set; }
    }
}
