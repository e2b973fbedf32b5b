using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;

namespace Millrace.Core.WorkerProtocol;

/// <summary>
/// A worker's line to the edges whose tickets it leases: pixels go over it, never through the queue. The edge decides
/// who works on a ticket, as it alone knows whether anybody still waits. Safe for any number of threads.
/// </summary>
public interface IEdgeLink
{
    /// <summary>
    /// Claims a ticket and fetches its bytes. The claim lasts until a result is delivered or this worker is lost.
    /// </summary>
    /// <param name="ticket">As leased.</param>
    /// <param name="cancellationToken">Abandons the fetch; the claim is given up.</param>
    /// <exception cref="IOException">The edge cannot be reached or broke off; nothing was claimed.</exception>
    Task<Fetched> FetchAsync(Ticket ticket, CancellationToken cancellationToken);

    /// <summary>
    /// Tells the edge that a kernel gets the image now: if this worker is lost from here on, the image may be why.
    /// Returns before the edge has heard of it; what was told before a loss is heard.
    /// </summary>
    ValueTask StartedAsync(Ticket ticket);

    /// <summary>Delivers an outcome and ends the claim; the outcome stays the caller's to dispose.</summary>
    /// <returns>False when nobody waits for it any more, so that it was thrown away.</returns>
    /// <exception cref="IOException">The edge cannot be reached; whether it has the outcome is unknown.</exception>
    Task<bool> DeliverAsync(Ticket ticket, ConversionOutcome outcome, CancellationToken cancellationToken);

    /// <summary>
    /// Gives a claim up without an outcome, as the ticket goes back to the queue. The edge has heard of it then, or
    /// will hear of it in the session, and enqueues the ticket again.
    /// </summary>
    ValueTask GiveUpAsync(Ticket ticket);
}

/// <summary>What came of a fetch.</summary>
public enum FetchAnswer
{
    /// <summary>The ticket is this worker's, and here are the bytes.</summary>
    Granted,

    /// <summary>Nobody waits for it any more: answered, hung up or past its deadline. Complete the lease.</summary>
    Gone,

    /// <summary>Another worker that lives has it. Complete the lease: the edge sees to it.</summary>
    Taken,

    /// <summary>The edge finds this worker slow: release the lease with delay, others are quicker.</summary>
    Later,
}

/// <summary>
/// The answer to a fetch. No record, as a copy of it would give its bytes back a second time.
/// </summary>
/// <param name="answer">What it is.</param>
/// <param name="source">The encoded image; valid until disposed. Empty unless granted.</param>
/// <param name="watermark">The encoded watermark; empty when there is none.</param>
/// <param name="remaining">How long its caller still waits; zero unless granted.</param>
/// <param name="release">Gives the bytes back; called once.</param>
public sealed class Fetched(
    FetchAnswer answer, ReadOnlyMemory<byte> source = default, ReadOnlyMemory<byte> watermark = default,
    TimeSpan remaining = default, Action? release = null) : IDisposable
{
    private int _released;

    /// <summary>What it is.</summary>
    public FetchAnswer Answer { get; } = answer;

    /// <summary>The encoded image; valid until disposed. Empty unless granted.</summary>
    public ReadOnlyMemory<byte> Source { get; } = source;

    /// <summary>The encoded watermark; empty when there is none.</summary>
    public ReadOnlyMemory<byte> Watermark { get; } = watermark;

    /// <summary>How long its caller still waits; zero unless granted.</summary>
    public TimeSpan Remaining { get; } = remaining;

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _released, 1) == 0) release?.Invoke();
    }
}

/// <summary>Who a worker is.</summary>
/// <param name="Name">For people: the machine's name unless told otherwise.</param>
/// <param name="Instance">UUID of this start of it: two workers of one name are two workers.</param>
/// <param name="Build">What its kernels call themselves.</param>
/// <param name="Kernels">Images it converts at the same time.</param>
public sealed record WorkerIdentity(string Name, Guid Instance, string Build, int Kernels)
{
    /// <summary>Its object store's name, as <see cref="Objects.StoreIdentity"/> has it; null: not told.</summary>
    public string? Store { get; init; }
}
