namespace Millrace.Core.Buffers;

/// <summary>Scales the limits of caches and buffers to the memory of the process.</summary>
public static class ProcessMemory
{
    /// <summary>The memory that the heap may use, which is three quarters of a container's limit.</summary>
    public static long AvailableBytes { get; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>Returns the given size, or the available memory divided by the divisor if that is less.</summary>
    public static long Limit(long bytes, int divisor) => Math.Min(bytes, AvailableBytes / divisor);
}
