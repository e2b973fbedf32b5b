namespace Millrace.Jpeg.Buffers;

/// <summary>
/// Tracks each <see cref="PooledBuffer{T}"/> that has not been disposed. The garbage collector cannot free such a
/// buffer, because it does not know whether a span is still in use. Thread-safe.
/// </summary>
public static class OpenBuffers
{
    private static readonly HashSet<IDisposable> Buffers = [];
    private static readonly Lock Gate = new();

    /// <summary>Disposes the buffers that a failed conversion has abandoned. No conversion may be running.</summary>
    public static void DisposeAll()
    {
        IDisposable[] abandoned;
        lock (Gate) abandoned = [.. Buffers];
        foreach (var buffer in abandoned) buffer.Dispose();
    }

    internal static void Add(IDisposable buffer)
    {
        lock (Gate) Buffers.Add(buffer);
    }

    internal static bool Remove(IDisposable buffer)
    {
        lock (Gate) return Buffers.Remove(buffer);
    }
}
