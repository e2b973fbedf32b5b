using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Usage;
using Millrace.Sqlite;

namespace Millrace.Ledger.Sqlite;

/// <summary>
/// An embedded usage ledger stored in <c>ledger.db</c>. Writes are idempotent and are durable when they return. One
/// process writes to the file, and other processes can read it concurrently.
/// </summary>
public sealed partial class SqliteLedger : IUsageLedger, IUsageRows, IHostedService, IAsyncDisposable
{
    private readonly SqliteLedgerOptions _options;
    private readonly LedgerHealth _health;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly SqliteLedgerReader _reading;
    private LedgerWriter? _writer;

    /// <summary>Creates a ledger for reading. Call <see cref="StartAsync"/> before storing batches.</summary>
    public SqliteLedger(
        IOptions<SqliteLedgerOptions> options, LedgerHealth health, TimeProvider time, ILogger<SqliteLedger> logger)
    {
        (_options, _health, _time, _logger) = (options.Value, health, time, logger);
        _reading = new SqliteLedgerReader(_options.Folder);
    }

    /// <summary>Opens the file for writing, creating it if necessary.</summary>
    /// <exception cref="UsageLedgerException">The file could not be opened.</exception>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        _writer = new LedgerWriter(LedgerFile.Open(_options), _options.Keep, _time, UpdateHealth);
        LogOpened(LedgerFile.GetPath(_options.Folder));
        return Task.CompletedTask;
    }

    /// <summary>
    /// Does nothing. The file stays open until disposal, so that other services can write while they stop.
    /// </summary>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Completes the pending writes and closes the file.</summary>
    public ValueTask DisposeAsync() => _writer?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">
    /// The batch has two totals for the same tenant, minute, lane and class.
    /// </exception>
    public async Task PutAsync(UsageBatch batch, CancellationToken cancellationToken)
    {
        var (sums, late) = (LedgerRows.CreateFromSums(batch, batch.Sums), 0);
        await Writer.DoAsync(tables => late = tables.Put(batch, sums), cancellationToken);
        if (late > 0) LogLate(late, batch.Recorder, batch.Epoch, LedgerRollUp.Age.TotalDays);
    }

    public IAsyncEnumerable<UsageSum> ReadAsync(
        string tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken) =>
        _reading.ReadSumsAsync(tenant, MinuteRange.Between(from, until), cancellationToken);

    public IAsyncEnumerable<UsageSum> ReadDaysAsync(
        string tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken) =>
        _reading.ReadDaysAsync(tenant, MinuteRange.BetweenDays(from, until), cancellationToken);

    public IAsyncEnumerable<UsageRow> ReadRowsAsync(
        string? tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken) =>
        _reading.ReadRowsAsync(tenant, from, until, cancellationToken);

    /// <inheritdoc/>
    /// <remarks>Also works without <see cref="StartAsync"/>, for commands that run beside a server.</remarks>
    public Task PutEpochAsync(UsageEpoch epoch, CancellationToken cancellationToken) => _writer is null
        ? Task.Run(() => PutEpochDirectly(epoch), cancellationToken)
        : _writer.DoAsync(tables => tables.Put(epoch), cancellationToken);

    public IAsyncEnumerable<UsageEpoch> ListEpochsAsync(
        DateTimeOffset endedAfter, CancellationToken cancellationToken) =>
        _reading.ListEpochsAsync(endedAfter, cancellationToken);

    /// <summary>
    /// Returns the used and maximum size of the file. Can be called while another process is writing.
    /// </summary>
    /// <exception cref="UsageLedgerException">The file is missing or unreadable.</exception>
    public LedgerSpaceUsage GetSpaceUsage()
    {
        using var file = LedgerFile.OpenForReading(_options.Folder);
        return new LedgerSpaceUsage(file.Connection.GetUsedBytes(), _options.FileBytesMax);
    }

    private LedgerWriter Writer => _writer ?? throw new InvalidOperationException("The usage ledger is not open.");

    private void PutEpochDirectly(UsageEpoch epoch)
    {
        using var file = LedgerFile.OpenForReading(_options.Folder);
        try
        {
            file.Connection.Execute("PRAGMA query_only = 0; PRAGMA synchronous = FULL");
            using var tables = new LedgerTables(file.Connection);
            tables.Put(epoch);
        }
        catch (SqliteException exception)
        {
            throw LedgerFile.ToLedgerException(LedgerFile.GetPath(_options.Folder), exception);
        }
    }

    private void UpdateHealth(string? trouble)
    {
        if (_health.Unready is null && trouble is not null) LogTrouble(trouble);
        _health.Unready = trouble;
    }

    [LoggerMessage(8500, LogLevel.Information, "Opened the usage ledger {Path}")]
    private partial void LogOpened(string path);

    [LoggerMessage(8502, LogLevel.Warning,
        "The usage ledger skipped {Count} usage totals and job records from process {Recorder} "
        + "(journal epoch {Epoch}) because they are more than "
        + "{Days} days old and may be duplicates. Invoices are not affected")]
    private partial void LogLate(int count, string recorder, long epoch, double days);

    [LoggerMessage(8501, LogLevel.Error, "Writing to the usage ledger failed: {Reason}")]
    private partial void LogTrouble(string reason);
}

/// <summary>The space usage of the ledger file.</summary>
/// <param name="BytesUsed">Bytes occupied by retained rows.</param>
/// <param name="BytesMax">The limit set by <c>Ledger:Sqlite:FileBytesMax</c>.</param>
public readonly record struct LedgerSpaceUsage(long BytesUsed, long BytesMax);
