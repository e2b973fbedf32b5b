using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Originals.Notices;

/// <summary>The commits that a process is about to store. The property name is stored.</summary>
/// <param name="Commits">The number of the commit, by tenant.</param>
internal sealed record Notice(IReadOnlyDictionary<string, long> Commits);

/// <summary>
/// One of the sequences of notices in a store. Any process can append to any lane, and there are several so that
/// writers seldom compete. Methods throw <see cref="ObjectStoreException"/> if the store fails. Thread-safe.
/// </summary>
internal sealed class NoticeLane(IObjectStore store, int index)
{
    /// <summary>The number of lanes. All processes must agree on it.</summary>
    public const int Count = 4;

    /// <summary>The age from which a writer must not use a position, whose successors can be deleted.</summary>
    public static readonly TimeSpan PositionAgeMax = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The same for a reader, which must then ask about every tenant. It is half of the time for which notices are
    /// kept, so a round that reaches a deleted one is itself too old to count.
    /// </summary>
    public static readonly TimeSpan TrailAgeMax = TimeSpan.FromMinutes(5);

    private const int ConcurrentReadsMax = 32;

    private static readonly TimeSpan Keep = TimeSpan.FromMinutes(10);

    // A request that its writer has given up can still reach the store.
    private static readonly TimeSpan CommitDelayMax = 2 * IndexWriter.Timeout;

    private readonly NumberedLog _log =
        new(store, OriginalKeys.GetNoticesPrefix(index), OriginalKeys.CollectedNotices(index));

    public static NoticeLane[] CreateAll(IObjectStore store) =>
        [.. Enumerable.Range(0, Count).Select(index => new NoticeLane(store, index))];

    /// <inheritdoc cref="NumberedLog.FindLatestAsync"/>
    public Task<long> FindLatestAsync(long known, CancellationToken cancellationToken) =>
        _log.FindLatestAsync(known, number => _log.ExistsAsync(number, cancellationToken), cancellationToken);

    /// <summary>Returns a position after which all notices are whose commits can still be stored.</summary>
    public async Task<long> FindStartAsync(CancellationToken cancellationToken)
    {
        var latest = await FindLatestAsync(0, cancellationToken);
        if (latest == 0) return 0;
        var settled = await _log.ReadTimeAsync(latest, cancellationToken) - CommitDelayMax;
        return latest - await CountSinceAsync(latest, settled, cancellationToken);
    }

    /// <summary>Returns false if another writer has stored a notice with the same number.</summary>
    public async Task<bool> TryAppendAsync(long number, Notice notice, CancellationToken cancellationToken) =>
        await store.WriteJsonAsync(
            _log.GetKey(number), notice, IndexJson.Default.Notice, PutMode.Create, cancellationToken)
        == PutOutcome.Stored;

    /// <summary>Returns all notices after a position, in their order.</summary>
    /// <param name="answered">Called when the store has answered a step.</param>
    public async Task<List<Notice>> ReadAsync(long position, Action answered, CancellationToken cancellationToken)
    {
        // A distant reader must catch up with a writer whose requests are faster.
        List<Notice> notices = [];
        for (var count = 1; ; count = Math.Min(2 * count, ConcurrentReadsMax))
        {
            var keys = Enumerable.Range(1, count).Select(step => _log.GetKey(position + notices.Count + step)).ToList();
            var found = await Task.WhenAll(
                keys.Select(key => store.ReadJsonAsync(key, IndexJson.Default.Notice, cancellationToken)));
            answered();
            notices.AddRange(found.TakeWhile(notice => notice is not null)!);
            if (found.Contains(null)) return notices;
        }
    }

    /// <summary>Deletes the notices that no reader needs.</summary>
    /// <param name="now">The time on the store's clock.</param>
    public async Task CollectAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        var latest = await FindLatestAsync(0, cancellationToken);
        var kept = latest - await CountSinceAsync(latest, now - Keep, cancellationToken);
        if (kept > 1 && await _log.ExistsAsync(kept, cancellationToken))
            await _log.TruncateAsync(kept, cancellationToken);
    }

    // The search goes backward, because the start of the sequence can be deleted meanwhile.
    private Task<long> CountSinceAsync(long latest, DateTimeOffset? time, CancellationToken cancellationToken) =>
        NumberedLog.FindLastAsync(0, async count =>
            count <= latest && await _log.ReadTimeAsync(latest - count + 1, cancellationToken) >= time);
}
