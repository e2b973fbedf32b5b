using Millrace.Core.Tickets;

namespace Millrace.Queue.Rabbit.Leases;

/// <summary>
/// Buffers prefetched deliveries until the worker has capacity to lease them. Lanes are selected by
/// <see cref="LaneScheduler"/>, and the cells of a lane are served round-robin. After each change, the dispatcher opens
/// the prefetch window of every queue as far as the worker has free slots.
/// </summary>
/// <param name="cells">The number of cells.</param>
/// <param name="keepsPlace">Whether one slot is reserved for interactive work.</param>
/// <param name="credit">The maximum number of leases that the worker can currently hold.</param>
internal sealed class LeaseDispatcher(int cells, bool keepsPlace, LeaseCredit credit, TimeProvider time)
{
    // Bounds of the grace period during which slow work is held back because an interactive ticket may be in transit
    // from the broker. The period is about twice the recent delivery latency. If no ticket arrives, the worker loses at
    // most this much time.
    private static readonly TimeSpan GraceMin = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan GraceMax = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private readonly LaneBuffer[][] _buffers =
        [.. Lanes.All.Select(_ => Enumerable.Range(0, cells).Select(_ => new LaneBuffer()).ToArray())];

    // A worker with more free slots than this is lightly loaded, and defers no acknowledgements.
    private readonly int _lightLoadSlots = credit.Tickets / 2;
    private readonly int[] _nextCell = new int[Lanes.All.Count];
    private readonly int[] _held = new int[Lanes.All.Count];
    private readonly HashSet<Task> _holding = [];
    private TaskCompletionSource _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private LaneScheduler _scheduler;
    private TimeSpan _grace = GraceMin;
    private long? _lastSettledAtLimit;
    private bool _isDeliveryExpected;

    /// <summary>
    /// Returns whether a lane's tickets are balanced between consumers by deferring acknowledgements and returning
    /// tickets. Both can cause duplicates after a crash, and a duplicate replay ticket would repeat its webhook.
    /// </summary>
    public static bool IsBalanced(Lane lane) => lane != Lane.Webhook;

    /// <summary>Adds a delivery to the buffer.</summary>
    public void Add(RabbitLease lease)
    {
        lock (_lock)
        {
            if (lease.Ticket.Lane == Lane.Interactive) UpdateGracePeriod();
            var buffer = GetBuffer(lease.Ticket.Cell, lease.Ticket.Lane);
            buffer.Waiting.AddLast(lease);
            if (!lease.Subscription.Lost.IsCompleted) buffer.Subscription = lease.Subscription;
            Wake();
        }
    }

    /// <summary>
    /// Takes the next lease. Returns null if the worker is at its lease limit or no ticket is eligible.
    /// </summary>
    public RabbitLease? TryTake()
    {
        lock (_lock)
        {
            var load = GetLoad();
            if (!load.CanLease(isSlow: false)) return null;
            Span<bool> waiting = stackalloc bool[Lanes.All.Count];
            for (var lane = 0; lane < waiting.Length; lane++) waiting[lane] = FindNonEmptyCell(lane) >= 0;
            if (!waiting[(int)Lane.Interactive] && GetRemainingGrace() > TimeSpan.Zero) return null;
            var (chosen, next) = _scheduler.Choose(waiting, load.SlowHeld, load.Credit);
            if (chosen is not { } taken) return null;
            _scheduler = next;
            return Take((int)taken);
        }
    }

    /// <summary>
    /// Returns a task that completes at the next state change. Call this method before <see cref="TryTake"/> so that no
    /// change is missed.
    /// </summary>
    public Task WaitForChangeAsync()
    {
        lock (_lock)
        {
            var expected = GetRemainingGrace();
            return expected > TimeSpan.Zero
                ? Task.WhenAny(_wake.Task, Task.Delay(expected, time, CancellationToken.None))
                : _wake.Task;
        }
    }

    /// <summary>Applies a new credit, and wakes the waiting caller so that it checks for leases again.</summary>
    public void OnCreditChanged()
    {
        lock (_lock)
        {
            OpenWindows();
            Wake();
        }
    }

    /// <summary>Sends the acknowledgements that are due. Call this periodically, because deferrals expire.</summary>
    public void UpdateWindows()
    {
        lock (_lock) OpenWindows();
    }

    /// <summary>Records that the worker completed or released a lease.</summary>
    /// <param name="opensWindow">
    /// Whether the lease is requeued on a subscription that is at its prefetch limit, in which case the broker may now
    /// send another delivery.
    /// </param>
    public void OnLeaseSettled(Lane lane, bool opensWindow)
    {
        lock (_lock)
        {
            _held[(int)lane]--;
            if (opensWindow) ExpectDelivery(lane);
            foreach (var buffers in _buffers) Array.ForEach(buffers, buffer => buffer.HasReturned = false);
            OpenWindows();
            Wake();
        }
    }

    /// <summary>Retains the task of a delayed release until the task completes.</summary>
    public void TrackDelayedRelease(Task release)
    {
        lock (_lock)
        {
            _holding.RemoveWhere(done => done.IsCompleted);
            _holding.Add(release);
        }
    }

    /// <summary>Removes and returns the matching buffered deliveries, in order.</summary>
    public IReadOnlyList<RabbitLease> Remove(Func<RabbitLease, bool> matches)
    {
        var removed = new List<RabbitLease>();
        lock (_lock)
        {
            foreach (var buffer in _buffers.SelectMany(buffers => buffers))
            {
                var matching = buffer.Waiting.Where(matches).ToList();
                foreach (var lease in matching) buffer.Waiting.Remove(lease);
                removed.AddRange(matching);
            }
        }
        return removed;
    }

    /// <summary>Returns whether any delivery of the subscription is waiting to be leased.</summary>
    public bool HasBuffered(LaneSubscription subscription)
    {
        lock (_lock)
        {
            return _buffers.SelectMany(buffers => buffers)
                .Any(buffer => buffer.Waiting.Any(lease => lease.Subscription == subscription));
        }
    }

    /// <summary>
    /// Returns whether the oldest buffered ticket of a queue has exceeded the timeout and still cannot be leased.
    /// </summary>
    public bool IsOverdue(int cell, Lane lane, TimeSpan timeout)
    {
        lock (_lock) return IsOverdue(GetBuffer(cell, lane), timeout);
    }

    /// <summary>
    /// Removes all buffered tickets of a queue if the oldest is overdue. Newer tickets are included so that they do not
    /// overtake the older ones.
    /// </summary>
    public IReadOnlyList<RabbitLease> RemoveOverdue(int cell, Lane lane, TimeSpan timeout)
    {
        lock (_lock)
        {
            var buffer = GetBuffer(cell, lane);
            if (!IsOverdue(buffer, timeout)) return [];
            List<RabbitLease> removed = [.. buffer.Waiting];
            buffer.Waiting.Clear();
            buffer.HasReturned = true;
            return removed;
        }
    }

    /// <summary>Puts tickets that could not be returned back at the front of their buffer.</summary>
    public void Restore(IReadOnlyList<RabbitLease> leases)
    {
        lock (_lock)
        {
            // The broker has already requeued the deliveries of a lost subscription.
            foreach (var lease in leases.Where(lease => !lease.Subscription.Lost.IsCompleted).Reverse())
                GetBuffer(lease.Ticket.Cell, lease.Ticket.Lane).Waiting.AddFirst(lease);
            OpenWindows();
            Wake();
        }
    }

    private bool IsOverdue(LaneBuffer buffer, TimeSpan timeout) =>
        buffer.Waiting.First?.Value is { } oldest && time.GetElapsedTime(oldest.ArrivedAt) >= timeout
        && !GetLoad().CanLease(IsSlow(oldest.Ticket.Lane));

    private LaneBuffer GetBuffer(int cell, Lane lane) => _buffers[(int)lane][cell];

    private bool IsSlow(Lane lane) => keepsPlace && lane.IsSlow();

    private WorkerLoad GetLoad()
    {
        var (slowHeld, fast, slow) = (0, 0, 0);
        for (var lane = 0; lane < _buffers.Length; lane++)
        {
            var buffered = _buffers[lane].Sum(buffer => buffer.Waiting.Count);
            if (IsSlow((Lane)lane)) (slowHeld, slow) = (slowHeld + _held[lane], slow + buffered);
            else fast += buffered;
        }
        return new WorkerLoad(credit.Tickets, _held.Sum(), slowHeld, fast, slow);
    }

    private void OpenWindows()
    {
        var load = GetLoad();
        var isLight = load.GetFreeSlots(isSlow: false) > _lightLoadSlots;
        for (var index = 0; index < _buffers.Length; index++)
        {
            var lane = (Lane)index;
            var free = isLight || !IsBalanced(lane) ? int.MaxValue : load.GetFreeSlots(IsSlow(lane));
            foreach (var buffer in _buffers[index])
            {
                if (buffer.Subscription?.OpenWindow(buffer.GetWindowSize(free)) == true) ExpectDelivery(lane);
            }
        }
    }

    private void ExpectDelivery(Lane lane)
    {
        if (lane == Lane.Interactive) (_lastSettledAtLimit, _isDeliveryExpected) = (time.GetTimestamp(), true);
    }

    private RabbitLease Take(int lane)
    {
        var cell = FindNonEmptyCell(lane);
        var waiting = _buffers[lane][cell].Waiting;
        var lease = waiting.First!.Value;
        waiting.RemoveFirst();
        _nextCell[lane] = cell + 1;
        _held[lane]++;
        OpenWindows();
        return lease;
    }

    // A gap longer than the maximum grace period means that the queue was empty, so it is not a latency sample.
    private void UpdateGracePeriod()
    {
        if (!_isDeliveryExpected) return;
        _isDeliveryExpected = false;
        var way = time.GetElapsedTime(_lastSettledAtLimit!.Value);
        if (way > GraceMax) return;
        var learnt = (_grace + (way * 2)) / 2;
        _grace = learnt < GraceMin ? GraceMin : learnt < GraceMax ? learnt : GraceMax;
    }

    // Returns the remaining time during which an interactive ticket may still be in transit.
    private TimeSpan GetRemainingGrace() =>
        _lastSettledAtLimit is { } last ? _grace - time.GetElapsedTime(last) : TimeSpan.Zero;

    private int FindNonEmptyCell(int lane)
    {
        for (var step = 0; step < cells; step++)
        {
            var cell = (_nextCell[lane] + step) % cells;
            if (_buffers[lane][cell].Waiting.Count > 0) return cell;
        }
        return -1;
    }

    private void Wake()
    {
        var waiting = _wake;
        _wake = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        waiting.TrySetResult();
    }
}
