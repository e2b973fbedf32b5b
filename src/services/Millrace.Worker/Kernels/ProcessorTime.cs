namespace Millrace.Worker.Kernels;

/// <summary>Reads how long all threads of a process have run.</summary>
internal sealed class ProcessorTime
{
    private readonly int? _clock;

    public ProcessorTime(int processId) =>
        _clock = Posix.clock_getcpuclockid(processId, out var clock) == 0 ? clock : null;

    /// <summary>Time since its start; zero when it is gone.</summary>
    public TimeSpan Read() => _clock is { } clock && Posix.clock_gettime(clock, out var time) == 0
        ? TimeSpan.FromSeconds(time.Seconds) + TimeSpan.FromMicroseconds(time.Nanoseconds / 1000)
        : TimeSpan.Zero;
}
