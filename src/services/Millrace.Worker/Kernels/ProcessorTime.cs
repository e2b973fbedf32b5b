namespace Millrace.Worker.Kernels;

/// <summary>Reads the total CPU time of all threads of a process.</summary>
internal sealed class ProcessorTime
{
    private readonly int? _clock;

    public ProcessorTime(int processId) =>
        _clock = Posix.clock_getcpuclockid(processId, out var clock) == 0 ? clock : null;

    /// <summary>Returns the CPU time since the process started, or zero if the process no longer exists.</summary>
    public TimeSpan Read() => _clock is { } clock && Posix.clock_gettime(clock, out var time) == 0
        ? TimeSpan.FromSeconds(time.Seconds) + TimeSpan.FromMicroseconds(time.Nanoseconds / 1000)
        : TimeSpan.Zero;
}
