using Millrace.Primitives;

namespace Millrace.Contracts.Objects;

/// <summary>Measures the growth of live managed memory while streams are read. Garbage is not counted.</summary>
/// <param name="every">The number of bytes read between two measurements.</param>
public sealed class MemoryGrowthMonitor(long every)
{
    private readonly long _before = GC.GetTotalMemory(forceFullCollection: true);
    private long _moved;
    private long _lastMeasuredAt;

    /// <summary>The largest growth observed since this instance was created, in bytes.</summary>
    public long PeakBytes { get; private set; }

    /// <summary>Wraps a stream so that reading it triggers measurements.</summary>
    public Stream Watch(Stream stream) => new WatchedStream(stream, OnBytesRead);

    private void OnBytesRead(int bytes)
    {
        _moved += bytes;
        if (_moved - _lastMeasuredAt < every) return;
        _lastMeasuredAt = _moved;
        PeakBytes = Math.Max(PeakBytes, GC.GetTotalMemory(forceFullCollection: true) - _before);
    }

    private sealed class WatchedStream(Stream stream, Action<int> moved) : SequentialReadStream
    {
        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var read = await stream.ReadAsync(buffer, cancellationToken);
            moved(read);
            return read;
        }
    }
}
