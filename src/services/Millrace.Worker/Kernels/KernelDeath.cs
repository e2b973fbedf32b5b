using Millrace.Imaging.Conversions;

namespace Millrace.Worker.Kernels;

/// <summary>Why a kernel is dead.</summary>
internal enum KernelDeathCause
{
    /// <summary>A signal that we did not send: a crash, or somebody's kill -9.</summary>
    Signal,

    /// <summary>It exited by itself.</summary>
    Exit,

    /// <summary>We killed it: one image took more processor time than allowed, or it stood still for as long.</summary>
    Deadline,

    /// <summary>It took more memory than allowed: we killed it, or it met its own limit.</summary>
    Memory,

    /// <summary>We killed it: it sent what no kernel sends.</summary>
    Protocol,

    /// <summary>We killed it: the machine was too busy to let it finish.</summary>
    Starved,

    /// <summary>
    /// All of the container had too little memory: the system killed it, or we did so before the system ends more.
    /// </summary>
    MemoryPressure,

    /// <summary>We ended it: it had served its time, or the service stops.</summary>
    Retired,
}

/// <summary>A kernel's death, for the log, the metrics and the caller.</summary>
internal sealed record KernelDeath(KernelDeathCause Cause, ChildExit? Exit, string Stderr)
{
    private const int SignalCpuLimit = 24;
    private const int SignalTerminate = 15;

    /// <summary>How glib and .NET end when memory is refused.</summary>
    private static readonly string[] OutOfMemoryWords = ["failed to allocate", "Out of memory", "std::bad_alloc",
        "OutOfMemoryException"];

    /// <summary>
    /// Whether the same image may be tried again: a crash may have been somebody's kill, the others were the image's.
    /// </summary>
    public bool MayRetry =>
        Cause is KernelDeathCause.Signal or KernelDeathCause.Exit or KernelDeathCause.MemoryPressure;

    /// <summary>
    /// Whether somebody else killed it, an operator or a system without memory: no image can send these signals.
    /// </summary>
    public bool IsByOthers => Cause == KernelDeathCause.Signal
        && Exit is { Signal: Posix.SignalKill or SignalTerminate };

    /// <summary>Whether its image had no part in it, so that it is held against nothing.</summary>
    public bool IsOurs =>
        Cause is KernelDeathCause.Retired or KernelDeathCause.Starved or KernelDeathCause.MemoryPressure;

    /// <summary>The failure that its image ends with.</summary>
    public ConversionFailure Failure => Cause switch
    {
        KernelDeathCause.Deadline => ConversionFailure.KernelDeadline,
        KernelDeathCause.Memory => ConversionFailure.KernelOutOfMemory,
        KernelDeathCause.Protocol => ConversionFailure.KernelProtocol,
        KernelDeathCause.Starved => ConversionFailure.QueueDeadline,
        KernelDeathCause.MemoryPressure => ConversionFailure.QueueFull,
        KernelDeathCause.Retired => ConversionFailure.Stopping,
        _ => ConversionFailure.KernelCrashed,
    };

    /// <summary>One sentence for the caller.</summary>
    public string Reason => Cause switch
    {
        KernelDeathCause.Deadline => "The image takes longer to convert than one image may take.",
        KernelDeathCause.Memory => "The image needs more memory than one image may have.",
        KernelDeathCause.Protocol => "The image broke the decoder; it was stopped.",
        KernelDeathCause.Starved => "This server was too busy to convert the image in time; try again later.",
        KernelDeathCause.MemoryPressure => "This server had too little memory for all its images; try again later.",
        KernelDeathCause.Retired => "The service stopped before the image was done; try another server.",
        _ => "The image crashed the decoder.",
    };

    /// <summary>The cause as far as exit and last output tell, where we did not kill it.</summary>
    /// <param name="exit">Null when it was not reaped.</param>
    /// <param name="stderr">Its last output.</param>
    /// <param name="wasShort">Whether the system has ended processes beside it for want of memory meanwhile.</param>
    public static KernelDeathCause Judge(ChildExit? exit, string stderr, bool wasShort)
    {
        if (wasShort && exit is { Signal: Posix.SignalKill }) return KernelDeathCause.MemoryPressure;
        if (OutOfMemoryWords.Any(words => stderr.Contains(words, StringComparison.Ordinal)))
            return KernelDeathCause.Memory;
        if (exit is { Signal: SignalCpuLimit }) return KernelDeathCause.Deadline;
        return exit is { Signal: 0 } ? KernelDeathCause.Exit : KernelDeathCause.Signal;
    }
}

/// <summary>
/// What came of handing an image to a kernel: an outcome or a death; both when it died of a further transform.
/// </summary>
/// <param name="Outcome">Null when it died of the first transform.</param>
/// <param name="Death">Null when it lives.</param>
/// <param name="Held">Whether all of the image was handed over; a kernel that died before was dead already.</param>
internal readonly record struct KernelAnswer(ConversionOutcome? Outcome, KernelDeath? Death, bool Held)
{
    /// <summary>
    /// What came of <see cref="ConversionRequest.Further"/>, in order, until it died. The receiver disposes the images.
    /// </summary>
    public IReadOnlyList<ConversionOutcome> Further { get; init; } = [];

    /// <summary>Processor time that the kernel used for all of it, as last looked at.</summary>
    public TimeSpan Processor { get; init; }
}
