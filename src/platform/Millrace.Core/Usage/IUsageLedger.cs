namespace Millrace.Core.Usage;

/// <summary>
/// Stores the usage totals that tenants can query. The ledger is eventually consistent: reads may lag, but usage is
/// never counted twice. Invoices are based on the raw records, not on the ledger. Safe for concurrent use by multiple
/// threads and processes. Throws <see cref="UsageLedgerException"/> when its own retries are exhausted.
/// </summary>
public interface IUsageLedger
{
    /// <summary>
    /// Stores a batch and returns when all of it is stored. Idempotent: batches can be repeated, partially written or
    /// reordered.
    /// </summary>
    Task PutAsync(UsageBatch batch, CancellationToken cancellationToken);

    /// <summary>
    /// Returns a tenant's totals by minute, lane and class in chronological order, including durable jobs.
    /// </summary>
    /// <param name="from">The first minute (inclusive).</param>
    /// <param name="until">End of the range (exclusive), at most 400 days after the start.</param>
    IAsyncEnumerable<UsageSum> ReadAsync(
        string tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken);

    /// <summary>
    /// Returns the totals of <see cref="ReadAsync"/> by day. A persistent ledger reads them from stored daily totals,
    /// so that the cost does not grow with the tenant's traffic.
    /// </summary>
    /// <param name="from">The start of the first day, in UTC.</param>
    /// <param name="until">The end of the last day, at most 400 days after the start.</param>
    IAsyncEnumerable<UsageSum> ReadDaysAsync(
        string tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken) =>
        UsagePeriods.SumByDayAsync(ReadAsync(tenant, from, until, cancellationToken));

    /// <summary>
    /// Registers an epoch (one run of an edge or worker) or updates its delivery checkpoint. An older checkpoint never
    /// replaces a newer one.
    /// </summary>
    Task PutEpochAsync(UsageEpoch epoch, CancellationToken cancellationToken);

    /// <summary>Returns the latest checkpoint of each registered epoch.</summary>
    /// <param name="endedAfter">Epochs that ended before this time may be omitted.</param>
    IAsyncEnumerable<UsageEpoch> ListEpochsAsync(DateTimeOffset endedAfter, CancellationToken cancellationToken);
}

/// <summary>
/// The delivery checkpoint of an epoch, which is one run of a recorder (an edge or worker) from startup to exit.
/// </summary>
/// <param name="Epoch">The startup time in Unix milliseconds, which identifies the epoch.</param>
/// <param name="BeganAt">When the epoch started, according to the recorder's clock.</param>
/// <param name="Delivered">Sequence number of the last delivered record, or 0 if there is none.</param>
/// <param name="Reaches">
/// The time up to which all records have been delivered. Durable jobs are an exception because they use the timestamp
/// of their outcome: if a worker crashes before recording a finished job, another worker records the job, possibly
/// hours later.
/// </param>
/// <param name="HasEnded">Whether the epoch has delivered its last record.</param>
public sealed record UsageEpoch(
    string Recorder, long Epoch, DateTimeOffset BeganAt, long Delivered, DateTimeOffset Reaches, bool HasEnded)
{
    /// <summary>
    /// How far the object store's clock was ahead of the recorder's clock at the last measurement, or null if it was
    /// not measured. The checkpoint in the object store includes this value; a ledger may omit it.
    /// </summary>
    public TimeSpan? ClockOffset { get; init; }

    /// <summary>
    /// Returns whether this checkpoint is more advanced than another checkpoint of the same epoch. The checkpoints of
    /// an epoch are totally ordered.
    /// </summary>
    public bool IsAheadOf(UsageEpoch other) =>
        (HasEnded, Delivered, Reaches).CompareTo((other.HasEnded, other.Delivered, other.Reaches)) > 0;
}

/// <summary>Thrown when a usage ledger operation fails.</summary>
public sealed class UsageLedgerException : Exception
{
    public UsageLedgerException(string message, Exception? inner = null) : base(message, inner)
    {
    }
}
