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

    /// <summary>The kernel was killed because an image exceeded the CPU time limit or stalled for that long.</summary>
    Deadline,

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

    /// <summary>The worker stopped the kernel in order to recycle it or to shut down.</summary>
    Retired,
}

/// <summary>Describes how a kernel process ended, for logs, metrics and the error response.</summary>
internal sealed record KernelTermination(KernelTerminationCause Cause, ChildExit? Exit, string Stderr)
{
    private const int SignalCpuLimit = 24;
    private const int SignalTerminate = 15;

    /// <summary>Text that GLib, the C++ runtime and .NET write to stderr when an allocation fails.</summary>
    private static readonly string[] OutOfMemoryMessages = ["failed to allocate", "Out of memory", "std::bad_alloc",
        "OutOfMemoryException"];

    /// <summary>
    /// Whether the image may be retried. Signals, unexpected exits and memory pressure can have external causes.
    /// </summary>
    public bool MayRetry =>
        Cause is KernelTerminationCause.Signal or KernelTerminationCause.Exit or KernelTerminationCause.MemoryPressure;

    /// <summary>
    /// Whether an operator or the OOM killer terminated the kernel. An image cannot cause SIGKILL or SIGTERM.
    /// </summary>
    public bool IsExternalKill => Cause == KernelTerminationCause.Signal
        && Exit is { Signal: Posix.SignalKill or SignalTerminate };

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
        _ => ConversionFailure.KernelCrashed,
    };

    /// <summary>The error message for the client.</summary>
    public string Reason => Cause switch
    {
        KernelTerminationCause.Deadline => "The conversion exceeded the time limit for one image.",
        KernelTerminationCause.Memory => "The conversion exceeded the memory limit for one image.",
        KernelTerminationCause.Protocol => "The decoder malfunctioned while processing the image and was stopped.",
        KernelTerminationCause.Starved => "The server was too busy to convert the image in time. Try again later.",
        KernelTerminationCause.MemoryPressure => "The server is temporarily out of memory. Try again later.",
        KernelTerminationCause.Retired => "The server shut down before the conversion finished. Retry the request.",
        _ => "The image crashed the decoder.",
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
        if (OutOfMemoryMessages.Any(words => stderr.Contains(words, StringComparison.Ordinal)))
            return KernelTerminationCause.Memory;
        if (exit is { Signal: SignalCpuLimit }) return KernelTerminationCause.Deadline;
        return exit is { Signal: 0 } ? KernelTerminationCause.Exit : KernelTerminationCause.Signal;
    }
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
/// Whether the whole image was sent to the kernel. If not, the image cannot have caused the termination.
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
}
