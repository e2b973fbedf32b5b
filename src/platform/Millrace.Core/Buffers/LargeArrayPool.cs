using System.Runtime.InteropServices;

namespace Millrace.Core.Buffers;

/// <summary>
/// Keeps the large arrays that recent requests have used. The pages of every other array are returned to the operating
/// system at once, because the garbage collector would keep them until its next full collection. Thread-safe.
/// </summary>
/// <param name="freeBytesMax">The total size of the arrays that are kept for reuse.</param>
internal sealed partial class LargeArrayPool(long freeBytesMax)
{
    /// <summary>A free array is dropped if it has not been reused after this many requests for an array.</summary>
    public const int IdleRentalsMax = 256;

    private const int SlackDivisor = 4;
    private const int DontNeed = 4;

    private readonly Lock _lock = new();

    // The oldest array is first.
    private readonly List<FreeArray> _free = [];
    private long _freeBytes;
    private long _rentals;

    /// <summary>Returns an array that is at most a quarter longer than requested, with undefined content.</summary>
    public byte[] Rent(int length) => TryTake(length) ?? GC.AllocateUninitializedArray<byte>(length);

    public void Return(byte[] array)
    {
        if (array.Length > freeBytesMax)
        {
            DiscardPages(array);
            return;
        }
        lock (_lock)
        {
            _free.Add(new(array, _rentals));
            _freeBytes += array.Length;
        }
        while (TryTakeSurplus() is { } surplus) DiscardPages(surplus);
    }

    // Only whole pages inside the array are discarded. They read as zeros afterward.
    private static unsafe void DiscardPages(byte[] array)
    {
        var page = (nuint)Environment.SystemPageSize;
        fixed (byte* data = array)
        {
            var start = ((nuint)data + page - 1) / page * page;
            var end = ((nuint)data + (nuint)array.Length) / page * page;

            // After a failure, the pages remain until the garbage collector frees them.
            if (end > start) _ = madvise(start, end - start, DontNeed);
        }
    }

    private byte[]? TryTake(int length)
    {
        lock (_lock)
        {
            _rentals++;
            for (var index = _free.Count - 1; index >= 0; index--)
            {
                var slack = _free[index].Bytes.Length - length;
                if (slack >= 0 && slack <= length / SlackDivisor) return RemoveAt(index);
            }
            return null;
        }
    }

    private byte[]? TryTakeSurplus()
    {
        lock (_lock)
        {
            if (_free.Count == 0) return null;
            var isStale = _rentals - _free[0].ReturnedAt > IdleRentalsMax;
            return isStale || _freeBytes > freeBytesMax ? RemoveAt(0) : null;
        }
    }

    private byte[] RemoveAt(int index)
    {
        var array = _free[index].Bytes;
        _free.RemoveAt(index);
        _freeBytes -= array.Length;
        return array;
    }

    [LibraryImport("libc")]
    private static partial int madvise(nuint start, nuint length, int advice);

    /// <param name="ReturnedAt">The number of rentals before the array was returned.</param>
    private readonly record struct FreeArray(byte[] Bytes, long ReturnedAt);
}
