using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Poison;
using Millrace.Primitives;
using Millrace.Sqlite;

namespace Millrace.Queue.Sqlite;

/// <summary>
/// The embedded poison ledger for a single process. Events are stored in <c>poison.db</c> and replayed into a
/// <see cref="PoisonState"/> at startup. Queries are served from memory without blocking.
/// </summary>
public sealed partial class SqlitePoisonLedger : IPoisonLedger, IHostedService, IAsyncDisposable
{
    // The table is pruned every PruneEvery events, to at most KeptPerFingerprint rows per tracked fingerprint.
    private const int PruneEvery = 1_000;
    private const int KeptPerFingerprint = 3;

    private readonly SqliteQueueOptions _options;
    private readonly PoisonRules _rules;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private volatile PoisonState _state;
    private LockedDatabase? _file;
    private EventTable? _table;
    private QueueWriter? _writer;
    private int _sincePrune;

    /// <summary>Creates the ledger without opening it. <see cref="StartAsync"/> opens the database.</summary>
    public SqlitePoisonLedger(
        IOptions<SqliteQueueOptions> options, PoisonRules rules, TimeProvider time, ILogger<SqlitePoisonLedger> logger)
    {
        _options = options.Value;
        _rules = rules;
        _time = time;
        _logger = logger;
        _state = new PoisonState(rules);
    }

    public event Action? Changed;

    public string? LagReason => _writer is null ? "The poison ledger is not open." : null;

    /// <summary>Opens or creates the database and replays the unexpired events.</summary>
    /// <exception cref="SqliteOpenException">
    /// The database cannot be used. The message explains how to fix the problem.
    /// </exception>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        _file = QueueFile.Open(_options, "poison", EventTable.Layout);
        try
        {
            _table = new EventTable(_file.Connection);
            Prune();
            foreach (var reading in _table.Load()) Replay(reading);
            _writer = new QueueWriter(_file.Connection);
        }
        catch (SqliteException exception)
        {
            var openError = QueueFile.CreateOpenException(_file, exception);
            CloseFile();
            throw openError;
        }
        LogOpened(_file.Connection.DataSource, List().Count);
        return Task.CompletedTask;
    }

    /// <summary>
    /// Does nothing. The ledger stays open until it is disposed, which happens after its users have stopped.
    /// </summary>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Commits pending writes and closes the database.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_writer is not null) await _writer.DisposeAsync();
        CloseFile();
    }

    /// <inheritdoc/>
    /// <exception cref="IOException">
    /// The write to disk failed, and the event was not applied in memory. The message states whether the event may have
    /// been stored.
    /// </exception>
    /// <exception cref="ArgumentException">
    /// The event exceeds the size limit, for example because a name is too long.
    /// </exception>
    public async Task<PoisonVerdict> AddAsync(PoisonEvent poisonEvent, CancellationToken cancellationToken)
    {
        var state = await StoreAsync(poisonEvent, cancellationToken);
        return state.GetVerdictForEvent(poisonEvent, _time.GetUtcNow());
    }

    public PoisonVerdict GetVerdict(Fingerprint image, Fingerprint request, string tenant, WorkKind? work) =>
        _state.GetVerdict(image, request, tenant, work, _time.GetUtcNow());

    public StrikeHistory GetHistory(Fingerprint fingerprint) =>
        _state.GetHistory(fingerprint, _time.GetUtcNow());

    public IReadOnlyList<PoisonEntry> List() => _state.List(_time.GetUtcNow());

    private async Task<PoisonState> StoreAsync(PoisonEvent poisonEvent, CancellationToken cancellationToken)
    {
        var disk = _writer ?? throw new InvalidOperationException("The poison ledger is not open.");
        var state = _state;
        if (state.HasApplied(poisonEvent.EventId)) return state;
        var body = PoisonEventSerializer.Write(poisonEvent);
        var change = new Change<bool>(() => Insert(poisonEvent, body), _ => state = Apply(poisonEvent));
        await disk.ExecuteAsync(change, cancellationToken);
        return state;
    }

    // Runs only on the writer thread. The exchange is a full fence, so a new handler sees the state or is called.
    private PoisonState Apply(PoisonEvent poisonEvent)
    {
        var state = _state.Apply(poisonEvent);
        Interlocked.Exchange(ref _state, state);
        Changed?.Invoke();
        return state;
    }

    // Runs only on the writer thread, so the counter needs no lock.
    private bool Insert(PoisonEvent poisonEvent, byte[] body)
    {
        if (++_sincePrune >= PruneEvery) Prune();
        return _table!.Insert(poisonEvent, body);
    }

    private void Prune()
    {
        _sincePrune = 0;
        _table!.Prune(_time.GetUtcNow() - _rules.EventLifetime, KeptPerFingerprint * _rules.FingerprintsMax);
    }

    private void Replay(Result<PoisonEvent, string> reading)
    {
        if (reading.IsSuccess) _state = _state.Apply(reading.Value);
        else LogUnread(reading.Error);
    }

    private void CloseFile()
    {
        _table?.Dispose();
        _file?.Dispose();
    }

    [LoggerMessage(4010, LogLevel.Information,
        "Opened the poison ledger {Path}; {Count} images have recorded kernel crashes")]
    private partial void LogOpened(string path, int count);

    [LoggerMessage(4011, LogLevel.Warning,
        "Skipped an unreadable event in the poison ledger: {Reason}")]
    private partial void LogUnread(string reason);
}
