using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Usage;
using Millrace.Sqlite;

namespace Millrace.Ledger.Sqlite;

/// <summary>
/// The ledger of one process, in <c>ledger.db</c>: rows written over themselves, on the disk when a put returns. Other
/// processes may read it meanwhile.
/// </summary>
public sealed partial class SqliteLedger : IUsageLedger, IUsageRows, IHostedService, IAsyncDisposable
{
    private readonly SqliteLedgerOptions _options;
    private readonly LedgerHealth _health;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly LedgerReading _reading;
    private LedgerWriter? _writer;

    /// <summary>
    /// A ledger that can be read; <see cref="StartAsync"/> opens it to be written, which one process does.
    /// </summary>
    public SqliteLedger(
        IOptions<SqliteLedgerOptions> options, LedgerHealth health, TimeProvider time, ILogger<SqliteLedger> logger)
    {
        (_options, _health, _time, _logger) = (options.Value, health, time, logger);
        _reading = new LedgerReading(_options.Folder);
    }

    /// <summary>Opens the file, or makes it.</summary>
    /// <exception cref="UsageLedgerException">It cannot be used; the message says what to do.</exception>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        _writer = new LedgerWriter(LedgerFile.Open(_options), _options.Keep, _time, Tell);
        LogOpened(LedgerFile.PathOf(_options.Folder));
        return Task.CompletedTask;
    }

    /// <summary>Does nothing: whoever uses the ledger stops before it is disposed.</summary>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Writes what waits to be written, and closes the file.</summary>
    public ValueTask DisposeAsync() => _writer?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">It has two sums of one tenant, minute, lane and class.</exception>
    public async Task PutAsync(UsageBatch batch, CancellationToken cancellationToken)
    {
        var (sums, late) = (LedgerRows.OfSums(batch, batch.Sums), 0);
        await Writer.DoAsync(tables => late = tables.Put(batch, sums), cancellationToken);
        if (late > 0) LogLate(late, batch.Recorder, batch.Epoch, LedgerRollUp.Age.TotalDays);
    }

    public IAsyncEnumerable<UsageSum> ReadAsync(
        string tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken) =>
        _reading.SumsAsync(tenant, LedgerMinutes.Between(from, until), cancellationToken);

    public IAsyncEnumerable<UsageRow> RowsAsync(
        string? tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken) =>
        _reading.RowsAsync(tenant, from, until, cancellationToken);

    public Task PutEpochAsync(UsageEpoch epoch, CancellationToken cancellationToken) =>
        Writer.DoAsync(tables => tables.Put(epoch), cancellationToken);

    public IAsyncEnumerable<UsageEpoch> EpochsAsync(DateTimeOffset endedAfter, CancellationToken cancellationToken) =>
        _reading.EpochsAsync(endedAfter, cancellationToken);

    /// <summary>How much of the room that the file may have is in use; whoever writes it meanwhile.</summary>
    /// <exception cref="UsageLedgerException">It is not there, or cannot be read.</exception>
    public LedgerRoom Room()
    {
        using var file = LedgerFile.OpenToRead(_options.Folder);
        return new LedgerRoom(file.Connection.BytesUsed(), _options.FileBytesMax);
    }

    private LedgerWriter Writer => _writer ?? throw new InvalidOperationException("The usage ledger is not open.");

    private void Tell(string? trouble)
    {
        if (_health.Unready is null && trouble is not null) LogTrouble(trouble);
        _health.Unready = trouble;
    }

    [LoggerMessage(8500, LogLevel.Information, "The usage ledger {Path} is open")]
    private partial void LogOpened(string path);

    [LoggerMessage(8502, LogLevel.Warning,
        "{Count} sums and jobs of {Recorder}, epoch {Epoch}, are left out of the usage ledger: they come over {Days} "
        + "days late, and may be in it already. Bills are made of the raw records")]
    private partial void LogLate(int count, string recorder, long epoch, double days);

    [LoggerMessage(8501, LogLevel.Error, "The usage ledger takes nothing: {Reason}")]
    private partial void LogTrouble(string reason);
}

/// <summary>Room of a ledger's file.</summary>
/// <param name="BytesUsed">By rows that are kept.</param>
/// <param name="BytesMax">As <c>Ledger:Sqlite:FileBytesMax</c> allows.</param>
public readonly record struct LedgerRoom(long BytesUsed, long BytesMax);
