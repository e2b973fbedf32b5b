namespace Millrace.Worker.Kernels;

/// <summary>
/// What one image has taken of its kernel's time. Processor time counts, as a busy machine is no image's fault. A
/// kernel that stands still uses none: it is told from one that hardly gets any by whether there is progress at all.
/// For one caller at a time.
/// </summary>
/// <param name="before">Processor time of the kernel when it was given the image.</param>
internal sealed class ImageTime(TimeSpan before)
{
    /// <summary>Less than this is what a runtime does while its program waits.</summary>
    private static readonly TimeSpan ProgressMin = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Counted from one look to the next, at most: where they are further apart, this machine itself stood still.
    /// </summary>
    private static readonly TimeSpan LookMax = TimeSpan.FromSeconds(1);

    private readonly TimeSpan _before = before;
    private TimeSpan _progressAt = before;
    private TimeSpan _processor = before;
    private TimeSpan _elapsed;
    private TimeSpan _still;

    /// <summary>Processor time that it has taken, by the last look.</summary>
    public TimeSpan Processor => _processor - _before;

    /// <summary>Looks at it again.</summary>
    /// <param name="elapsed">Since it was given the image.</param>
    /// <param name="processor">Processor time of the kernel until now.</param>
    public void Look(TimeSpan elapsed, TimeSpan processor)
    {
        var passed = elapsed - _elapsed;
        (_elapsed, _processor) = (elapsed, processor);
        _still += passed < LookMax ? passed : LookMax;
        if (processor - _progressAt >= ProgressMin) (_progressAt, _still) = (processor, TimeSpan.Zero);
    }

    /// <summary>Why its kernel has to end, by the last look; null while it may go on.</summary>
    /// <param name="allowed">What it may take.</param>
    public KernelDeathCause? Exceeds(KernelLimits allowed)
    {
        if (Processor > allowed.Processor || _still > allowed.Still) return KernelDeathCause.Deadline;
        return _elapsed > allowed.Elapsed ? KernelDeathCause.Starved : null;
    }
}
