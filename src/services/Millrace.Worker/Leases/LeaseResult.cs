using Millrace.Core.Tickets;

namespace Millrace.Worker.Leases;

/// <summary>The outcome of processing a leased ticket.</summary>
internal enum LeaseOutcome
{
    /// <summary>The image was converted and the result was accepted.</summary>
    Converted,

    /// <summary>
    /// The conversion failed because of the image or the transform, and the error was reported to the client.
    /// </summary>
    Failed,

    /// <summary>
    /// The worker or one of its dependencies failed. The error was reported to the client, or the ticket was requeued.
    /// </summary>
    Faulted,

    /// <summary>The image was rejected without a conversion because it is quarantined.</summary>
    Quarantined,

    /// <summary>The client is no longer waiting, or its edge is unreachable.</summary>
    Gone,

    /// <summary>Another copy of the ticket has been claimed or is already finished.</summary>
    Taken,

    /// <summary>The ticket was requeued because its edge is recording a crash or prefers another worker.</summary>
    Later,

    /// <summary>The ticket's deadline passed or its job expired.</summary>
    Expired,

    /// <summary>The ticket was requeued because this worker is shutting down or cannot process it now.</summary>
    Released,
}

/// <summary>Processes the tickets of durable jobs. A worker without an implementation requeues those tickets.</summary>
internal interface IDurableJobHandler
{
    /// <summary>Processes a lease and returns how it should end.</summary>
    /// <param name="lease">A lease from the bulk lane.</param>
    /// <param name="stopping">Requeues the job, unless a kernel is already converting its image.</param>
    Task<LeaseResult> ProcessAsync(ILease lease, CancellationToken stopping);
}

/// <summary>Specifies whether a lease is completed or released.</summary>
/// <param name="Outcome">The outcome to record in metrics.</param>
/// <param name="Delay">The redelivery delay, or null to remove the ticket from the queue.</param>
internal readonly record struct LeaseResult(LeaseOutcome Outcome, TimeSpan? Delay)
{
    /// <summary>Creates a result that removes the ticket from the queue.</summary>
    public static LeaseResult Complete(LeaseOutcome outcome) => new(outcome, null);

    /// <summary>Creates a result that requeues the ticket after a delay.</summary>
    public static LeaseResult Release(LeaseOutcome outcome, TimeSpan delay) => new(outcome, delay);
}
