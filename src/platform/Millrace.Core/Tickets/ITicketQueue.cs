namespace Millrace.Core.Tickets;

/// <summary>
/// A queue that delivers tickets under leases. Delivery is at least once, in FIFO order per tenant and lane.
/// Thread-safe.
/// </summary>
public interface ITicketQueue
{
    /// <summary>
    /// Adds a ticket to the queue for its cell and lane. Returns when the ticket is rejected, or is stored as durably
    /// as its lane requires (in a cluster, on the disks of a majority of nodes).
    /// </summary>
    /// <param name="ticket">The ticket. Its <see cref="Ticket.Cell"/> must be a cell of this queue.</param>
    /// <param name="cancellationToken">
    /// Cancels the wait. There is no other timeout, so the call waits for as long as the queue has no leader. A
    /// cancelled ticket may still be stored, so consumers must tolerate duplicates if the caller retries.
    /// </param>
    /// <exception cref="Objects.ObjectStoreException">
    /// The ticket is durable, and this process does not use the region's object store. The ticket was not stored.
    /// </exception>
    Task<EnqueueOutcome> EnqueueAsync(Ticket ticket, CancellationToken cancellationToken);

    /// <summary>
    /// Leases tickets from the given lanes as they arrive. Urgent lanes have priority, but no lane is starved. The
    /// stream ends only when it is cancelled. Lost connections are re-established, and tickets leased over them are
    /// redelivered to this or another consumer.
    /// </summary>
    /// <param name="lanes">
    /// At least one lane. Workers pass <see cref="Lanes.Images"/>, and webhook senders pass only the webhook lane.
    /// </param>
    /// <param name="credit">
    /// The limit on concurrent leases, as applied by <see cref="LaneScheduler.HasCapacity"/>. It is read before each
    /// lease.
    /// </param>
    /// <param name="cancellationToken">
    /// Stops leasing. Existing leases remain valid until they are completed or released, or the queue is disposed.
    /// </param>
    IAsyncEnumerable<ILease> LeaseAsync(
        IReadOnlyList<Lane> lanes, LeaseCredit credit, CancellationToken cancellationToken);

    /// <summary>The most recently observed health and backlog of each cell.</summary>
    IReadOnlyList<CellHealth> Health { get; }
}

/// <summary>The result of enqueueing a ticket.</summary>
public enum EnqueueOutcome
{
    Stored,

    /// <summary>The ticket was rejected because the queue is full.</summary>
    Full,
}

/// <summary>
/// A ticket that one worker holds exclusively until it completes or releases the lease. Each method may be called only
/// once.
/// </summary>
public interface ILease
{
    /// <summary>The leased ticket.</summary>
    Ticket Ticket { get; }

    /// <summary>
    /// The number of times the ticket has been delivered, including this delivery. A value above 1 means that a
    /// previous consumer released the ticket or was lost.
    /// </summary>
    int Deliveries { get; }

    /// <summary>
    /// Removes the ticket from the queue. The ticket can still be redelivered if the process or its connection fails
    /// within the next two minutes.
    /// </summary>
    /// <returns>False if the lease was already lost, in which case the ticket will be redelivered.</returns>
    ValueTask<bool> CompleteAsync();

    /// <summary>Returns the ticket to the queue, to be redelivered ahead of newer tickets.</summary>
    /// <param name="delay">The delay before redelivery. Zero makes the ticket available immediately.</param>
    ValueTask ReleaseAsync(TimeSpan delay);
}
