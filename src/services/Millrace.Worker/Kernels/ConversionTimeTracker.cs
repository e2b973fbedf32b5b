namespace Millrace.Worker.Kernels;

/// <summary>
/// Measures the time that a kernel spends on one image. The main limit applies to CPU time, so that an image is not
/// rejected just because the machine is overloaded. A kernel counts as stalled, rather than short of CPU, only if its
/// CPU time does not advance at all. Not thread-safe.
/// </summary>
/// <param name="before">The kernel's total CPU time when it received the image.</param>
internal sealed class ConversionTimeTracker(TimeSpan before)
{
    /// <summary>The minimum CPU time that counts as progress. An idle runtime uses less than this.</summary>
    private static readonly TimeSpan ProgressMin = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The maximum stall time counted between two samples. A longer gap means that the whole machine was paused.
    /// </summary>
    private static readonly TimeSpan SampleGapMax = TimeSpan.FromSeconds(1);

    private readonly TimeSpan _before = before;
    private TimeSpan _progressAt = before;
    private TimeSpan _processor = before;
    private TimeSpan _elapsed;
    private TimeSpan _stalled;

    /// <summary>The CPU time used for the image, as of the last sample.</summary>
    public TimeSpan CpuTime => _processor - _before;

    /// <summary>The kernel's total CPU time, as of the last sample.</summary>
    public TimeSpan TotalCpuTime => _processor;

    /// <summary>Records a new sample.</summary>
    /// <param name="elapsed">The wall-clock time since the kernel received the image.</param>
    /// <param name="processor">The kernel's total CPU time.</param>
    public void Sample(TimeSpan elapsed, TimeSpan processor)
    {
        var passed = elapsed - _elapsed;
        (_elapsed, _processor) = (elapsed, processor);
        _stalled += passed < SampleGapMax ? passed : SampleGapMax;
        if (processor - _progressAt >= ProgressMin) (_progressAt, _stalled) = (processor, TimeSpan.Zero);
    }

    /// <summary>
    /// Returns the reason to kill the kernel as of the last sample, or null if it is within its time limits.
    /// </summary>
    public KernelTerminationCause? CheckLimits(KernelLimits allowed)
    {
        if (CpuTime > allowed.Processor) return KernelTerminationCause.Deadline;
        if (_stalled > allowed.Still) return KernelTerminationCause.Stalled;
        return _elapsed > allowed.Elapsed ? KernelTerminationCause.Starved : null;
    }
}
