using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Originals.Notices;

/// <summary>
/// What a process has learned from reading all lanes without a gap. Methods throw <see cref="ObjectStoreException"/> if
/// the store fails. Thread-safe.
/// </summary>
internal sealed class NoticeTrail
{
    private readonly IObjectStore _store;
    private readonly NoticeLane[] _lanes;
    private readonly long[] _positions;
    private readonly long _since;
    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _announced = new(StringComparer.Ordinal);
    private long _checkedAt;

    private NoticeTrail(IObjectStore store, NoticeLane[] lanes, long[] positions, long since) =>
        (_store, _lanes, _positions, _since) = (store, lanes, positions, since);

    /// <summary>A timestamp before which every notice has been read.</summary>
    public long CheckedAt => Volatile.Read(ref _checkedAt);

    /// <summary>Returns null while a writer of the store stores no notices.</summary>
    /// <param name="now">The current timestamp.</param>
    public static async Task<NoticeTrail?> StartAsync(IObjectStore store, long now, Action answered)
    {
        if (await HasSilentWriterAsync(store)) return null;
        var lanes = NoticeLane.CreateAll(store);
        var positions = await Task.WhenAll(lanes.Select(lane => lane.FindStartAsync(CancellationToken.None)));
        var trail = new NoticeTrail(store, lanes, positions, now);
        return await trail.TryAdvanceAsync(now, answered) ? trail : null;
    }

    /// <summary>Returns whether a commit was still the latest at <see cref="CheckedAt"/>.</summary>
    /// <param name="readAt">A timestamp after which the store has shown that the commit is the latest.</param>
    public bool Confirms(string tenant, long number, long readAt)
    {
        lock (_lock) return readAt >= _since && _announced.GetValueOrDefault(tenant) <= number;
    }

    /// <summary>Reads the new notices. Returns false if the trail has become incomplete.</summary>
    /// <param name="now">The current timestamp.</param>
    /// <param name="answered">Called when the store has answered a step of a lane.</param>
    public async Task<bool> TryAdvanceAsync(long now, Action answered)
    {
        var hasSilentWriter = HasSilentWriterAsync(_store);
        var reads = Enumerable.Range(0, _lanes.Length).Select(lane => ReadAsync(lane, answered));
        await Task.WhenAll([hasSilentWriter, .. reads]);
        if (await hasSilentWriter) return false;
        lock (_lock) _checkedAt = Math.Max(_checkedAt, now);
        return true;
    }

    // A writer that stores no notices is recognized by its announcements, which precede its commits.
    private static Task<bool> HasSilentWriterAsync(IObjectStore store)
    {
        var (prefix, after) = OriginalKeys.GetChangeRanges()[^1];
        return store.ListAsync(prefix, after, CancellationToken.None).AnyAsync().AsTask();
    }

    private async Task ReadAsync(int lane, Action answered)
    {
        var position = Volatile.Read(ref _positions[lane]);
        var notices = await _lanes[lane].ReadAsync(position, answered, CancellationToken.None);
        lock (_lock)
        {
            foreach (var (tenant, number) in notices.SelectMany(notice => notice.Commits))
                _announced[tenant] = Math.Max(number, _announced.GetValueOrDefault(tenant));
            _positions[lane] = Math.Max(_positions[lane], position + notices.Count);
        }
    }
}
