namespace Millrace.Edge.Dispatch.State;

/// <summary>How far a conversion has come at its edge. It can skip a phase, but never returns to one.</summary>
internal enum DispatchPhase
{
    /// <summary>The client is waiting.</summary>
    Open,

    /// <summary>The client has received an error or disconnected. A worker may still deliver an outcome.</summary>
    Ended,

    /// <summary>A worker has delivered an outcome. The other worker of a hedge may still hold its claim.</summary>
    Delivered,

    /// <summary>The edge no longer waits for the workers that hold claims.</summary>
    Forgotten,
}

/// <summary>What the edge knows about a conversion's latest ticket. Each new ticket starts again.</summary>
internal enum TicketPhase
{
    /// <summary>The queue has not confirmed the ticket yet.</summary>
    Sending,

    Stored,

    /// <summary>
    /// A worker has dropped a ticket as a duplicate. That ticket may have been the last one: the queue redelivers the
    /// ticket of a worker that loses its connection, and that worker can then no longer requeue it.
    /// </summary>
    Dropped,
}

/// <summary>The use of the one duplicate ticket that a conversion may send.</summary>
internal enum HedgePhase
{
    Unused,

    /// <summary>The duplicate competes with a slow worker, and so grants a second claim.</summary>
    Hedged,

    /// <summary>The duplicate only replaces a delayed ticket, and so grants no second claim.</summary>
    Repeated,
}
