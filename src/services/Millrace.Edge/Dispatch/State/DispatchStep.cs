using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch.State;

/// <summary>The result of a dispatch event: the new state and at most one effect.</summary>
internal readonly record struct DispatchStep(DispatchState State)
{
    public TicketCopy? Enqueue { get; init; }

    /// <summary>
    /// The attempt to record as a crash of the image. Call <see cref="DispatchState.StrikeCounted"/> afterward.
    /// </summary>
    public StrikeAttempt? Strike { get; init; }

    /// <summary>The failure to return to the client.</summary>
    public ConversionFailure? End { get; init; }

    /// <summary>The response to a fetch.</summary>
    public ClaimStatus? Answer { get; init; }

    /// <summary>The claim that a fetch was granted, or that a delivery has ended.</summary>
    public Claim? Claim { get; init; }

    /// <summary>Whether a delivery or a disconnect came first, and therefore ends the request.</summary>
    public bool IsTaken { get; init; }
}

/// <summary>The reason for a ticket.</summary>
internal enum TicketCause
{
    First,
    WorkerLost,
    NoOutcome,
    Slow,
    Overtaken,
}

/// <summary>Distinguishes one ticket of a conversion from the others.</summary>
/// <param name="Attempt">The attempt number, starting at 1. A duplicate has the number of its original.</param>
/// <param name="Strikes">The number of crashes attributed to the image when the ticket was created.</param>
internal readonly record struct TicketCopy(int Attempt, int Strikes, TicketCause Cause)
{
    /// <summary>Whether the ticket duplicates one that is still in flight.</summary>
    public bool IsHedge => Cause is TicketCause.Slow or TicketCause.Overtaken;
}

/// <summary>A worker's claim on a conversion.</summary>
/// <param name="Number">Distinguishes a renewed claim from the previous one. Starts at 1.</param>
/// <param name="IsHedge">Whether the claim was made through the hedge ticket.</param>
/// <param name="Started">The attempt, or null until a kernel has received the image.</param>
internal readonly record struct Claim(Guid Worker, int Number, bool IsHedge, StrikeAttempt? Started = null);

/// <summary>The settings of the same names in <c>Edge:Dispatch</c>.</summary>
internal sealed record DispatchTimeouts(TimeSpan QueueTimeout, TimeSpan HedgeMin, TimeSpan AftermathMax);

/// <summary>What the edge knows about the region when a conversion's timer fires.</summary>
/// <param name="IsCellDown">Whether the cell of the latest ticket is unhealthy.</param>
/// <param name="SawOutage">Whether any cell has been unhealthy since the conversion started.</param>
/// <param name="LostWorker">Whether a worker was lost within twice the queue timeout.</param>
/// <param name="MayRepeat">Whether a later ticket has been claimed, and the budget allows a repeat.</param>
/// <param name="MayHedge">Whether the image has no strikes, and the budget allows a hedge.</param>
internal readonly record struct DispatchConditions(
    bool IsCellDown = false, bool SawOutage = false, bool LostWorker = false, bool MayRepeat = false,
    bool MayHedge = false);
