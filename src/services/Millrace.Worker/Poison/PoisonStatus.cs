using Millrace.Core.Poison;
using Millrace.Imaging.Conversions;

namespace Millrace.Worker.Poison;

/// <summary>
/// What this worker knew about an image at one moment. A conversion keeps the status from its start, which determines
/// the round of its strike and the strikes that its success lifts.
/// </summary>
internal sealed record PoisonStatus(
    PoisonSuspect Suspect, PoisonVerdict Verdict, StrikeHistory Image, StrikeHistory Request)
{
    /// <summary>
    /// Whether an isolated conversion can no longer help. A hold of the whole image does not count, because it follows
    /// from lost workers or killed kernels, and a success ends it.
    /// </summary>
    public bool IsConfirmed => Verdict == PoisonVerdict.Quarantined || Request.Verdict == PoisonVerdict.Held;

    /// <summary>Whether a stopping worker has left the confirmation of a strike to this ticket.</summary>
    public bool IsHandedOver => Verdict != PoisonVerdict.Clear && Image.Active.Concat(Request.Active).Any(strike =>
        strike is { NeedsConfirmation: true, Attempt.Round: var round }
        && strike.Id == Suspect.GetHandoverId(strike.Fingerprint, round));

    /// <summary>
    /// The round of a strike against the request. The retry after a lost worker or a killed kernel follows that event,
    /// although a hang in the interrupted attempt may be recorded later.
    /// </summary>
    public int RequestRound => FollowsInterruption ? Math.Max(2, Request.NextRound) : Request.NextRound;

    private bool FollowsInterruption => Verdict != PoisonVerdict.Clear && (Suspect.IsFlagged || Image.Active.Count > 0);

    /// <summary>Returns the outcome for an image that must not reach a kernel.</summary>
    public ConversionOutcome GetRejection() => Verdict == PoisonVerdict.Quarantined
        ? ConversionOutcome.From(
            ConversionFailure.Quarantined, "The image is quarantined because it previously crashed a kernel.")
        : ConversionOutcome.FromHold(new[] { Image.RemainingHold, Request.RemainingHold }.Max());
}
