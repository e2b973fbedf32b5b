using System.Runtime.CompilerServices;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Tickets;
using Millrace.Sqlite;

namespace Millrace.Queue.Sqlite;

/// <summary>
/// The embedded queue for a single process, with one cell. Interactive and heavy tickets are held in memory,
/// because their client connections do not outlive the process. Bulk and webhook tickets are stored in <c>queue.db</c>.
/// A stored ticket's delivery count is written before the ticket is delivered, so <see cref="ILease.Deliveries"/>
/// includes deliveries to a process that crashed. Enqueued tickets survive a power failure. The latest leases and
/// completions may not, in which case those tickets are redelivered.
/// </summary>
public sealed partial class SqliteTicketQueue : ITicketQueue, IHostedService, IAsyncDisposable
{
    private readonly SqliteQueueOptions _options;
    private readonly QueueMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly TicketTrace _trace;
    private readonly LeaseDispatcher _dispatcher;
    private LockedDatabase? _file;
    private TicketTable? _table;
    private QueueWriter? _writer;

    /// <summary>Creates the queue without opening it. <see cref="StartAsync"/> opens the database.</summary>
    public SqliteTicketQueue(
        IOptions<SqliteQueueOptions> options, QueueMetrics metrics, TimeProvider time, ILoggerFactory logs)
    {
        _options = options.Value;
        _metrics = metrics;
        _time = time;
        _logger = logs.CreateLogger<SqliteTicketQueue>();
        _trace = new TicketTrace(logs);
        _dispatcher = new LeaseDispatcher(_options, time);
        metrics.Observe(() => Health);
    }

    public IReadOnlyList<CellHealth> Health
    {
        get
        {
            var fault = _writer is null ? "The queue is not open." : _writer.Fault?.Message ?? "";
            return [new CellHealth(0, fault.Length == 0, fault, _dispatcher.GetLaneHealth())];
        }
    }

    /// <summary>Whether the last transaction was synced to disk.</summary>
    internal bool WasSynced => GetWriter().WasSynced;

    /// <summary>Opens or creates the database and loads the stored tickets.</summary>
    /// <exception cref="SqliteOpenException">
    /// The database cannot be used. The message explains how to fix the problem.
    /// </exception>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        _file = QueueFile.Open(_options, "queue", TicketTable.Layout);
        try
        {
            _table = new TicketTable(_file.Connection);
            var stored = _table.Load();
            _dispatcher.Load(stored);
            _writer = new QueueWriter(_file.Connection);
            LogOpened(_file.Connection.DataSource, stored.Count);
        }
        catch (SqliteException exception)
        {
            var openError = QueueFile.CreateOpenException(_file, exception);
            CloseFile();
            throw openError;
        }
        return Task.CompletedTask;
    }

    /// <summary>
    /// Does nothing. The queue stays open until it is disposed, which happens after its users have stopped.
    /// </summary>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Ends all lease streams, commits pending writes and closes the database. Stored tickets that are still leased are
    /// redelivered after the next startup.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        _dispatcher.Close();
        if (_writer is not null) await _writer.DisposeAsync();
        CloseFile();
    }

    /// <inheritdoc/>
    /// <exception cref="IOException">
    /// The write to disk failed (durable lanes only). The message states whether the ticket may have been stored.
    /// </exception>
    /// <exception cref="ArgumentOutOfRangeException">The ticket's cell is not 0.</exception>
    public async Task<EnqueueOutcome> EnqueueAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(ticket.Cell, 0);
        cancellationToken.ThrowIfCancellationRequested();
        var isStored = ticket.Lane.IsDurable()
            ? await TryStoreAsync(ticket, cancellationToken)
            : _dispatcher.TryAdd(ticket);
        if (isStored) _metrics.RecordEnqueued(ticket.Lane);
        else _metrics.RecordRejected(ticket.Lane);
        return isStored ? EnqueueOutcome.Stored : EnqueueOutcome.Full;
    }

    public async IAsyncEnumerable<ILease> LeaseAsync(
        IReadOnlyList<Lane> lanes, LeaseCredit credit, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfZero(lanes.Count, nameof(lanes));
        var subscriber = new LeaseSubscriber(lanes, credit);
        using var watching = credit.Watch(_dispatcher.Match);
        while (await _dispatcher.TakeAsync(subscriber, cancellationToken) is { } taken)
        {
            if (await DeliverAsync(subscriber, taken) is not { } lease) continue;
            if (cancellationToken.IsCancellationRequested)
            {
                await lease.ReleaseAsync(TimeSpan.Zero);
                yield break;
            }
            _metrics.RecordLeased(taken.Lane);
            yield return lease;
        }
    }

    internal async ValueTask<bool> CompleteAsync(LeaseSubscriber subscriber, WaitingTicket held)
    {
        if (_dispatcher.IsClosed) return false;
        if (held.Lane.IsDurable() && !await TryDeleteAsync(subscriber, held)) return false;
        _dispatcher.Free(subscriber, held.Lane);
        _metrics.RecordCompleted(held.Lane);
        return true;
    }

    internal void Release(LeaseSubscriber subscriber, WaitingTicket held, TimeSpan delay)
    {
        _dispatcher.Requeue(subscriber, held, delay);
        _metrics.RecordReleased(held.Lane);
    }

    private async Task<bool> TryStoreAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        var (lane, body) = (ticket.Lane, TicketSerializer.Write(ticket));
        var enqueuedMs = _time.GetUtcNow().ToUnixTimeMilliseconds();
        var disk = GetWriter();
        if (!_dispatcher.TryReserve(lane)) return false;
        var change = new Change<long>(
            () => _table!.Insert(lane, enqueuedMs, body), order => _dispatcher.AddStored(lane, order))
        {
            Failed = () => _dispatcher.Unreserve(lane),
        };
        await disk.ExecuteAsync(change, cancellationToken);
        return true;
    }

    private SqliteLease CreateLease(LeaseSubscriber subscriber, WaitingTicket held, Ticket ticket)
    {
        _trace.Leased(ticket, held.Deliveries);
        return new SqliteLease(this, subscriber, held, ticket);
    }

    private async ValueTask<ILease?> DeliverAsync(LeaseSubscriber subscriber, WaitingTicket taken)
    {
        var held = taken with { Deliveries = taken.Deliveries + 1 };
        if (held.Ticket is { } ticket) return CreateLease(subscriber, held, ticket);
        try
        {
            var change = new Change<MarkedTicket>(() => _table!.MarkDelivered(held.Order)) { IsSynced = false };
            var marked = await GetWriter().ExecuteAsync(change, CancellationToken.None);
            if (marked.Ticket is { } read)
                return CreateLease(subscriber, held with { Deliveries = marked.Deliveries }, read);
            if (marked.Reason.Length > 0) LogParked(held.Lane, marked.Reason);
            _dispatcher.Free(subscriber, held.Lane);
        }
        catch (IOException exception)
        {
            LogNotWritten(exception, "leased", held.Lane);
            _dispatcher.Requeue(subscriber, taken, _options.RetryDelay);
        }
        catch (ObjectDisposedException) when (_dispatcher.IsClosed)
        {
            // The queue was closed. The ticket remains on disk, and the lease stream ends when the consumer requests
            // the next ticket.
        }
        return null;
    }

    private async Task<bool> TryDeleteAsync(LeaseSubscriber subscriber, WaitingTicket held)
    {
        try
        {
            var change = new Change<bool>(() => DeleteTicket(held.Order)) { IsSynced = false };
            return await GetWriter().ExecuteAsync(change, CancellationToken.None);
        }
        catch (IOException exception)
        {
            LogNotWritten(exception, "completed", held.Lane);
            _dispatcher.Requeue(subscriber, held, _options.RetryDelay);
            throw;
        }
        catch (ObjectDisposedException) when (_dispatcher.IsClosed)
        {
            return false;
        }
    }

    private bool DeleteTicket(long order)
    {
        _table!.Delete(order);
        return true;
    }

    private QueueWriter GetWriter() => _writer ?? throw new InvalidOperationException("The queue is not open.");

    private void CloseFile()
    {
        _table?.Dispose();
        _file?.Dispose();
    }

    [LoggerMessage(4000, LogLevel.Information, "Opened the queue database {Path} with {Count} stored tickets")]
    private partial void LogOpened(string path, int count);

    [LoggerMessage(4001, LogLevel.Error,
        "An invalid message in the {Lane} queue was moved to the 'parked' table: {Reason}")]
    private partial void LogParked(Lane lane, string reason);

    [LoggerMessage(4002, LogLevel.Error,
        "A message in the {Lane} queue could not be marked as {What}; it will be redelivered after the retry delay")]
    private partial void LogNotWritten(Exception exception, string what, Lane lane);
}
