namespace Millrace.Queue.Sqlite;

/// <summary>
/// The waiting tickets of one lane. Requeued tickets are delivered first, followed by new tickets in FIFO order.
/// Delayed tickets are held separately until their delay ends. Not thread-safe.
/// </summary>
/// <param name="ticketsMax">Maximum number of waiting tickets.</param>
internal sealed class LaneBuffer(int ticketsMax)
{
    private readonly Queue<WaitingTicket> _fresh = new();
    private readonly PriorityQueue<WaitingTicket, long> _returned = new();
    private readonly Dictionary<long, WaitingTicket> _delayed = [];
    private int _reserved;

    /// <summary>The number of waiting tickets, including delayed tickets.</summary>
    public int Depth => _fresh.Count + _returned.Count + _delayed.Count;

    /// <summary>Whether a ticket is available for <see cref="Take"/>.</summary>
    public bool HasNext => _fresh.Count > 0 || _returned.Count > 0;

    /// <summary>The enqueue timestamp of the oldest waiting ticket, or null if the lane is empty.</summary>
    public long? OldestSince
    {
        get
        {
            long? oldest = _fresh.TryPeek(out var fresh) ? fresh.Since : null;
            if (_returned.TryPeek(out var returned, out _)) oldest = Math.Min(oldest ?? long.MaxValue, returned.Since);
            foreach (var delayed in _delayed.Values) oldest = Math.Min(oldest ?? long.MaxValue, delayed.Since);
            return oldest;
        }
    }

    /// <summary>Reserves capacity for one ticket. Returns false if the lane is full.</summary>
    public bool TryReserve()
    {
        if (Depth + _reserved >= ticketsMax) return false;
        _reserved++;
        return true;
    }

    /// <summary>Releases a reservation.</summary>
    public void Unreserve() => _reserved--;

    /// <summary>Appends a new ticket.</summary>
    public void Add(WaitingTicket ticket) => _fresh.Enqueue(ticket);

    /// <summary>Requeues a previously delivered ticket at its original position.</summary>
    public void Requeue(WaitingTicket ticket) => _returned.Enqueue(ticket, ticket.Order);

    /// <summary>Adds a ticket that cannot be delivered until <see cref="EndDelay"/> is called.</summary>
    public void AddDelayed(WaitingTicket ticket) => _delayed.Add(ticket.Order, ticket);

    /// <summary>Makes a delayed ticket available for delivery.</summary>
    public void EndDelay(long order)
    {
        if (_delayed.Remove(order, out var ticket)) Requeue(ticket);
    }

    /// <summary>Removes and returns the next ticket. <see cref="HasNext"/> must be true.</summary>
    public WaitingTicket Take() => _returned.TryDequeue(out var returned, out _) ? returned : _fresh.Dequeue();
}
