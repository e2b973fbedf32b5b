using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Millrace.Core.Tickets;
using Millrace.Queue.Rabbit.Health;
using Millrace.Queue.Rabbit.Links;
using Millrace.Queue.Rabbit.Members;

namespace Millrace.Queue.Rabbit.Leases;

/// <summary>
/// A stream of leases that merges one consumer per cell and requested lane through a shared dispatcher.
/// </summary>
internal sealed class LeaseStream
{
    private readonly IReadOnlyList<Lane> _lanes;
    private readonly LeaseCredit _credit;
    private readonly bool _reservesSlot;
    private readonly TicketReader _reader;
    private readonly TicketReturner _returner;
    private readonly IReadOnlyList<CellMonitor> _cells;
    private readonly MembershipGate _gate;
    private readonly QueueMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly LeaseDispatcher _dispatcher;
    private readonly LaneConsumer[] _consumers;

    public LeaseStream(
        RabbitBroker broker, RabbitQueueOptions options, IReadOnlyList<Lane> lanes, LeaseCredit credit,
        TicketReader reader, TicketReturner returner, OpenSubscriptions open, IReadOnlyList<CellMonitor> cells,
        MembershipGate gate, QueueMetrics metrics, int offset, TimeProvider time, ILogger logger)
    {
        _lanes = lanes;
        _credit = credit;
        _reservesSlot = lanes.Contains(Lane.Interactive);
        _reader = reader;
        _returner = returner;
        _cells = cells;
        _gate = gate;
        _time = time;
        _metrics = metrics;
        _dispatcher = new LeaseDispatcher(options.Cells, _reservesSlot, credit, time);
        _consumers =
        [
            .. from cell in Enumerable.Range(0, options.Cells)
               from lane in lanes
               select new LaneConsumer(
                   broker.Topology.GetQueueName(cell, lane), lane, RabbitTopology.GetPreferredNode(cell, lane) + offset,
                   broker, options, _dispatcher, open, () => GetPrefetchCount(lane), cells[cell],
                   (subscription, delivery) => OnDeliveryAsync(cell, lane, subscription, delivery), time, logger),
        ];
    }

    /// <summary>Yields leases until cancelled.</summary>
    public async IAsyncEnumerable<RabbitLease> RunAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var watching = _credit.Watch(_dispatcher.OnCreditChanged);
        var consuming = ConsumeAsync(stop.Token);
        try
        {
            while (!cancellationToken.IsCancellationRequested)
            {
                var wake = _dispatcher.WaitForChangeAsync();
                if (_dispatcher.TryTake() is { } lease) yield return lease;
                else await await Task.WhenAny(wake, consuming);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await consuming;
        }
    }

    private async Task ConsumeAsync(CancellationToken cancellationToken)
    {
        Lane[] balanced = [.. _lanes.Where(LeaseDispatcher.IsBalanced)];
        await Task.WhenAll(
        [
            .. _consumers.Select(consumer => _gate.ConsumeAsync(consumer.Lane, consumer.RunAsync, cancellationToken)),
            .. _cells.Select(cell => _returner.RunAsync(cell, balanced, _dispatcher, cancellationToken)),
        ]);
        foreach (var unleased in _dispatcher.Remove(_ => true)) await unleased.RequeueUnleasedAsync();
    }

    // Any one queue can fill the worker. Slow lanes cannot use the slot reserved for interactive work.
    private ushort GetPrefetchCount(Lane lane) => (ushort)Math.Min(
        ushort.MaxValue, _reservesSlot && lane.IsSlow() ? LaneScheduler.GetSlowSlotLimit(_credit.Peak) : _credit.Peak);

    private async Task OnDeliveryAsync(int cell, Lane lane, LaneSubscription subscription, LaneDelivery delivery)
    {
        if (await _reader.ReadAsync(cell, lane, subscription, delivery) is not { } ticket) return;
        _dispatcher.Add(new RabbitLease(subscription, delivery, ticket, _dispatcher, _metrics, _time));
    }
}
