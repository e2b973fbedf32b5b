namespace Millrace.Core.Buffers;

/// <summary>
/// Decides when to collect the arrays that finished requests have left. The garbage collector would let them fill three
/// quarters of a container, because it does not know that the kernels need most of that memory. Thread-safe.
/// </summary>
/// <param name="availableBytes">The memory that the garbage collector may use.</param>
/// <param name="getHeapBytes">Measures the heap, including its garbage.</param>
internal sealed class HeapWatch(long availableBytes, Func<long> getHeapBytes)
{
    private const int HeapShareDivisor = 3;

    // Measuring takes a lock, and a collection pauses all requests, so both happen only after this share was rented.
    private const int IntervalDivisor = 16;

    private long _rentedBytes;

    /// <summary>Counts an array that is about to be rented, and returns whether to collect before that.</summary>
    public bool IsCollectionDue(int length)
    {
        if (Interlocked.Add(ref _rentedBytes, length) < availableBytes / IntervalDivisor) return false;
        Interlocked.Exchange(ref _rentedBytes, 0);
        return getHeapBytes() > availableBytes / HeapShareDivisor;
    }
}
