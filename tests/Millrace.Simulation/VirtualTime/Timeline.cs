namespace Millrace.Simulation.VirtualTime;

/// <summary>
/// A single-threaded event loop that runs on virtual time. The same seed always produces the same events and the same
/// <see cref="EventHash"/>.
/// </summary>
/// <param name="seed">The seed for all random choices.</param>
internal sealed class Timeline(int seed)
{
    private const ulong FnvPrime = 1099511628211;

    // Posted continuations get a small random delay, so that they run in random order, as on a multi-core machine.
    private const int PostTicksMax = 200;

    private const int CanceledKeptMin = 1000;

    private readonly int _thread = Environment.CurrentManagedThreadId;
    private PriorityQueue<SimEvent, (long At, long Turn)> _events = new();
    private long _turn;
    private int _canceled;
    private volatile bool _hasCrossThreadCall;

    /// <summary>The source of all random choices.</summary>
    public Random Chance { get; } = new(seed);

    /// <summary>Virtual time since the start.</summary>
    public TimeSpan Now { get; private set; }

    /// <summary>The number of events that have run.</summary>
    public long Events { get; private set; }

    /// <summary>A hash of all events that have run.</summary>
    public ulong EventHash { get; private set; } = 14695981039346656037;

    /// <summary>
    /// Whether another thread tried to schedule an event. If so, code has escaped its synchronization context and the
    /// seed is not reproducible.
    /// </summary>
    public bool HasCrossThreadCall => _hasCrossThreadCall;

    /// <summary>The trace, or null if tracing is off.</summary>
    public SimTrace? Trace { get; init; }

    /// <summary>Schedules an action after a delay.</summary>
    /// <param name="process">
    /// The process that runs the action, or null for none. Actions of a killed process are skipped.
    /// </param>
    public SimEvent After(TimeSpan delay, SimProcess? process, Action act)
    {
        var scheduled = new SimEvent(process) { Act = act };
        if (Environment.CurrentManagedThreadId != _thread) _hasCrossThreadCall = true;
        else _events.Enqueue(scheduled, (Now.Ticks + Math.Max(0, delay.Ticks), _turn++));
        return scheduled;
    }

    /// <summary>Cancels an event that has not run. Canceled events are removed once they are the majority.</summary>
    public void Cancel(SimEvent? scheduled)
    {
        if (scheduled?.Act is null) return;
        scheduled.Act = null;
        if (++_canceled < Math.Max(CanceledKeptMin, _events.Count / 2)) return;
        _events = new(_events.UnorderedItems.Where(item => item.Element.Act is not null));
        _canceled = 0;
    }

    /// <summary>Schedules an action to run as soon as possible.</summary>
    public void Post(SimProcess process, Action act) =>
        After(TimeSpan.FromTicks(Chance.Next(PostTicksMax)), process, act);

    /// <summary>Runs the next event.</summary>
    /// <param name="until">The latest time at which an event may run.</param>
    /// <returns>False if no event is due by that time. The clock then advances to that time.</returns>
    public bool Step(TimeSpan until)
    {
        if (!_events.TryPeek(out _, out var due) || due.At > until.Ticks)
        {
            Now = until > Now ? until : Now;
            return false;
        }
        var happens = _events.Dequeue();
        Now = TimeSpan.FromTicks(due.At);
        if (happens.Act is null) _canceled--;
        else if (happens.Process is { IsPaused: true } paused)
            _events.Enqueue(happens, (paused.ResumesAt.Ticks, _turn++));
        else if (happens.Process is not { IsAlive: false }) Run(happens, due.Turn);
        return true;
    }

    /// <summary>Returns true with the given probability.</summary>
    public bool Hits(double share) => share > 0 && Chance.NextDouble() < share;

    /// <summary>Returns a random duration in the given range.</summary>
    public TimeSpan Between(double fromMs, double toMs) =>
        TimeSpan.FromTicks((long)((fromMs + (Chance.NextDouble() * (toMs - fromMs))) * TimeSpan.TicksPerMillisecond));

    private void Run(SimEvent happens, long turn)
    {
        Events++;
        EventHash = (((EventHash ^ (ulong)Now.Ticks) * FnvPrime) ^ (ulong)turn) * FnvPrime;
        SynchronizationContext.SetSynchronizationContext(happens.Process?.Context);
        var act = happens.Act!;
        happens.Act = null;
        act();
    }
}

/// <summary>An action on a <see cref="Timeline"/>.</summary>
internal sealed class SimEvent(SimProcess? process)
{
    public SimProcess? Process => process;

    /// <summary>The action, or null after it has run or was canceled.</summary>
    public Action? Act { get; set; }
}
