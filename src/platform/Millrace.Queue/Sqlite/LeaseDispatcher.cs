using Millrace.Core.Tickets;

namespace Millrace.Queue.Sqlite;

/// <summary>
/// Matches waiting tickets with waiting subscribers. Matching runs once after each change, without polling. Tickets are
/// assigned under a single lock, which defines the delivery order. Thread-safe.
/// </summary>
internal sealed class LeaseDispatcher(SqliteQueueOptions options, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly LaneBuffer[] _lanes =
        [.. Lanes.All.Select(lane => lane.IsDurable() ? options.DiskTicketsMax : options.MemoryTicketsMax)
            .Select(ticketsMax => new LaneBuffer(ticketsMax))];

    private readonly LinkedList<LeaseSubscriber> _waitingSubscribers = [];
    private readonly Dictionary<(Lane, long), ITimer> _timers = [];
    private long _order;
    private bool _isClosed;

    /// <summary>Adds an in-memory ticket. Returns false if its lane is full.</summary>
    public bool TryAdd(Ticket ticket)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isClosed, typeof(SqliteTicketQueue));
            if (!_lanes[(int)ticket.Lane].TryReserve()) return false;
            AddReserved(new(_order++, time.GetTimestamp(), 0, ticket.Lane, ticket));
        }
        return true;
    }

    /// <summary>
    /// Reserves capacity for a ticket that is about to be written to disk. Returns false if the lane is full.
    /// </summary>
    public bool TryReserve(Lane lane)
    {
        lock (_lock) return _lanes[(int)lane].TryReserve();
    }

    /// <summary>Releases a reservation after a failed write.</summary>
    public void Unreserve(Lane lane)
    {
        lock (_lock) _lanes[(int)lane].Unreserve();
    }

    /// <summary>Converts a reservation into a waiting ticket after the ticket has been written to disk.</summary>
    public void AddStored(Lane lane, long order)
    {
        lock (_lock) AddReserved(new(order, time.GetTimestamp(), 0, lane, null));
    }

    /// <summary>
    /// Adds the tickets found on disk at startup, in order. The lane limits do not apply to these tickets.
    /// </summary>
    public void Load(IEnumerable<StoredTicket> stored)
    {
        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        var now = time.GetTimestamp();
        lock (_lock)
        {
            foreach (var ticket in stored)
            {
                var age = Math.Max(0, nowMs - ticket.EnqueuedMs) * time.TimestampFrequency / 1000;
                var waiting = new WaitingTicket(ticket.Order, now - age, ticket.Deliveries, ticket.Lane, null);
                _lanes[(int)ticket.Lane].Add(waiting);
            }
            MatchAll();
        }
    }

    /// <summary>Waits for the next ticket for a subscriber and counts it toward the subscriber's lease limit.</summary>
    /// <returns>The ticket, or null if the wait is cancelled or the queue is closed.</returns>
    public ValueTask<WaitingTicket?> TakeAsync(LeaseSubscriber subscriber, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_isClosed || cancellationToken.IsCancellationRequested) return default;
            if (subscriber.TryTake(_lanes) is { } ticket) return new(ticket);
            subscriber.PendingRequest = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _waitingSubscribers.AddLast(subscriber);
            return new(WaitAsync(subscriber, subscriber.PendingRequest.Task, cancellationToken));
        }
    }

    /// <summary>Decrements the subscriber's lease count after a ticket has been removed from the queue.</summary>
    public void Free(LeaseSubscriber subscriber, Lane lane)
    {
        lock (_lock)
        {
            subscriber.Free(lane);
            MatchAll();
        }
    }

    /// <summary>Requeues a leased ticket, optionally after a delay.</summary>
    public void Requeue(LeaseSubscriber subscriber, WaitingTicket ticket, TimeSpan delay)
    {
        lock (_lock)
        {
            subscriber.Free(ticket.Lane);
            if (delay > TimeSpan.Zero && !_isClosed) StartDelay(ticket, delay);
            else _lanes[(int)ticket.Lane].Requeue(ticket);
            MatchAll();
        }
    }

    /// <summary>Assigns tickets to waiting subscribers after a subscriber's lease limit has changed.</summary>
    public void Match()
    {
        lock (_lock) MatchAll();
    }

    /// <summary>Returns the backlog of each lane.</summary>
    public IReadOnlyList<LaneHealth> GetLaneHealth()
    {
        var now = time.GetTimestamp();
        lock (_lock)
        {
            return [.. Lanes.All.Select(lane => (Lane: lane, Buffer: _lanes[(int)lane])).Select(held => new LaneHealth(
                held.Lane, held.Buffer.Depth,
                held.Buffer.OldestSince is { } since ? time.GetElapsedTime(since, now) : TimeSpan.Zero)
            {
                IsDrained = held.Buffer.Depth == 0,
            })];
        }
    }

    /// <summary>Ends all lease streams and invalidates their leases.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            foreach (var subscriber in _waitingSubscribers) subscriber.PendingRequest!.TrySetResult(null);
            _waitingSubscribers.Clear();
            foreach (var timer in _timers.Values) timer.Dispose();
            _timers.Clear();
        }
    }

    /// <summary>Whether the dispatcher is closed, in which case all leases are invalid.</summary>
    public bool IsClosed
    {
        get
        {
            lock (_lock) return _isClosed;
        }
    }

    private async Task<WaitingTicket?> WaitAsync(
        LeaseSubscriber subscriber, Task<WaitingTicket?> given, CancellationToken cancellationToken)
    {
        await using var withdrawing = cancellationToken.Register(() => Withdraw(subscriber));
        return await given;
    }

    private void Withdraw(LeaseSubscriber subscriber)
    {
        lock (_lock)
        {
            if (_waitingSubscribers.Remove(subscriber)) subscriber.PendingRequest!.TrySetResult(null);
        }
    }

    private void AddReserved(WaitingTicket ticket)
    {
        var lane = _lanes[(int)ticket.Lane];
        lane.Unreserve();
        lane.Add(ticket);
        MatchAll();
    }

    private void StartDelay(WaitingTicket ticket, TimeSpan delay)
    {
        _lanes[(int)ticket.Lane].AddDelayed(ticket);
        var key = (ticket.Lane, ticket.Order);
        _timers[key] = time.CreateTimer(_ => EndDelay(key), null, delay, Timeout.InfiniteTimeSpan);
    }

    private void EndDelay((Lane Lane, long Order) key)
    {
        lock (_lock)
        {
            if (!_timers.Remove(key, out var timer)) return;
            timer.Dispose();
            _lanes[(int)key.Lane].EndDelay(key.Order);
            MatchAll();
        }
    }

    // Subscribers are served in FIFO order.
    private void MatchAll()
    {
        if (_isClosed) return;
        for (var node = _waitingSubscribers.First; node is not null && Array.Exists(_lanes, lane => lane.HasNext);)
        {
            var (subscriber, next) = (node.Value, node.Next);
            if (subscriber.TryTake(_lanes) is { } ticket)
            {
                _waitingSubscribers.Remove(node);
                subscriber.PendingRequest!.TrySetResult(ticket);
            }
            node = next;
        }
    }
}
