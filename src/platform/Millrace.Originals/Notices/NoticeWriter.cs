using Millrace.Core.Objects;

namespace Millrace.Originals.Notices;

/// <summary>Stores the notices of one process. Concurrent commits share one. Thread-safe.</summary>
internal sealed class NoticeWriter(IObjectStore store, TimeProvider time)
{
    private const int AttemptsMax = 100;

    // One hanging request must not delay the commits of all tenants.
    private static readonly TimeSpan TurnWaitMax = TimeSpan.FromSeconds(1);

    private readonly NoticeLane[] _lanes = NoticeLane.CreateAll(store);
    private readonly Position?[] _positions = new Position?[NoticeLane.Count];
    private readonly Lock _lock = new();
    private Dictionary<string, long>? _waiting;
    private Task _last = Task.CompletedTask;
    private volatile int _lane;

    /// <summary>Returns when every reader can learn that a commit may be stored.</summary>
    /// <exception cref="ObjectStoreException">The store failed.</exception>
    /// <exception cref="OperationCanceledException">The store took longer than a commit may take.</exception>
    public Task AnnounceAsync(string tenant, long number)
    {
        lock (_lock)
        {
            if (_waiting is null)
            {
                var (commits, previous) = (_waiting = new(StringComparer.Ordinal), _last);
                _last = Task.Run(() => WriteAfterAsync(previous, commits));
            }
            _waiting[tenant] = Math.Max(number, _waiting.GetValueOrDefault(tenant));
            return _last;
        }
    }

    private async Task WriteAfterAsync(Task previous, Dictionary<string, long> commits)
    {
        await previous.WaitAsync(TurnWaitMax, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock) _waiting = null;
        using var timeout = new CancellationTokenSource(IndexWriter.Timeout, time);
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var lane = _lane;
            if (await TryAppendAsync(lane, new(commits), timeout.Token)) return;

            // A few writers soon have a lane each.
            _lane = (lane + 1) % NoticeLane.Count;
        }
        throw new ObjectStoreException(ObjectStoreFault.Unavailable, "Too many servers are updating originals.");
    }

    private async Task<bool> TryAppendAsync(int lane, Notice notice, CancellationToken cancellationToken)
    {
        var (known, started) = (_positions[lane], time.GetTimestamp());
        var isRecent = known?.At is { } at && time.GetElapsedTime(at) < NoticeLane.PositionAgeMax;
        var latest = isRecent
            ? known!.Number
            : await _lanes[lane].FindLatestAsync(known?.Number ?? 0, cancellationToken);
        var isStored = await _lanes[lane].TryAppendAsync(latest + 1, notice, cancellationToken);
        _positions[lane] = new(latest + 1, isStored ? started : null);
        return isStored;
    }

    /// <param name="At">A timestamp at which the notice had no successor, or null.</param>
    private sealed record Position(long Number, long? At);
}
