using Millrace.Core.Objects;

namespace Millrace.Originals.Notices;

/// <summary>
/// Tells a busy process that a tenant has no new commit, at a cost that does not depend on the number of tenants. Its
/// callers make it read the notices, ahead of the time at which it needs them. Thread-safe.
/// </summary>
internal sealed class NoticeFollower(IObjectStore store, TimeProvider time)
{
    /// <summary>The number of tenants per interval below which it is cheaper to ask the store about each.</summary>
    public const int DemandMin = 8;

    private readonly Lock _lock = new();
    private NoticeTrail? _trail;
    private (Task Settled, long StartedAt)? _round;
    private bool _isStarting;
    private bool _isSlow;
    private (long Start, int Count) _window;

    // The timestamp since which there has been enough demand and no failure, or null.
    private long? _steadySince;

    /// <summary>Completes when the latest round of reads has ended, or counts as slow.</summary>
    public Task Round
    {
        get
        {
            lock (_lock) return _round?.Settled ?? Task.CompletedTask;
        }
    }

    /// <summary>
    /// Returns a timestamp within <paramref name="ageMax"/> at which a commit counts as the latest, or null if the
    /// caller must ask the store. While the store is slow, a commit without a known successor counts as the latest.
    /// </summary>
    /// <param name="readAt">A timestamp after which the store has shown that the commit is the latest.</param>
    public async ValueTask<long?> ConfirmAsync(
        string tenant, long number, long readAt, TimeSpan ageMax, CancellationToken cancellationToken)
    {
        var asked = time.GetTimestamp();
        if (Demand(ageMax) is not { } trail || !trail.Confirms(tenant, number, readAt)) return null;
        if (time.GetElapsedTime(trail.CheckedAt, asked) >= ageMax && FindRoundToAwait(trail) is { } round)
            await round.WaitAsync(cancellationToken);
        lock (_lock)
        {
            // The time is read first, because notices can arrive meanwhile.
            var checkedAt = trail.CheckedAt;
            if (trail != _trail || !trail.Confirms(tenant, number, readAt)) return null;
            if (time.GetElapsedTime(checkedAt, asked) < ageMax) return checkedAt;
            return _isSlow && checkedAt >= _steadySince ? asked : null;
        }
    }

    /// <summary>Counts a tenant that needs a check, and keeps the trail current. Returns the trail, or null.</summary>
    public NoticeTrail? Demand(TimeSpan ageMax)
    {
        // If two writers can both create a notice, one of them is lost.
        if (!store.HasAtomicCreates || ageMax == TimeSpan.Zero) return null;
        lock (_lock)
        {
            var now = time.GetTimestamp();
            Count(now, ageMax);
            if (_trail is not null && time.GetElapsedTime(_trail.CheckedAt) > NoticeLane.PositionAgeMax) _trail = null;
            if (_steadySince is not null && IsRoundDue(ageMax)) StartRound(now);
            return _trail;
        }
    }

    private void Count(long now, TimeSpan ageMax)
    {
        var intervals = time.GetElapsedTime(_window.Start, now) / ageMax;
        if (intervals >= 1)
        {
            if (intervals >= 2 || _window.Count < DemandMin) _steadySince = null;
            _window = (now, 0);
        }
        if (++_window.Count >= DemandMin) _steadySince ??= now;
    }

    // A round that hangs is not awaited, because a later request can succeed.
    private bool IsRoundDue(TimeSpan ageMax)
    {
        if (_round is not var (settled, startedAt)) return true;
        return !_isStarting && settled.IsCompleted && time.GetElapsedTime(startedAt) >= ageMax / 2;
    }

    // After a pause, a round can have much to read, and would be mistaken for a slow store.
    private Task? FindRoundToAwait(NoticeTrail trail)
    {
        lock (_lock) return !_isSlow && trail.CheckedAt >= _steadySince ? Round : null;
    }

    private void StartRound(long now)
    {
        var trail = _trail;
        _isStarting = trail is null;

        // The round must not inherit the trace of a request.
        using (ExecutionContext.SuppressFlow()) _round = (Task.Run(() => SettleAsync(ReadAsync(trail, now))), now);
    }

    private async Task SettleAsync(Task reading)
    {
        await reading.WaitAsync(LatestCommits.RefreshWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock) _isSlow = !reading.IsCompleted;
    }

    private async Task ReadAsync(NoticeTrail? trail, long now)
    {
        try
        {
            if (trail is null)
            {
                var started = await NoticeTrail.StartAsync(store, now);
                lock (_lock) _trail = started;
            }
            else if (!await trail.TryAdvanceAsync(now))
            {
                lock (_lock) _trail = null;
            }
        }
        catch (IOException)
        {
            // The store's metrics report the failure. Callers ask the store themselves until a round succeeds.
            lock (_lock) _steadySince = null;
        }
        finally
        {
            lock (_lock) _isStarting &= trail is not null;
        }
    }
}
