namespace Millrace.Queue.Rabbit.Leases;

/// <summary>The prefetched deliveries of one queue. <see cref="LeaseDispatcher"/> synchronizes access.</summary>
internal sealed class LaneBuffer
{
    /// <summary>The deliveries that have not been leased, oldest first.</summary>
    public LinkedList<RabbitLease> Waiting { get; } = [];

    /// <summary>The subscription that delivered most recently, or null before the first delivery.</summary>
    public LaneSubscription? Subscription { get; set; }

    /// <summary>Whether tickets were returned to the queue and the worker has not finished any lease since.</summary>
    public bool HasReturned { get; set; }

    /// <summary>
    /// Returns how many more tickets the broker may send. Even a busy worker keeps one ticket of each queue, so that
    /// every lane and cell can compete for the next free slot.
    /// </summary>
    public int GetWindowSize(int freeSlots) => Math.Max(freeSlots, Waiting.Count == 0 && !HasReturned ? 1 : 0);
}
