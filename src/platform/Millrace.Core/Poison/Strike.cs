namespace Millrace.Core.Poison;

/// <summary>A conversion that ended without an outcome, recorded against the fingerprint of its image.</summary>
/// <param name="Id">The UUID of the strike, used to detect duplicate reports.</param>
/// <param name="Witness">The name of the worker or edge that recorded the strike.</param>
/// <param name="At">The time of the strike, according to the witness's clock.</param>
/// <param name="Request">
/// The <see cref="Poison.Fingerprint.ForRequest"/> fingerprint of the request whose later success lifts the strike.
/// Null after a crash, and if a watermark was involved, because the fingerprint does not identify the watermark.
/// </param>
/// <param name="Work">
/// The source and output formats under which the strike counts toward the tenant's crash limit, or
/// <see cref="WorkKind.None"/>.
/// </param>
/// <param name="Attempt">How the image ran.</param>
public sealed record Strike(
    Guid Id, Fingerprint Fingerprint, string Tenant, CrashCause Cause, string Witness, DateTimeOffset At,
    Fingerprint? Request, WorkKind Work, StrikeAttempt Attempt)
{
    /// <summary>
    /// Whether the kernel failed by itself or exceeded a limit. Any other strike is an interruption, which is not
    /// evidence against the image.
    /// </summary>
    public bool IsCrash => Cause is not (CrashCause.Worker or CrashCause.Stall or CrashCause.Killed);

    /// <summary>Whether a retry may cost another kernel, so that concurrent strikes get only one retry.</summary>
    public bool NeedsConfirmation => (IsCrash || Cause == CrashCause.Stall) && !Attempt.IsIsolated;

    internal bool IsInterruptionOfAnother(Fingerprint request) =>
        this is { IsCrash: false, Request: { } own } && own != request && Fingerprint != request;
}

/// <summary>The conditions under which a conversion started.</summary>
/// <param name="Round">
/// The value of <see cref="StrikeHistory.NextRound"/> at the start. Conversions that one event interrupts have the same
/// round and count once, without a comparison of clocks.
/// </param>
/// <param name="IsIsolated">Whether the image ran in a quarantine kernel.</param>
public readonly record struct StrikeAttempt(int Round, bool IsIsolated);

/// <summary>The cause of a strike. The numeric values are serialized and must not change.</summary>
public enum CrashCause
{
    /// <summary>The kernel was terminated by a signal that faulty code raises, such as SIGSEGV.</summary>
    Signal = 0,

    /// <summary>The kernel exceeded the CPU time limit for one image.</summary>
    Deadline = 1,

    /// <summary>The kernel exceeded the memory limit for one image.</summary>
    Memory = 2,

    /// <summary>The kernel violated the frame protocol or exited unexpectedly.</summary>
    Protocol = 3,

    /// <summary>The worker's session with the edge was lost.</summary>
    Worker = 4,

    /// <summary>The kernel hung without using the CPU.</summary>
    Stall = 5,

    /// <summary>Another process killed the kernel.</summary>
    Killed = 6,
}
