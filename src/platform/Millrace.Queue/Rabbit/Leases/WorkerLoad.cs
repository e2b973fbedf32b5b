using Millrace.Core.Tickets;

namespace Millrace.Queue.Rabbit.Leases;

/// <summary>A snapshot of a worker's tickets, from which the size of each prefetch window is derived.</summary>
/// <param name="Credit">The current lease limit.</param>
/// <param name="Held">The number of leases.</param>
/// <param name="SlowHeld">The number of leases that cannot use the slot reserved for interactive work.</param>
/// <param name="FastBuffered">The number of buffered tickets that can use any slot.</param>
/// <param name="SlowBuffered">The number of buffered tickets that cannot use the reserved slot.</param>
internal readonly record struct WorkerLoad(int Credit, int Held, int SlowHeld, int FastBuffered, int SlowBuffered)
{
    /// <summary>Returns whether a ticket could be leased now.</summary>
    public bool CanLease(bool isSlow) =>
        LaneScheduler.HasCapacity(Held, SlowHeld, Credit) && (!isSlow || SlowSlots > 0);

    /// <summary>Returns how many tickets the worker could lease now in addition to the buffered ones.</summary>
    public int GetFreeSlots(bool isSlow)
    {
        var free = Credit - Held + Math.Max(0, -SlowSlots) - FastBuffered - Math.Clamp(SlowSlots, 0, SlowBuffered);
        return Math.Max(0, isSlow ? Math.Min(free, SlowSlots - SlowBuffered) : free);
    }

    // Negative if the credit was lowered below the number of slow leases.
    private int SlowSlots => LaneScheduler.GetSlowSlotLimit(Credit) - SlowHeld;
}
