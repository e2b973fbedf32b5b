using Millrace.Core.Tickets;

namespace Millrace.Queue.Rabbit.Leases;

/// <summary>
/// Buffers prefetched deliveries until the worker has capacity to lease them. Lanes are selected by
/// <see cref="LaneScheduler"/>, and the cells of a lane are served round-robin.
/// </summary>
/// <param name="cells">The number of cells.</param>
/// <param name="keepsPlace">Whether one slot is reserved for interactive work.</param>
internal sealed class LeaseDispatcher(int cells, bool keepsPlace, TimeProvider time)
{
    // Bounds of the grace period during which slow work is held back because an interactive ticket may be in transit
    // from the broker. The period is about twice the recent delivery latency. If no ticket arrives, the worker loses at
    // most this much time.
    private static readonly TimeSpan GraceMin = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan GraceMax = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private readonly LinkedList<RabbitLease>[,] _waiting = CreateBuffers(cells);
    private readonly int[] _nextCell = new int[Lanes.All.Count];
    private readonly int[] _held = new int[Lanes.All.Count];
    private readonly HashSet<Task> _holding = [];
    private TaskCompletionSource _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private LaneScheduler _scheduler;
    private TimeSpan _grace = GraceMin;
    private long? _lastSettledAtLimit;
    private bool _isDeliveryExpected;

    /// <summary>Adds a delivery to the buffer.</summary>
    public void Add(int cell, RabbitLease lease)
    {
        lock (_lock)
        {
            if (lease.Ticket.Lane == Lane.Interactive) UpdateGracePeriod();
            _waiting[(int)lease.Ticket.Lane, cell].AddLast(lease);
            Wake();
        }
    }

    /// <summary>
    /// Takes the next lease. Returns null if the worker is at its lease limit or no ticket is eligible.
    /// </summary>
    /// <param name="places">The maximum number of leases that the worker can currently hold.</param>
    public RabbitLease? TryTake(int places)
    {
        lock (_lock)
        {
            var slow = keepsPlace ? _held[(int)Lane.Heavy] + _held[(int)Lane.Bulk] : 0;
            if (!LaneScheduler.HasCapacity(_held.Sum(), slow, places)) return null;
            Span<bool> waiting = stackalloc bool[Lanes.All.Count];
            for (var lane = 0; lane < waiting.Length; lane++) waiting[lane] = FindNonEmptyCell(lane) >= 0;
            if (!waiting[(int)Lane.Interactive] && GetRemainingGrace() > TimeSpan.Zero) return null;
            var (chosen, next) = _scheduler.Choose(waiting, slow, places);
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

    /// <summary>Wakes the waiting caller so that it checks for leases again.</summary>
    public void NotifyChanged()
    {
        lock (_lock) Wake();
    }

    /// <summary>Records that the worker completed or released a lease.</summary>
    /// <param name="wasFull">
    /// Whether the subscription was at its prefetch limit, in which case the broker may now send another delivery.
    /// </param>
    public void OnLeaseSettled(Lane lane, bool wasFull)
    {
        lock (_lock)
        {
            _held[(int)lane]--;
            if (lane == Lane.Interactive && wasFull)
                (_lastSettledAtLimit, _isDeliveryExpected) = (time.GetTimestamp(), true);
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

    /// <summary>Removes and returns the buffered deliveries of a subscription, in order.</summary>
    public IReadOnlyList<RabbitLease> Remove(LaneSubscription subscription)
    {
        var removed = new List<RabbitLease>();
        lock (_lock)
        {
            foreach (var shelf in _waiting)
            {
                var mine = shelf.Where(lease => lease.Subscription == subscription).ToList();
                foreach (var lease in mine) shelf.Remove(lease);
                removed.AddRange(mine);
            }
        }
        return removed;
    }

    private RabbitLease Take(int lane)
    {
        var cell = FindNonEmptyCell(lane);
        var shelf = _waiting[lane, cell];
        var lease = shelf.First!.Value;
        shelf.RemoveFirst();
        _nextCell[lane] = cell + 1;
        _held[lane]++;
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
            if (_waiting[lane, cell].Count > 0) return cell;
        }
        return -1;
    }

    private void Wake()
    {
        var waiting = _wake;
        _wake = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        waiting.TrySetResult();
    }

    private static LinkedList<RabbitLease>[,] CreateBuffers(int cells)
    {
        var shelves = new LinkedList<RabbitLease>[Lanes.All.Count, cells];
        for (var lane = 0; lane < Lanes.All.Count; lane++)
        {
            for (var cell = 0; cell < cells; cell++) shelves[lane, cell] = [];
        }
        return shelves;
    }
}
