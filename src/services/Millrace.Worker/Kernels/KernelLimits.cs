namespace Millrace.Worker.Kernels;

/// <summary>What one image may take of its kernel.</summary>
/// <param name="Processor">Processor time.</param>
/// <param name="Still">How long the kernel may stand still.</param>
/// <param name="Elapsed">Time by the clock on the wall, whatever share of the processors the kernel gets.</param>
/// <param name="MemoryBytes">Resident memory.</param>
internal sealed record KernelLimits(TimeSpan Processor, TimeSpan Still, TimeSpan Elapsed, long MemoryBytes);
