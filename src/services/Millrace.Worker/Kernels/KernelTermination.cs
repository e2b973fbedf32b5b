using Millrace.Imaging.Conversions;

namespace Millrace.Worker.Kernels;

/// <summary>The reason why a kernel process ended.</summary>
internal enum KernelTerminationCause
{
    /// <summary>
    /// The kernel was terminated by a signal that the worker did not send: a crash or an external kill.
    /// </summary>
    Signal,

    /// <summary>The kernel exited unexpectedly.</summary>
    Exit,

    /// <summary>The kernel was killed because an image exceeded the CPU time limit.</summary>
    Deadline,

    /// <summary>The worker killed the kernel because it hung without using the CPU.</summary>
    Stalled,

    /// <summary>The kernel exceeded its memory limit. Either the worker killed it or an allocation failed.</summary>
    Memory,

    /// <summary>The worker killed the kernel because it sent an invalid frame.</summary>
    Protocol,

    /// <summary>The worker killed the kernel because the machine was too busy to finish the image in time.</summary>
    Starved,

    /// <summary>
    /// The container ran out of memory. Either the OOM killer killed the kernel, or the worker did so preemptively.
    /// </summary>
    MemoryPressure,

    /// <summary>
    /// The worker stopped the kernel to recycle it, to shut down, or because it was idle or its image is blocked.
    /// </summary>
    Retired,
}

/// <summary>Describes how a kernel process ended, for logs, metrics and the error response.</summary>
internal sealed record KernelTermination(KernelTerminationCause Cause, ChildExit? Exit, string Stderr)
{
    private const int SignalCpuLimit = 24;

    /// <summary>
    /// The signals that a kernel can cause: SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV, SIGXCPU, SIGXFSZ and
    /// SIGSYS.
    /// </summary>
    private static readonly int[] OwnSignals = [4, 5, 6, 7, 8, 11, SignalCpuLimit, 25, 31];

    /// <summary>Text that GLib, the C++ runtime and .NET write to stderr when an allocation fails.</summary>
    private static readonly string[] OutOfMemoryMessages = ["failed to allocate", "Out of memory", "std::bad_alloc",
        "OutOfMemoryException"];

    /// <summary>Whether another kernel of this worker may succeed.</summary>
    public bool MayRetry => Cause is not (KernelTerminationCause.Retired or KernelTerminationCause.Starved);

    /// <summary>Whether another process, such as an operator's or the OOM killer, terminated the kernel.</summary>
    public bool IsExternalKill => Cause == KernelTerminationCause.Signal && !IsOwnExit(Exit);

    /// <summary>Whether the termination is a reason to isolate the image, but not evidence against it.</summary>
    public bool IsInterruption => IsExternalKill || Cause == KernelTerminationCause.Stalled;

    /// <summary>Whether the kernel reached a time or memory limit, which depends on the transform.</summary>
    public bool IsAtLimit =>
        Cause is KernelTerminationCause.Deadline or KernelTerminationCause.Stalled or KernelTerminationCause.Memory;

    /// <summary>
    /// Whether the service, rather than the image, caused the termination. In that case, no crash is recorded against
    /// the image.
    /// </summary>
    public bool IsCausedByService =>
        Cause is KernelTerminationCause.Retired or KernelTerminationCause.Starved
            or KernelTerminationCause.MemoryPressure;

    /// <summary>The failure to report for the image.</summary>
    public ConversionFailure Failure => Cause switch
    {
        KernelTerminationCause.Deadline => ConversionFailure.KernelDeadline,
        KernelTerminationCause.Memory => ConversionFailure.KernelOutOfMemory,
        KernelTerminationCause.Protocol => ConversionFailure.KernelProtocol,
        KernelTerminationCause.Starved => ConversionFailure.QueueDeadline,
        KernelTerminationCause.MemoryPressure => ConversionFailure.QueueFull,
        KernelTerminationCause.Retired => ConversionFailure.Stopping,
        _ when IsInterruption => ConversionFailure.WorkerLost,
        _ => ConversionFailure.KernelCrashed,
    };

    /// <summary>The error message for the client.</summary>
    public string Reason => Cause switch
    {
        KernelTerminationCause.Deadline => "The conversion exceeded the time limit for one image.",
        KernelTerminationCause.Memory => "The conversion exceeded the memory limit for one image.",
        KernelTerminationCause.Protocol => "The kernel malfunctioned while processing the image and was stopped.",
        KernelTerminationCause.Starved => "The server was too busy to convert the image in time. Try again later.",
        KernelTerminationCause.MemoryPressure => "The server is temporarily out of memory. Try again later.",
        KernelTerminationCause.Retired => "The server shut down before the conversion finished. Retry the request.",
        KernelTerminationCause.Stalled => "The kernel stopped responding. Try again later.",
        _ when IsExternalKill => "Another process killed the kernel. Try again later.",
        _ => "The image crashed a kernel.",
    };

    /// <summary>
    /// Determines the cause from the exit status and stderr, for a kernel that the worker did not kill.
    /// </summary>
    /// <param name="exit">The exit status, or null if the process could not be reaped.</param>
    /// <param name="stderr">The last output on stderr.</param>
    /// <param name="wasShort">Whether the cgroup's OOM kill count increased in the meantime.</param>
    public static KernelTerminationCause DetermineCause(ChildExit? exit, string stderr, bool wasShort)
    {
        if (wasShort && exit is { Signal: Posix.SignalKill }) return KernelTerminationCause.MemoryPressure;
        if (!IsOwnExit(exit)) return KernelTerminationCause.Signal;
        if (OutOfMemoryMessages.Any(words => stderr.Contains(words, StringComparison.Ordinal)))
            return KernelTerminationCause.Memory;
        if (exit is { Signal: SignalCpuLimit }) return KernelTerminationCause.Deadline;
        return exit is { Signal: 0 } ? KernelTerminationCause.Exit : KernelTerminationCause.Signal;
    }

    private static bool IsOwnExit(ChildExit? exit) =>
        exit is { Signal: var signal } && (signal == 0 || OwnSignals.Contains(signal));
}

/// <summary>
/// The result of sending an image to a kernel: an outcome, a termination, or both if the kernel crashed on one of the
/// additional transforms.
/// </summary>
/// <param name="Outcome">
/// The outcome of the first transform, or null if the kernel terminated before producing it.
/// </param>
/// <param name="Death">The termination, or null if the kernel is still running.</param>
/// <param name="Held">
/// Whether the kernel has read the whole image. If not, the image cannot have caused the termination.
/// </param>
internal readonly record struct KernelCallResult(ConversionOutcome? Outcome, KernelTermination? Death, bool Held)
{
    /// <summary>
    /// The outcomes of <see cref="ConversionRequest.Further"/>, in order, up to any crash. The caller must dispose the
    /// images.
    /// </summary>
    public IReadOnlyList<ConversionOutcome> Further { get; init; } = [];

    /// <summary>The CPU time that the kernel used for all transforms, as of the last sample.</summary>
    public TimeSpan CpuTime { get; init; }

    /// <summary>The time for which the image waited for a kernel to start.</summary>
    public TimeSpan Waited { get; init; }

    /// <summary>Creates a result for an outcome that no kernel produced.</summary>
    public static KernelCallResult From(ConversionOutcome outcome) => new(outcome, null, Held: false);
}
