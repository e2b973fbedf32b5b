namespace Millrace.Edge.Delivery.Cache;

/// <summary>Limits the number of bytes in use at one time. Thread-safe.</summary>
internal sealed class ByteBudget(long max)
{
    private long _taken;

    /// <summary>Reserves bytes. Returns false if that would exceed the limit.</summary>
    public bool TryTake(long bytes)
    {
        if (Interlocked.Add(ref _taken, bytes) <= max) return true;
        Release(bytes);
        return false;
    }

    public void Release(long bytes) => Interlocked.Add(ref _taken, -bytes);
}
