namespace Millrace.Worker.Kernels;

/// <summary>The resource limits for converting one image.</summary>
/// <param name="Processor">Maximum CPU time.</param>
/// <param name="Still">Maximum time without progress.</param>
/// <param name="Elapsed">Maximum wall-clock time, regardless of how much CPU time the kernel gets.</param>
/// <param name="MemoryBytes">Maximum resident memory.</param>
internal sealed record KernelLimits(TimeSpan Processor, TimeSpan Still, TimeSpan Elapsed, long MemoryBytes);
