namespace Millrace.Edge.Delivery.Cache;

/// <summary>Bytes of which a number may be held at once. Safe for any number of threads.</summary>
internal sealed class ByteBudget(long max)
{
    private long _taken;

    /// <summary>Takes some, unless that is too many.</summary>
    public bool TryTake(long bytes)
    {
        if (Interlocked.Add(ref _taken, bytes) <= max) return true;
        Release(bytes);
        return false;
    }

    /// <summary>Gives them back.</summary>
    public void Release(long bytes) => Interlocked.Add(ref _taken, -bytes);
}
