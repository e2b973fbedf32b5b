using Microsoft.Extensions.Time.Testing;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>
/// A fake clock that can wait until the edge has no source fetch in flight. If the time changed during a background
/// fetch, the origin and the edge would record different times for the same response. The clock recognizes a fetch by
/// the timer for its timeout, so set <c>Pictures:Sources:Timeout</c> to <see cref="FetchTimeout"/>.
/// </summary>
internal sealed class FetchAwareClock() : FakeTimeProvider(CachingEdge.Start)
{
    public static readonly TimeSpan FetchTimeout = TimeSpan.FromSeconds(77);

    private readonly Lock _lock = new();
    private readonly HashSet<ITimer> _fetches = [];

    public long Seconds => (long)(GetUtcNow() - CachingEdge.Start).TotalSeconds;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (dueTime != FetchTimeout) return base.CreateTimer(callback, state, dueTime, period);
        lock (_lock)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            _fetches.Add(timer);
            return new FetchTimer(this, timer);
        }
    }

    /// <summary>Runs an action while no fetch is in flight and no fetch can start.</summary>
    public Task RunBetweenFetchesAsync(Action action) => Wait.UntilAsync(
        () =>
        {
            lock (_lock)
            {
                if (_fetches.Count > 0) return false;
                action();
                return true;
            }
        },
        "no source fetch is in flight");

    private sealed class FetchTimer(FetchAwareClock clock, ITimer timer) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => timer.Change(dueTime, period);

        public void Dispose()
        {
            timer.Dispose();
            lock (clock._lock) clock._fetches.Remove(timer);
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
