namespace Millrace.Core.Poison;

/// <summary>
/// The fleet-wide record of crashes caused by images. Every edge and worker holds the complete ledger in memory and
/// receives the events that the others add. Thread-safe.
/// </summary>
public interface IPoisonLedger
{
    /// <summary>
    /// Raised on any thread after the in-memory state has changed, but not when a strike or a hold expires. Handlers
    /// must not block or throw.
    /// </summary>
    event Action? Changed;

    /// <summary>Adds an event and waits until it is stored in the shared ledger and applied locally.</summary>
    /// <param name="poisonEvent">The event. Duplicates are detected by event ID and counted once.</param>
    /// <param name="cancellationToken">Cancels the wait. The event may still be stored.</param>
    /// <returns>
    /// The verdict immediately after this event in log order. Of several concurrent crashes, only the first therefore
    /// gets <see cref="PoisonVerdict.Suspect"/>.
    /// </returns>
    Task<PoisonVerdict> AddAsync(PoisonEvent poisonEvent, CancellationToken cancellationToken);

    /// <summary>
    /// Returns whether a request may be processed normally, only in isolation, or not at all. Uses the in-memory state
    /// and does not block.
    /// </summary>
    /// <param name="image">The fingerprint from <see cref="Fingerprint.ForImage"/>.</param>
    /// <param name="request">The fingerprint from <see cref="Fingerprint.ForRequest"/>.</param>
    /// <param name="work">The source and output formats, or null if they are not known yet.</param>
    PoisonVerdict GetVerdict(Fingerprint image, Fingerprint request, string tenant, WorkKind? work);

    /// <summary>Returns the current strikes of a fingerprint.</summary>
    StrikeHistory GetHistory(Fingerprint fingerprint);

    /// <summary>Returns all fingerprints that currently have crashes counted against them, most recent first.</summary>
    IReadOnlyList<PoisonEntry> List();

    /// <summary>
    /// The reason why this process has not read all stored events, or null if it is up to date. Until the process
    /// catches up, it may accept images that have caused crashes elsewhere.
    /// </summary>
    string? LagReason { get; }
}

/// <summary>A summary of the crashes recorded for one fingerprint.</summary>
/// <param name="Strikes">The number of crashes that currently count.</param>
/// <param name="Tenant">The tenant whose request caused the latest crash.</param>
/// <param name="Cause">The cause of the latest crash.</param>
/// <param name="Witness">The worker or edge that reported the latest crash.</param>
/// <param name="LastAt">The time of the latest crash.</param>
/// <param name="ExpiresAt">The time at which the latest crash stops counting.</param>
/// <param name="HeldUntil">The end of the current hold, or null if the image is not held.</param>
public sealed record PoisonEntry(
    Fingerprint Fingerprint, int Strikes, bool IsQuarantined, string Tenant, CrashCause Cause, string Witness,
    DateTimeOffset LastAt, DateTimeOffset ExpiresAt, DateTimeOffset? HeldUntil);
