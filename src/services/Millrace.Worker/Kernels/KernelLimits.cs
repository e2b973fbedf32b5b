namespace Millrace.Worker.Kernels;

/// <summary>The resource limits for converting one image.</summary>
/// <param name="Processor">Maximum CPU time.</param>
/// <param name="Still">Maximum time without progress.</param>
/// <param name="Elapsed">Maximum wall-clock time, regardless of how much CPU time the kernel gets.</param>
/// <param name="MemoryBytes">Maximum resident memory, without the libraries.</param>
internal sealed record KernelLimits(TimeSpan Processor, TimeSpan Still, TimeSpan Elapsed, long MemoryBytes)
{
    // About the rate at which Linux supplies huge pages to one thread.
    private const double GrowthBytesPerSecondMax = 8L << 30;
    private const double CheckSecondsMax = 0.25;
    private const int ChecksPerLimitMin = 100;

    /// <summary>
    /// Returns how long a kernel can go unchecked without reaching its memory limit or noticeably overrunning its time.
    /// </summary>
    public TimeSpan GetCheckDelay(long residentBytes) => TimeSpan.FromSeconds(Math.Clamp(
        (MemoryBytes - residentBytes) / GrowthBytesPerSecondMax,
        0, Math.Min(CheckSecondsMax, Processor.TotalSeconds / ChecksPerLimitMin)));
}
