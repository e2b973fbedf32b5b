using Millrace.Edge.Admission;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// The bytes of one source from before they come until it is converted. Disposing it gives the room back. For one
/// thread at a time.
/// </summary>
internal sealed class ByteReservation(FairLimiter room, string tenant, ImageLimits limits) : IByteGrant, IDisposable
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);
    private FairPermit? _held;

    public ImageLimits Limits => limits;

    /// <summary>Waits for room; called before the first byte is read, so that nobody waits who holds some.</summary>
    /// <param name="bytes">What is announced.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task WaitAsync(long bytes, CancellationToken cancellationToken) =>
        _held ??= await room.EnterAsync(tenant, Math.Max(1, bytes), cancellationToken);

    public Problem? Reserve(long bytesTotal) => _held!.TryReserve(bytesTotal)
        ? null
        : Problem.Create(ProblemKinds.BytesFull) with { RetryAfter = Retry };

    public void Dispose()
    {
        _held?.Dispose();
        _held = null;
    }
}
