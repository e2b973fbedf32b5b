using Millrace.Core.Poison;

namespace Millrace.Worker.Poison;

/// <summary>What a conversion does next.</summary>
internal enum PoisonAction
{
    RunRegular,
    RunIsolated,

    /// <summary>Waits while another conversion confirms the image's strikes.</summary>
    Wait,

    Reject,
}

/// <summary>The next step of a conversion, which is a pure function of the image's status.</summary>
/// <param name="Status">The status, with the verdict that applies to this conversion.</param>
/// <param name="IsConfirming">Whether this conversion must confirm the image's strike in isolation.</param>
internal readonly record struct PoisonStep(PoisonAction Action, PoisonStatus Status, bool IsConfirming)
{
    /// <param name="isConfirming">The previous step's value, or true after the image's first strike.</param>
    /// <param name="isRetry">Whether a kernel has already died during this conversion.</param>
    /// <param name="isStopping">Whether the worker is shutting down.</param>
    public static PoisonStep Decide(PoisonStatus status, bool isConfirming, bool isRetry, bool isStopping)
    {
        isConfirming |= status.IsHandedOver && !isStopping;
        var action = status.Verdict switch
        {
            PoisonVerdict.Clear => isRetry ? PoisonAction.RunIsolated : PoisonAction.RunRegular,
            PoisonVerdict.Suspect => PoisonAction.RunIsolated,
            PoisonVerdict.Unconfirmed when isConfirming => PoisonAction.RunIsolated,

            // A stopping worker rejects the request. A requeued ticket would take over the confirmation of its own
            // strike, although another conversion is already confirming an earlier one.
            PoisonVerdict.Unconfirmed when !isStopping => PoisonAction.Wait,
            _ => PoisonAction.Reject,
        };
        var applied = action == PoisonAction.RunIsolated ? status with { Verdict = PoisonVerdict.Suspect } : status;
        return new(action, applied, isConfirming);
    }
}
