namespace Millrace.Core.Poison;

/// <summary>
/// The fleet-wide record of crashes caused by images. Every edge and worker holds the complete ledger in memory and
/// receives the events that the others add. Thread-safe.
/// </summary>
public interface IPoisonLedger
{
    /// <summary>Adds an event and waits until it is stored for the fleet and applied locally.</summary>
    /// <param name="happened">The event. Duplicates are detected by event ID and counted once.</param>
    /// <param name="cancellationToken">Cancels the wait. The event may still be stored.</param>
    /// <returns>The new verdict for the event's fingerprint.</returns>
    Task<PoisonVerdict> AddAsync(PoisonEvent happened, CancellationToken cancellationToken);

    /// <summary>Returns the verdict for a request from the in-memory state, without blocking.</summary>
    /// <param name="image">The fingerprint from <see cref="Fingerprint.ForImage"/>.</param>
    /// <param name="request">The fingerprint from <see cref="Fingerprint.ForRequest"/>.</param>
    /// <param name="work">The kind of work, or null if it is not known yet.</param>
    PoisonVerdict GetVerdict(Fingerprint image, Fingerprint request, string tenant, WorkKind? work);

    /// <summary>
    /// Returns the worker-loss strikes that would be lifted if this request succeeded in a quarantine kernel (see
    /// <see cref="PoisonEvent.Acquitted"/>). Call this method before the attempt starts.
    /// </summary>
    /// <param name="image">The fingerprint from <see cref="Fingerprint.ForImage"/>.</param>
    /// <param name="request">The fingerprint from <see cref="Fingerprint.ForRequest"/>.</param>
    IReadOnlyList<Strike> GetLiftableStrikes(Fingerprint image, Fingerprint request);

    /// <summary>Returns all fingerprints that have active strikes, most recent first.</summary>
    IReadOnlyList<PoisonEntry> List();

    /// <summary>
    /// The reason why this process has not read all stored events, or null if it is up to date. While the process is
    /// behind, verdicts may be too lenient.
    /// </summary>
    string? LagReason { get; }
}

/// <summary>Specifies where an image may be processed.</summary>
public enum PoisonVerdict
{
    /// <summary>The image may be processed in any kernel.</summary>
    Clear,

    /// <summary>
    /// The image must be processed in a new quarantine kernel. Either the image has one strike, or its tenant has
    /// exceeded the crash budget for this kind of work.
    /// </summary>
    Suspect,

    /// <summary>The image must not be processed because it has two strikes.</summary>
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
    /// The edge lost the worker while the image was being processed, or the kernel was killed externally. The image may
    /// not have been the cause.
    /// </summary>
    Worker = 4,
}

/// <summary>One crash, counted against a fingerprint.</summary>
/// <param name="Id">The UUID of the crash, used to detect duplicate reports.</param>
/// <param name="Witness">The name of the worker or edge that observed the crash.</param>
/// <param name="At">The time of the crash, according to the observer's clock.</param>
/// <param name="Request">
/// For a lost worker, the <see cref="Poison.Fingerprint.ForRequest"/> fingerprint of the request in progress. Null if a
/// later success must not lift the strike: when the kernel itself crashed, or when a watermark was involved (the
/// fingerprint does not identify the watermark).
/// </param>
/// <param name="Work">
/// The kind of work whose crash budget is charged, or <see cref="WorkKind.None"/>. Null if an older build reported the
/// strike, in which case the strike counts against all of the tenant's work.
/// </param>
public sealed record Strike(
    Guid Id, Fingerprint Fingerprint, string Tenant, CrashCause Cause, string Witness, DateTimeOffset At,
    Fingerprint? Request = null, WorkKind? Work = null);

/// <summary>A summary of the strikes against one fingerprint.</summary>
/// <param name="Strikes">The number of active strikes.</param>
/// <param name="Tenant">The tenant whose request caused the latest strike.</param>
/// <param name="Cause">The cause of the latest strike.</param>
/// <param name="Witness">The worker or edge that reported the latest strike.</param>
/// <param name="LastAt">The time of the latest strike.</param>
/// <param name="ExpiresAt">The time at which the latest strike expires.</param>
public sealed record PoisonEntry(
    Fingerprint Fingerprint, int Strikes, bool IsQuarantined, string Tenant, CrashCause Cause, string Witness,
    DateTimeOffset LastAt, DateTimeOffset ExpiresAt);
