using Microsoft.Data.Sqlite;
using Millrace.Core.Usage;
using Millrace.Sqlite;

namespace Millrace.Ledger.Sqlite;

/// <summary>
/// The single writer of the ledger file. Prunes expired rows and rolls up old hours between transactions.
/// </summary>
internal sealed class LedgerWriter : GroupCommitWriter
{
    // Maximum number of changes per transaction. Each change is an entire usage batch.
    private const int ChangesPerTransactionMax = 64;

    // Maximum number of queued changes. Further callers wait until the queue has capacity.
    private const int WaitingMax = 256;

    /// <summary>Maximum number of rows pruned per transaction, which limits the delay for pending writes.</summary>
    private const int PruneRowsMax = 2_000;

    private static readonly TimeSpan PruneEvery = TimeSpan.FromHours(1);

    private readonly LedgerFile _file;
    private readonly LedgerTables _tables;
    private readonly LedgerRollUp _rollUp;
    private readonly TimeSpan _keep;
    private readonly TimeProvider _time;
    private readonly Action<string?> _reportError;
    private Exception? _maintenanceError;
    private long? _prunedAt;

    /// <summary>Starts the writer, which takes exclusive ownership of the file and its connection.</summary>
    /// <param name="keep">The retention period of rows.</param>
    /// <param name="tell">Invoked after each transaction with the error message, or with null on success.</param>
    public LedgerWriter(LedgerFile file, TimeSpan keep, TimeProvider time, Action<string?> tell)
        : base(file.Connection, "usage ledger", ChangesPerTransactionMax, WaitingMax)
    {
        (_file, _keep, _time, _reportError) = (file, keep, time, tell);
        _tables = new LedgerTables(file.Connection);
        _rollUp = new LedgerRollUp(file.Connection);
    }

    /// <summary>Applies a change and returns when it is durable.</summary>
    /// <param name="run">Applies the change. May be invoked again after a rollback.</param>
    /// <param name="cancellationToken">Cancels the wait. The change may still be applied.</param>
    /// <exception cref="UsageLedgerException">The write failed. The change may still have been stored.</exception>
    public Task DoAsync(Action<LedgerTables> run, CancellationToken cancellationToken) => ExecuteAsync(
        new Change<bool>(() =>
        {
            run(_tables);
            return true;
        }),
        cancellationToken);

    // Maintenance runs in separate transactions, so the space it frees is not rolled back if the changes fail.
    protected override void PrepareBatch(List<Change> together) =>
        _maintenanceError = TryRun(() => _file.RunMaintenance(RunMaintenance));

    protected override void OnCommitAttempted() => _reportError((Fault ?? _maintenanceError)?.Message);

    protected override Exception TranslateException(SqliteException exception, bool mayBeStored) =>
        _file.ToLedgerException(exception);

    protected override void CloseFile()
    {
        _tables.Dispose();
        _file.Dispose();
    }

    // Roll up only one hour per call to limit the delay for pending writes. At this rate, a backlog of one year takes
    // about a day.
    private void RunMaintenance()
    {
        _rollUp.RollUpNextHour(_time.GetUtcNow());
        if (_prunedAt is { } at && _time.GetElapsedTime(at) < PruneEvery) return;
        _file.Connection.Execute("BEGIN IMMEDIATE");
        var isMore = _tables.Prune(_time.GetUtcNow() - _keep, PruneRowsMax);
        _file.Connection.Execute("COMMIT");
        _prunedAt = isMore ? null : _time.GetTimestamp();
    }
}
