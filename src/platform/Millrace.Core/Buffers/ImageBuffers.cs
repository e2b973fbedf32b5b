using System.Buffers;

namespace Millrace.Core.Buffers;

/// <summary>
/// The process's pool of arrays for source images and results. Unlike .NET's shared pool, it never retains a large
/// array, its size follows the available memory, and it can be emptied. Thread-safe.
/// </summary>
public static class ImageBuffers
{
    /// <summary>The size of the largest pooled array. Smaller sizes are rounded up to a power of two.</summary>
    public const int PooledBytesMax = 1024 * 1024;

    private const int ArraysPerProcessorMax = 32;

    private static readonly HeapWatch Heap =
        new(ProcessMemory.AvailableBytes, () => GC.GetTotalMemory(forceFullCollection: false));

    // The arrays of all sizes add up to twice the largest, so a full pool has at most a sixteenth of the memory.
    private static readonly int ArraysPerSize = (int)Math.Clamp(
        ProcessMemory.AvailableBytes / (32 * PooledBytesMax), 1, ArraysPerProcessorMax * Environment.ProcessorCount);

    private static volatile ArrayPool<byte> Pool = ArrayPool<byte>.Create(PooledBytesMax, ArraysPerSize);

    /// <summary>Returns an array with at least the given length and undefined content.</summary>
    public static byte[] Rent(int length)
    {
        if (Heap.IsCollectionDue(length)) Collect();
        return length <= PooledBytesMax ? Pool.Rent(length) : GC.AllocateUninitializedArray<byte>(length);
    }

    /// <summary>Takes back an array from <see cref="Rent"/>. The caller must not use the array afterward.</summary>
    public static void Return(byte[] array)
    {
        if (array.Length <= PooledBytesMax) Pool.Return(array);
    }

    /// <summary>Leaves the free arrays to the garbage collector. Rented arrays can still be returned.</summary>
    public static void Clear() => Pool = ArrayPool<byte>.Create(PooledBytesMax, ArraysPerSize);

    /// <summary>Returns the memory of all garbage to the operating system. This pauses all requests.</summary>
    public static void Collect() =>
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
}
