using System.Globalization;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Tickets;
using Millrace.Queue.Rabbit.Health;
using Millrace.Queue.Rabbit.Leases;
using Millrace.Queue.Rabbit.Links;
using Millrace.Queue.Rabbit.Members;

namespace Millrace.Queue.Rabbit;

/// <summary>
/// The regional queue on RabbitMQ, with one quorum queue per cell and lane. A ticket counts as stored once a
/// majority of replicas has it on disk. While no node is reachable, calls wait and
/// <see cref="RabbitBroker.UnavailableReason"/> reports the reason.
/// </summary>
public sealed class RabbitTicketQueue : ITicketQueue, IAsyncDisposable
{
    private readonly RabbitQueueOptions _options;
    private readonly RabbitBroker _broker;
    private readonly QueueMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly RabbitPublisher _publisher;
    private readonly TicketReader _reader;
    private readonly TicketReturner _returner;
    private readonly MembershipGate _gate;
    private readonly CellMonitor[] _cells;
    private readonly OpenSubscriptions _open = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly int _offset;
    private readonly Task _watching;

    /// <summary>Creates the queue and starts polling the health of its cells.</summary>
    /// <param name="broker">The broker client. It is started separately and must outlive this queue.</param>
    /// <param name="metrics">The queue metrics, which must not be shared with another queue.</param>
    /// <param name="random">Selects the node at which this worker starts.</param>
    /// <param name="membership">Decides whether this process may use the durable lanes. Null allows them.</param>
    /// <param name="jobs">Records dead letters. Null if the process has no object store.</param>
    public RabbitTicketQueue(
        IOptions<RabbitQueueOptions> options, RabbitBroker broker, QueueMetrics metrics, TimeProvider time,
        Random random, ILoggerFactory logs, RegionMembership? membership = null, JobRepository? jobs = null)
    {
        _options = options.Value;
        _broker = broker;
        _metrics = metrics;
        _time = time;
        _logger = logs.CreateLogger<RabbitTicketQueue>();
        _publisher = new RabbitPublisher(broker, _options, time);
        _reader = new TicketReader(broker, _publisher, _options, new TicketTrace(logs), jobs, time, _logger);
        _returner = new TicketReturner(broker, _publisher, _options, time);
        _gate = new MembershipGate(membership, time);
        _offset = random.Next(1 << 16);
        _cells = [.. Enumerable.Range(0, _options.Cells).Select(cell => new CellMonitor(cell, broker, _options, time))];
        metrics.Observe(() => Health);
        _watching = Task.WhenAll(_cells.Select(cell => cell.RunAsync(_stop.Token)));
    }

    public IReadOnlyList<CellHealth> Health => [.. _cells.Select(cell => cell.GetHealth())];

    public async Task<EnqueueOutcome> EnqueueAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(ticket.Cell, _options.Cells);
        await _gate.WaitToEnqueueAsync(ticket.Lane, cancellationToken);
        var lane = _cells[ticket.Cell].GetLaneMonitor(ticket.Lane);
        var publication = new Publication(
            _broker.Topology.GetQueueName(ticket.Cell, ticket.Lane),
            RabbitTopology.GetPreferredNode(ticket.Cell, ticket.Lane),
            ticket.Id.ToString("N", CultureInfo.InvariantCulture),
            TicketSerializer.Write(ticket));
        if (!await _publisher.PublishAsync(publication, lane, cancellationToken))
        {
            _metrics.RecordRejected(ticket.Lane);
            return EnqueueOutcome.Full;
        }
        _metrics.RecordEnqueued(ticket.Lane);
        lane.RecordConfirm();
        return EnqueueOutcome.Stored;
    }

    public async IAsyncEnumerable<ILease> LeaseAsync(
        IReadOnlyList<Lane> lanes, LeaseCredit credit, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfZero(lanes.Count, nameof(lanes));
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        var stream = new LeaseStream(
            _broker, _options, lanes, credit, _reader, _returner, _open, _cells, _gate, _metrics, _offset, _time,
            _logger);
        await foreach (var lease in stream.RunAsync(ended.Token))
        {
            var ticket = lease.Ticket;
            _metrics.RecordLeased(ticket.Lane);
            var waited = _time.GetUtcNow() - (ticket.Deadline - ticket.Remaining);
            _cells[ticket.Cell].GetLaneMonitor(ticket.Lane).RecordLease(waited);
            yield return lease;
        }
    }

    /// <summary>Closes the consumer channels, which immediately requeues all leased tickets.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_stop.IsCancellationRequested) return;
        await _stop.CancelAsync();
        await _watching;
        foreach (var cell in _cells) await cell.DisposeAsync();
        await _open.DisposeAsync();
    }
}
