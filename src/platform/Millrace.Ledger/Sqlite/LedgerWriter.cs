using Microsoft.Data.Sqlite;
using Millrace.Core.Usage;
using Millrace.Sqlite;

namespace Millrace.Ledger.Sqlite;

/// <summary>The one writer of the file; between changes it makes room, and rolls old hours up.</summary>
internal sealed class LedgerWriter : GroupWriter
{
    // A change is a whole batch.
    private const int TogetherMax = 64;

    // Whoever comes then waits for room.
    private const int WaitingMax = 256;

    /// <summary>Most rows that one transaction prunes, so that nobody waits long for it.</summary>
    private const int PruneRowsMax = 2_000;

    private static readonly TimeSpan PruneEvery = TimeSpan.FromHours(1);

    private readonly LedgerFile _file;
    private readonly LedgerTables _tables;
    private readonly LedgerRollUp _rollUp;
    private readonly TimeSpan _keep;
    private readonly TimeProvider _time;
    private readonly Action<string?> _tell;
    private Exception? _untended;
    private long? _prunedAt;

    /// <summary>Starts the writer, which alone uses the file's connection from now on.</summary>
    /// <param name="file">Is disposed with it.</param>
    /// <param name="keep">How long rows are kept.</param>
    /// <param name="time">Tells how old they are.</param>
    /// <param name="tell">Told why the last transaction failed, or null when it did not.</param>
    public LedgerWriter(LedgerFile file, TimeSpan keep, TimeProvider time, Action<string?> tell)
        : base(file.Connection, "usage ledger", TogetherMax, WaitingMax)
    {
        (_file, _keep, _time, _tell) = (file, keep, time, tell);
        _tables = new LedgerTables(file.Connection);
        _rollUp = new LedgerRollUp(file.Connection);
    }

    /// <summary>Makes a change; returns once it is on the disk.</summary>
    /// <param name="run">Makes it; may be called again after a transaction was rolled back.</param>
    /// <param name="cancellationToken">Abandons the wait; the change may still be made.</param>
    /// <exception cref="UsageLedgerException">The disk did not take it; it may be stored.</exception>
    public Task DoAsync(Action<LedgerTables> run, CancellationToken cancellationToken) => DoAsync(
        new Change<bool>(() =>
        {
            run(_tables);
            return true;
        }),
        cancellationToken);

    // Apart from the changes: what has made room stays done when they find none.
    protected override void Prepare(List<Change> together) => _untended = Try(() => _file.Tend(Tend));

    protected override void Report() => _tell((Fault ?? _untended)?.Message);

    protected override Exception Explain(SqliteException exception, bool mayBeStored) => _file.Told(exception);

    protected override void CloseFile()
    {
        _tables.Dispose();
        _file.Dispose();
    }

    // One hour at a time, so that nobody waits long for it: a year of an earlier build's rows takes a day.
    private void Tend()
    {
        _rollUp.Step(_time.GetUtcNow());
        if (_prunedAt is { } at && _time.GetElapsedTime(at) < PruneEvery) return;
        _file.Connection.Execute("BEGIN IMMEDIATE");
        var isMore = _tables.Prune(_time.GetUtcNow() - _keep, PruneRowsMax);
        _file.Connection.Execute("COMMIT");
        _prunedAt = isMore ? null : _time.GetTimestamp();
    }
}
