namespace Millrace.Core.Poison;

/// <summary>
/// The fleet-wide record of crashes caused by images. Every edge and worker holds the complete ledger in memory and
/// receives the events that the others add. Thread-safe.
/// </summary>
public interface IPoisonLedger
{
    /// <summary>Adds an event and waits until it is stored in the shared ledger and applied locally.</summary>
    /// <param name="happened">The event. Duplicates are detected by event ID and counted once.</param>
    /// <param name="cancellationToken">Cancels the wait. The event may still be stored.</param>
    /// <returns>Whether the affected image may now be processed normally, only in isolation, or not at all.</returns>
    Task<PoisonVerdict> AddAsync(PoisonEvent happened, CancellationToken cancellationToken);

    /// <summary>
    /// Returns whether a request may be processed normally, only in isolation, or not at all. Uses the in-memory state
    /// and does not block.
    /// </summary>
    /// <param name="image">The fingerprint from <see cref="Fingerprint.ForImage"/>.</param>
    /// <param name="request">The fingerprint from <see cref="Fingerprint.ForRequest"/>.</param>
    /// <param name="work">The source and output formats, or null if they are not known yet.</param>
    PoisonVerdict GetVerdict(Fingerprint image, Fingerprint request, string tenant, WorkKind? work);

    /// <summary>
    /// Returns the recorded worker crashes that would no longer count against the image if this request succeeded in an
    /// isolated process (see <see cref="PoisonEvent.Acquitted"/>). Call this method before the attempt starts.
    /// </summary>
    /// <param name="image">The fingerprint from <see cref="Fingerprint.ForImage"/>.</param>
    /// <param name="request">The fingerprint from <see cref="Fingerprint.ForRequest"/>.</param>
    IReadOnlyList<Strike> GetLiftableStrikes(Fingerprint image, Fingerprint request);

    /// <summary>Returns the crashes that currently count against a fingerprint, oldest first.</summary>
    IReadOnlyList<Strike> GetStrikes(Fingerprint fingerprint);

    /// <summary>Returns all fingerprints that currently have crashes counted against them, most recent first.</summary>
    IReadOnlyList<PoisonEntry> List();

    /// <summary>
    /// The reason why this process has not read all stored events, or null if it is up to date. Until the process
    /// catches up, it may accept images that have caused crashes elsewhere.
    /// </summary>
    string? LagReason { get; }
}

/// <summary>Specifies whether an image may be processed normally, only in isolation, or not at all.</summary>
public enum PoisonVerdict
{
    /// <summary>The image may be processed in any kernel.</summary>
    Clear,

    /// <summary>
    /// The image must be processed in isolation, in a new kernel process that exits afterwards. Either the image has
    /// one recorded crash, or its tenant has caused too many crashes with the same source and output formats.
    /// </summary>
    Suspect,

    /// <summary>The image must not be processed because it has two recorded crashes.</summary>
    Quarantined,
}

/// <summary>The cause of a kernel or worker crash. The numeric values are serialized and must not change.</summary>
public enum CrashCause
{
    /// <summary>The kernel was terminated by a signal.</summary>
    Signal = 0,

    /// <summary>The kernel exceeded the CPU time limit for one image, or stalled for that long.</summary>
    Deadline = 1,

    /// <summary>The kernel exceeded the memory limit for one image.</summary>
    Memory = 2,

    /// <summary>The kernel violated the frame protocol or exited unexpectedly.</summary>
    Protocol = 3,

    /// <summary>
    /// The worker disconnected from the edge while the image was being processed, or the kernel was killed externally.
    /// The image may not have been the cause.
    /// </summary>
    Worker = 4,
}

/// <summary>One recorded crash, counted against the fingerprint of the image that was being processed.</summary>
/// <param name="Id">The UUID of the crash, used to detect duplicate reports.</param>
/// <param name="Witness">The name of the worker or edge that observed the crash.</param>
/// <param name="At">The time of the crash, according to the observer's clock.</param>
/// <param name="Request">
/// If the worker disconnected, the <see cref="Poison.Fingerprint.ForRequest"/> fingerprint of the request in progress.
/// Null if the crash must still count after a later success: when the kernel itself crashed, or when a watermark was
/// involved (the fingerprint does not identify the watermark).
/// </param>
/// <param name="Work">
/// The source and output formats under which the crash counts toward the tenant's crash limit, or
/// <see cref="WorkKind.None"/>. Null if an older build reported the crash, which then counts for all formats.
/// </param>
public sealed record Strike(
    Guid Id, Fingerprint Fingerprint, string Tenant, CrashCause Cause, string Witness, DateTimeOffset At,
    Fingerprint? Request = null, WorkKind? Work = null);

/// <summary>A summary of the crashes recorded for one fingerprint.</summary>
/// <param name="Strikes">The number of crashes that currently count.</param>
/// <param name="Tenant">The tenant whose request caused the latest crash.</param>
/// <param name="Cause">The cause of the latest crash.</param>
/// <param name="Witness">The worker or edge that reported the latest crash.</param>
/// <param name="LastAt">The time of the latest crash.</param>
/// <param name="ExpiresAt">The time at which the latest crash stops counting.</param>
public sealed record PoisonEntry(
    Fingerprint Fingerprint, int Strikes, bool IsQuarantined, string Tenant, CrashCause Cause, string Witness,
    DateTimeOffset LastAt, DateTimeOffset ExpiresAt);
