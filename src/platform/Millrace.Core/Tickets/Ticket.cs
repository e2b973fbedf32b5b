using System.Text.Json;

namespace Millrace.Core.Tickets;

/// <summary>
/// The queue message for one conversion. It contains everything except the image data, and is serialized as at most
/// <see cref="TicketSerializer.BytesMax"/> bytes of JSON.
/// </summary>
public sealed record Ticket
{
    /// <summary>The request ID or job ID, a version 7 UUID. Retries and hedged tickets use the same ID.</summary>
    public required Guid Id { get; init; }

    /// <summary>The tenant that submitted the image.</summary>
    public required string Tenant { get; init; }

    public required Lane Lane { get; init; }

    /// <summary>The zero-based index of the cell in which the ticket is enqueued.</summary>
    public required int Cell { get; init; }

    /// <summary>
    /// The operation and its arguments, as written by <see cref="Imaging.Conversions.OperationSerializer"/>. For a
    /// conversion, this is the canonical text of the transform.
    /// </summary>
    public required string Transform { get; init; }

    /// <summary>
    /// The location of the source image. This is the internal URL of the edge that holds the image (for example,
    /// <c>http://10.0.0.5:9000</c>), <see cref="InProcessSource"/> or <see cref="ObjectStoreSource"/>.
    /// </summary>
    public required string Source { get; init; }

    /// <summary>The SHA-256 hash of the source image, in lowercase hexadecimal.</summary>
    public required string ContentHash { get; init; }

    /// <summary>The encoded size of the source image, in bytes.</summary>
    public long SourceBytes { get; init; }

    /// <summary>The number of pixels in one frame of the source image.</summary>
    public long Pixels { get; init; }

    /// <summary>
    /// The time at which the client stops waiting, according to the clock of the edge that created the ticket.
    /// </summary>
    public DateTimeOffset Deadline { get; init; }

    /// <summary>
    /// The time from the creation of the ticket to <see cref="Deadline"/>. Unlike the deadline, this value is
    /// unaffected by clock skew.
    /// </summary>
    public TimeSpan Remaining { get; init; }

    /// <summary>
    /// The attempt number, starting at 1. A hedged ticket has the same number as the ticket it duplicates.
    /// </summary>
    public int Attempt { get; init; } = 1;

    /// <summary>The number of crashes recorded for the image when the ticket was created.</summary>
    public int Strikes { get; init; }

    /// <summary>
    /// Whether this ticket is a hedge, that is, a duplicate sent because the original is taking too long. For a
    /// durable job, an edge sends one if the original appears to be lost.
    /// </summary>
    public bool Hedge { get; init; }

    /// <summary>The client's <c>traceparent</c> header (W3C Trace Context), or null if there is none.</summary>
    public string? Trace { get; init; }

    /// <summary>Unknown fields written by a newer build, preserved unchanged. Null if there are none.</summary>
    public IReadOnlyDictionary<string, JsonElement>? Newer { get; init; }

    /// <summary>The <see cref="Source"/> value used when the edge and the worker run in the same process.</summary>
    public const string InProcessSource = "here";

    /// <summary>
    /// The <see cref="Source"/> value of a durable job. The source image and the job record are in the object store.
    /// The record lists all transforms, and the ticket contains only the first.
    /// </summary>
    public const string ObjectStoreSource = "store";
}
