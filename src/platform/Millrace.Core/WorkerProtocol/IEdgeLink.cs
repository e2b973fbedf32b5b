using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;

namespace Millrace.Core.WorkerProtocol;

/// <summary>
/// A worker's connection to the edges whose tickets it leases. Image data travels over this connection, never through
/// the queue. The edge decides which worker processes a ticket, because only the edge knows whether the client is still
/// waiting. Thread-safe.
/// </summary>
public interface IEdgeLink
{
    /// <summary>
    /// Claims a ticket and fetches its source image. The claim lasts until a result is delivered or this worker
    /// disconnects.
    /// </summary>
    Task<ClaimResult> FetchAsync(Ticket ticket, CancellationToken cancellationToken);

    /// <summary>
    /// Notifies the edge that the image is being passed to a kernel, so that a subsequent crash of this worker can be
    /// attributed to the image. Does not wait for an acknowledgment, but the edge always processes the notification
    /// before it processes the worker's disconnection.
    /// </summary>
    ValueTask NotifyStartedAsync(Ticket ticket);

    /// <summary>
    /// Delivers an outcome and ends the claim. The caller remains responsible for disposing the outcome.
    /// </summary>
    /// <returns>False if the outcome was discarded because no client is waiting.</returns>
    /// <exception cref="IOException">The edge is unreachable and may or may not have received the outcome.</exception>
    Task<bool> DeliverAsync(Ticket ticket, ConversionOutcome outcome, CancellationToken cancellationToken);

    /// <summary>
    /// Releases a claim without an outcome because the ticket is being returned to the queue. If the release request
    /// fails, the worker reports the release over its WebSocket session instead, and the edge enqueues the ticket
    /// again.
    /// </summary>
    ValueTask ReleaseClaimAsync(Ticket ticket);
}

/// <summary>The status of a fetch.</summary>
public enum ClaimStatus
{
    /// <summary>The worker has claimed the ticket and received the source image.</summary>
    Granted,

    /// <summary>
    /// The client has already received a response, disconnected or timed out. The worker should remove the ticket from
    /// the queue.
    /// </summary>
    Gone,

    /// <summary>
    /// Another connected worker is processing the ticket. This worker should remove the ticket from the queue, because
    /// the edge handles any retry.
    /// </summary>
    Taken,

    /// <summary>
    /// The edge has deferred the fetch, for example while it records a crash. The worker should return the ticket to
    /// the queue with a delay.
    /// </summary>
    Later,
}

/// <summary>
/// The result of a fetch. This type is not a record, because a copy would release the buffers a second time.
/// </summary>
/// <param name="release">The callback that releases the buffers. Called at most once.</param>
public sealed class ClaimResult(
    ClaimStatus answer, ReadOnlyMemory<byte> source = default, ReadOnlyMemory<byte> watermark = default,
    TimeSpan remaining = default, Action? release = null) : IDisposable
{
    private int _released;

    /// <summary>The status of the fetch.</summary>
    public ClaimStatus Status { get; } = answer;

    /// <summary>
    /// The encoded source image, valid until this instance is disposed. Empty unless the fetch was granted.
    /// </summary>
    public ReadOnlyMemory<byte> Source { get; } = source;

    /// <summary>The encoded watermark, or empty if there is none.</summary>
    public ReadOnlyMemory<byte> Watermark { get; } = watermark;

    /// <summary>The time until the client's deadline. Zero unless the fetch was granted.</summary>
    public TimeSpan Remaining { get; } = remaining;

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _released, 1) == 0) release?.Invoke();
    }
}

/// <summary>Identifies a worker.</summary>
/// <param name="Name">The display name, which defaults to the machine name.</param>
/// <param name="Instance">A UUID generated at startup, which distinguishes workers that have the same name.</param>
/// <param name="Build">The build identifier that the worker's kernels report.</param>
/// <param name="Kernels">The number of images that the worker converts concurrently.</param>
public sealed record WorkerIdentity(string Name, Guid Instance, string Build, int Kernels);
