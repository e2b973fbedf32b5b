using System.Buffers.Binary;
using Microsoft.Data.Sqlite;
using Millrace.Core.Usage;
using Millrace.Sqlite;

namespace Millrace.Ledger.Sqlite;

/// <summary>The ledger's prepared write statements. Used only by the writer, inside its transactions.</summary>
internal sealed class LedgerTables : IDisposable
{
    private readonly Statement _put;
    private readonly Statement _putEpoch;
    private readonly Statement _prune;
    private readonly Statement _pruneEpochs;
    private readonly Statement _pruneJobs;
    private readonly Statement _putJob;
    private readonly Statement _isRolledUp;

    public LedgerTables(SqliteConnection connection)
    {
        _put = new Statement(
            connection,
            "INSERT OR REPLACE INTO usage VALUES ($tenant, $minute, $key, $lane, $class, $a, $b, $i, $o, $p)",
            "$tenant", "$minute", "$key", "$lane", "$class", "$a", "$b", "$i", "$o", "$p");

        // Accept a checkpoint only if it is more advanced than the stored one.
        _putEpoch = new Statement(
            connection,
            """
            INSERT INTO epochs VALUES ($recorder, $epoch, $began, $delivered, $reaches, $ended)
            ON CONFLICT DO UPDATE SET began_ms = excluded.began_ms, delivered = excluded.delivered,
                reaches_ms = excluded.reaches_ms, ended = excluded.ended
            WHERE (excluded.ended, excluded.delivered, excluded.reaches_ms) > (ended, delivered, reaches_ms)
            """,
            "$recorder", "$epoch", "$began", "$delivered", "$reaches", "$ended");
        _prune = new Statement(
            connection,
            """
            DELETE FROM usage WHERE (tenant, minute, key) IN (
                SELECT tenant, minute, key FROM usage WHERE minute < $before LIMIT $most)
            """,
            "$before", "$most");
        _pruneEpochs = new Statement(connection, "DELETE FROM epochs WHERE ended AND reaches_ms < $before", "$before");

        _pruneJobs = new Statement(
            connection,
            "DELETE FROM jobs WHERE minute < $before; DELETE FROM rolled_up WHERE hour < $before / 60", "$before");
        _putJob = new Statement(connection, "INSERT OR IGNORE INTO jobs VALUES ($minute, $job)", "$minute", "$job");
        _isRolledUp = new Statement(connection, "SELECT count(*) FROM rolled_up WHERE hour = $hour", "$hour");
    }

    /// <summary>
    /// Stores a batch's totals and aggregates the jobs that have not been counted yet. Idempotent: a repeated batch
    /// overwrites its totals with identical values, and its jobs are skipped.
    /// </summary>
    /// <param name="sums">The batch's totals, converted to rows.</param>
    /// <returns>
    /// The number of totals and jobs that were skipped because their hour has been rolled up and duplicates can no
    /// longer be detected.
    /// </returns>
    public int Put(UsageBatch batch, IReadOnlyCollection<LedgerRow> sums)
    {
        var (hours, jobs) = (new Dictionary<long, bool>(), new List<UsageSum>());
        var late = 0;
        foreach (var row in sums)
        {
            if (IsRolledUp(row.Sum.Minute, hours)) late++;
            else Put(row);
        }
        foreach (var job in batch.Jobs)
        {
            if (IsRolledUp(job.At, hours)) late++;
            else if (Put(job)) jobs.AddRange(job.ToSums());
        }
        var together = jobs.GroupBy(sum => (sum.Tenant, sum.Minute, sum.Lane, sum.Class))
            .Select(same => same.Aggregate(UsagePeriods.Add));
        foreach (var row in LedgerRows.CreateFromSums(batch, together)) Put(row);
        return late;
    }

    /// <summary>Inserts or replaces a row.</summary>
    private void Put(LedgerRow row)
    {
        var sum = row.Sum;
        _put.Run(
            sum.Tenant, MinuteRange.ToMinuteNumber(sum.Minute), row.Key, (int)sum.Lane, (int)sum.Class, sum.Answers,
            sum.Billable, sum.BytesIn, sum.BytesOut, sum.Pixels);
    }

    /// <summary>Stores an epoch checkpoint unless a more advanced one is already stored.</summary>
    public void Put(UsageEpoch epoch) => _putEpoch.Run(
        epoch.Recorder, epoch.Epoch, epoch.BeganAt.ToUnixTimeMilliseconds(), epoch.Delivered,
        epoch.Reaches.ToUnixTimeMilliseconds(), epoch.HasEnded ? 1 : 0);

    /// <summary>
    /// Deletes ended epochs and up to <paramref name="rowsMax"/> usage rows that are older than the specified time.
    /// </summary>
    /// <returns>True if more rows may remain to be deleted.</returns>
    public bool Prune(DateTimeOffset before, int rowsMax)
    {
        _pruneEpochs.Run(before.ToUnixTimeMilliseconds());
        if (_prune.Run(MinuteRange.ToMinuteNumber(before), rowsMax) == rowsMax) return true;

        // Delete from the rolled_up table only after the usage rows are gone. Otherwise, an hour's remaining rows would
        // be rolled up again.
        _pruneJobs.Run(MinuteRange.ToMinuteNumber(before));
        return false;
    }

    /// <summary>Marks a job as counted. Returns false if the job was already counted.</summary>
    private bool Put(UsageRecord job)
    {
        var minute = MinuteRange.ToMinuteNumber(job.At);
        return _putJob.Run(minute, GetJobFingerprint(job.Id)) == 1;
    }

    // Eight bytes are enough to distinguish the jobs of one minute, because a version 7 UUID has more than 60 random
    // bits.
    public static long GetJobFingerprint(Guid job)
    {
        Span<byte> bytes = stackalloc byte[16];
        job.TryWriteBytes(bytes);
        return BinaryPrimitives.ReadInt64LittleEndian(bytes) ^ BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]);
    }

    private bool IsRolledUp(DateTimeOffset at, Dictionary<long, bool> hours)
    {
        var hour = MinuteRange.ToMinuteNumber(at) / LedgerRollUp.HourMinutes;
        if (hours.TryGetValue(hour, out var known)) return known;
        return hours[hour] = _isRolledUp.QueryInt64(hour) > 0;
    }

    public void Dispose()
    {
        _pruneJobs.Dispose();
        _putJob.Dispose();
        _isRolledUp.Dispose();
        _put.Dispose();
        _putEpoch.Dispose();
        _prune.Dispose();
        _pruneEpochs.Dispose();
    }
}
