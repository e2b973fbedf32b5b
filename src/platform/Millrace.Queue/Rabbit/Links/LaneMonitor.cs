namespace Millrace.Queue.Rabbit.Links;

/// <summary>
/// Tracks the state of one queue from its depth and its publisher confirms. A confirm timeout marks the queue as
/// unhealthy until the next confirm arrives or 5 seconds pass, after which new tickets test the queue again.
/// </summary>
/// <param name="lengthMax">The queue length limit.</param>
internal sealed class LaneMonitor(long lengthMax, TimeProvider time)
{
    private static readonly TimeSpan RecentWindow = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LeaderWindow = TimeSpan.FromSeconds(0.5);

    // While tickets arrive and leave, a few polls in a row can miss every decrease of the depth.
    private static readonly TimeSpan StallMin = TimeSpan.FromSeconds(15);

    private long _late;
    private long _confirmed;
    private long _depth;
    private long _seen;
    private long _waitsSince;
    private long _waitTicks;
    private long _movedAt;
    private long _consumers;
    private long _earlierConsumers;

    /// <summary>The number of ready messages at the last poll.</summary>
    public long Depth
    {
        get => Interlocked.Read(ref _depth);
        set
        {
            var now = time.GetTimestamp();
            var before = Interlocked.Read(ref _depth);
            if (before == 0 || value < before) Interlocked.Exchange(ref _movedAt, now);
            if (value == 0) Interlocked.Exchange(ref _waitTicks, 0);
            Interlocked.Exchange(ref _depth, value);
            if (value > 0) Interlocked.CompareExchange(ref _waitsSince, now, 0);
            else Interlocked.Exchange(ref _waitsSince, 0);
            Interlocked.Exchange(ref _seen, now);
        }
    }

    /// <summary>The number of consumers at the last poll.</summary>
    public long Consumers
    {
        get => Interlocked.Read(ref _consumers);
        set => Interlocked.Exchange(ref _earlierConsumers, Interlocked.Exchange(ref _consumers, value));
    }

    /// <summary>The most consumers in the last two polls, because one poll can miss a resubscription.</summary>
    public long RecentConsumers => Math.Max(Consumers, Interlocked.Read(ref _earlierConsumers));

    /// <summary>
    /// Whether a poll has just shown that the queue has a leader. Without one, a poll hangs or finds no consumers.
    /// </summary>
    public bool HasLeader => Consumers > 0 && time.GetElapsedTime(Interlocked.Read(ref _seen)) < LeaderWindow;

    /// <summary>Whether a recent poll found consumers, which shows a leader, and no ready messages.</summary>
    public bool IsDrained =>
        Depth == 0 && Consumers > 0 && time.GetElapsedTime(Interlocked.Read(ref _seen)) < RecentWindow;

    /// <summary>
    /// How long the queue has continuously had ready messages, as of the last poll. Zero if the queue is empty or no
    /// recent poll succeeded, which happens when the queue has no leader.
    /// </summary>
    public TimeSpan BacklogDuration
    {
        get
        {
            var (since, seen) = (Interlocked.Read(ref _waitsSince), Interlocked.Read(ref _seen));
            return since != 0 && seen >= since && time.GetElapsedTime(seen) < RecentWindow
                ? time.GetElapsedTime(since, seen)
                : TimeSpan.Zero;
        }
    }

    /// <summary>
    /// Estimates the age of the oldest ready message, which AMQP does not report: the wait time of the ticket that this
    /// process leased last, or the time since a ticket was last seen to leave. Zero if the queue is empty.
    /// </summary>
    public TimeSpan OldestAge
    {
        get
        {
            if (Depth == 0) return TimeSpan.Zero;
            var lastWait = TimeSpan.FromTicks(Interlocked.Read(ref _waitTicks));
            var stall = time.GetElapsedTime(Interlocked.Read(ref _movedAt));
            var isStalled = RecentConsumers == 0 || stall >= StallMin;
            return isStalled && stall > lastWait ? stall : lastWait;
        }
    }

    /// <summary>
    /// Whether a negative confirm should be interpreted as "queue full". A node also sends one on its first publish to
    /// a queue that has no leader. A full queue keeps rejecting messages until 20% of its capacity is free.
    /// </summary>
    public bool IsFull => Depth >= lengthMax - (lengthMax / 4);

    /// <summary>Whether a publisher confirm timed out recently and no confirm has arrived since.</summary>
    public bool IsConfirmOverdue
    {
        get
        {
            var late = Interlocked.Read(ref _late);
            return late != 0 && late > Interlocked.Read(ref _confirmed) && time.GetElapsedTime(late) < RecentWindow;
        }
    }

    /// <summary>Whether the queue had messages at the last poll, or this process has recently published one.</summary>
    public bool IsActive => Depth > 0 || IsConfirmOverdue
        || (Interlocked.Read(ref _confirmed) is not 0 and var at && time.GetElapsedTime(at) < RecentWindow);

    /// <summary>Records that this process leased a ticket that had waited for the given time.</summary>
    public void RecordLease(TimeSpan waited)
    {
        Interlocked.Exchange(ref _waitTicks, Math.Max(0, waited.Ticks));
        Interlocked.Exchange(ref _movedAt, time.GetTimestamp());
    }

    /// <summary>Records that a publisher confirm timed out.</summary>
    public void RecordConfirmTimeout() => Interlocked.Exchange(ref _late, time.GetTimestamp());

    /// <summary>Records that a publisher confirm arrived.</summary>
    public void RecordConfirm() => Interlocked.Exchange(ref _confirmed, time.GetTimestamp());
}
