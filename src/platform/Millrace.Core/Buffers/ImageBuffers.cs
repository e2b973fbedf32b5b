using System.Buffers;

namespace Millrace.Core.Buffers;

/// <summary>
/// The process's pool of arrays for source images and results. Unlike .NET's shared pool, it retains only the large
/// arrays of recent requests, its size follows the available memory, and it can be emptied. Thread-safe.
/// </summary>
public static class ImageBuffers
{
    /// <summary>Sizes up to this one are rounded up to a power of two.</summary>
    public const int SmallBytesMax = 128 * 1024;

    private const int SmallArraysPerProcessor = 32;
    private const long FreeBytesPerProcessor = 8 << 20;

    private static readonly HeapWatch Heap =
        new(ProcessMemory.AvailableBytes, () => GC.GetTotalMemory(forceFullCollection: false));

    private static readonly long FreeBytesMax =
        ProcessMemory.Limit(FreeBytesPerProcessor * Environment.ProcessorCount, divisor: 16);

    // The small arrays of all sizes add up to twice the largest.
    private static readonly int SmallArraysPerSize = (int)Math.Clamp(
        FreeBytesMax / (4 * SmallBytesMax), 1, SmallArraysPerProcessor * Environment.ProcessorCount);

    private static volatile ArrayPool<byte> Small = ArrayPool<byte>.Create(SmallBytesMax, SmallArraysPerSize);
    private static volatile LargeArrayPool Large = new(FreeBytesMax);

    /// <summary>Returns an array with at least the given length and undefined content.</summary>
    public static byte[] Rent(int length)
    {
        if (Heap.IsCollectionDue(length)) Collect();
        return length <= SmallBytesMax ? Small.Rent(length) : Large.Rent(length);
    }

    /// <summary>Takes back an array from <see cref="Rent"/>. The caller must not use the array afterward.</summary>
    public static void Return(byte[] array)
    {
        if (array.Length > SmallBytesMax) Large.Return(array);
        else Small.Return(array);
    }

    /// <summary>Leaves the free arrays to the garbage collector. Rented arrays can still be returned.</summary>
    public static void Clear()
    {
        Small = ArrayPool<byte>.Create(SmallBytesMax, SmallArraysPerSize);
        Large = new(FreeBytesMax);
    }

    /// <summary>Returns the memory of all garbage to the operating system. This pauses all requests.</summary>
    public static void Collect() =>
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
}
