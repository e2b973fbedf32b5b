using Millrace.Core.Tickets;

namespace Millrace.Queue.Sqlite;

/// <summary>Tracks how many leases one consumer holds and may hold. Guarded by the dispatcher's lock.</summary>
/// <param name="subscribed">The lanes to lease from.</param>
/// <param name="credit">The limit on concurrent leases.</param>
internal sealed class LeaseSubscriber(IReadOnlyList<Lane> subscribed, LeaseCredit credit)
{
    // A slot is reserved only if the subscriber leases interactive work.
    private readonly bool _reservesSlot = subscribed.Contains(Lane.Interactive);
    private LaneScheduler _scheduler;
    private int _held;
    private int _slowHeld;

    /// <summary>The pending request for a ticket. It completes with null on cancellation or shutdown.</summary>
    public TaskCompletionSource<WaitingTicket?>? PendingRequest { get; set; }

    /// <summary>Takes the next ticket. Returns null if the lease limit is reached or no ticket is eligible.</summary>
    public WaitingTicket? TryTake(LaneBuffer[] lanes)
    {
        var places = credit.Tickets;
        var slow = _reservesSlot ? _slowHeld : 0;
        if (!LaneScheduler.HasCapacity(_held, slow, places)) return null;
        Span<bool> waiting = stackalloc bool[Lanes.All.Count];
        foreach (var lane in subscribed) waiting[(int)lane] = lanes[(int)lane].HasNext;
        (var chosen, _scheduler) = _scheduler.Choose(waiting, slow, places);
        if (chosen is not { } taken) return null;
        _held++;
        if (taken.IsSlow()) _slowHeld++;
        return lanes[(int)taken].Take();
    }

    /// <summary>Records that a lease has ended.</summary>
    public void Free(Lane lane)
    {
        _held--;
        if (lane.IsSlow()) _slowHeld--;
    }
}
