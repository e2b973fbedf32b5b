using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch.State;

/// <summary>The result of a dispatch event: the new state and at most one effect.</summary>
public readonly record struct DispatchStep(DispatchState State)
{
    public TicketCopy? Enqueue { get; init; }

    /// <summary>
    /// Whether to record the worker loss as a crash caused by the image. After recording the crash, call
    /// <see cref="DispatchState.StrikeCounted"/>.
    /// </summary>
    public bool IsStrike { get; init; }

    /// <summary>The failure to return to the client, or null if there is none.</summary>
    public ConversionFailure? End { get; init; }
}

/// <summary>The result of a fetch event.</summary>
/// <param name="Answer">The status to return to the worker.</param>
/// <param name="Number">The claim number, or 0 if the fetch was not granted.</param>
public readonly record struct FetchStep(DispatchState State, ClaimStatus Answer, int Number);

/// <summary>Distinguishes one ticket of a conversion from the others.</summary>
/// <param name="Attempt">
/// The attempt number, starting at 1. A hedge has the same number as the ticket that it duplicates.
/// </param>
/// <param name="Strikes">The number of crashes attributed to the image when the ticket was created.</param>
/// <param name="IsHedge">Whether the ticket duplicates one that is still in flight.</param>
public readonly record struct TicketCopy(int Attempt, int Strikes, bool IsHedge);

/// <summary>A worker's claim on a conversion.</summary>
/// <param name="Worker">The worker's instance ID.</param>
/// <param name="Number">
/// The claim's sequence number within the conversion, starting at 1. Distinguishes a renewed claim from the previous
/// one.
/// </param>
/// <param name="IsHedge">Whether the claim was made through the hedge ticket.</param>
/// <param name="HasStarted">Whether a kernel has received the image.</param>
public readonly record struct Claim(Guid Worker, int Number, bool IsHedge, bool HasStarted);
