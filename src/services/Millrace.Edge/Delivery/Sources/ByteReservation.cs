using Millrace.Edge.Admission;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// Reserves memory for one source, from before its download until the reservation is disposed. A reservation never
/// waits while it holds a permit, so reservations cannot deadlock. Not thread-safe.
/// </summary>
internal sealed class ByteReservation(FairLimiter limiter, string tenant, ImageLimits limits)
    : IWaitingByteGrant, IDisposable
{
    private FairPermit? _permit;
    private long _reservedBytes;

    public ImageLimits Limits => limits;

    /// <summary>Whether the reservation is waiting for memory, or its last wait was canceled.</summary>
    public bool IsWaiting { get; private set; }

    public async Task WaitAsync(long bytes, CancellationToken cancellationToken)
    {
        if (bytes <= _reservedBytes) return;
        Dispose();
        IsWaiting = true;
        _permit = await limiter.EnterAsync(tenant, bytes, cancellationToken);
        (_reservedBytes, IsWaiting) = (bytes, false);
    }

    public Problem? Reserve(long bytesTotal) => bytesTotal <= _reservedBytes
        ? null
        : Problem.Create(ProblemKinds.BytesFull) with { RetryAfter = TimeSpan.FromSeconds(1) };

    public void Shrink(long bytes)
    {
        _permit?.Shrink(bytes);
        _reservedBytes = Math.Min(_reservedBytes, bytes);
    }

    public void Dispose()
    {
        _permit?.Dispose();
        (_permit, _reservedBytes) = (null, 0);
    }
}
