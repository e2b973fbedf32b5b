using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Millrace.Core.Tickets;
using Millrace.Queue.Rabbit.Links;

namespace Millrace.Queue.Rabbit.Leases;

/// <summary>
/// A stream of leases that merges one consumer per cell and requested lane through a shared dispatcher.
/// </summary>
internal sealed class LeaseStream
{
    private readonly RabbitQueueOptions _options;
    private readonly LeaseCredit _credit;
    private readonly bool _reservesSlot;
    private readonly TicketReader _reader;
    private readonly QueueMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly int _offset;
    private readonly Func<int, Lane, LaneMonitor> _getMonitor;
    private readonly LeaseDispatcher _dispatcher;
    private readonly LaneConsumer[] _consumers;

    public LeaseStream(
        RabbitBroker broker, RabbitQueueOptions options, IReadOnlyList<Lane> lanes, LeaseCredit credit,
        TicketReader reader, OpenSubscriptions open, Func<int, Lane, LaneMonitor> pulse, QueueMetrics metrics,
        int offset, TimeProvider time, ILogger logger)
    {
        _options = options;
        _credit = credit;
        _reservesSlot = lanes.Contains(Lane.Interactive);
        _reader = reader;
        _time = time;
        _metrics = metrics;
        _offset = offset;
        _getMonitor = pulse;
        _dispatcher = new LeaseDispatcher(options.Cells, _reservesSlot, time);
        _consumers =
        [
            .. from cell in Enumerable.Range(0, options.Cells)
               from lane in lanes
               select new LaneConsumer(
                   broker.Topology.GetQueueName(cell, lane), RabbitTopology.GetPreferredNode(cell, lane) + offset,
                   broker, options,
                   _dispatcher, open, () => GetPrefetchCount(cell, lane), pulse(cell, lane),
                   (subscription, delivery) => OnDeliveryAsync(cell, lane, subscription, delivery), time, logger),
        ];
    }

    /// <summary>Yields leases until cancelled.</summary>
    public async IAsyncEnumerable<RabbitLease> RunAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var watching = _credit.Watch(_dispatcher.NotifyChanged);
        var consuming = Task.WhenAll(
            _consumers.Select(consumer => consumer.RunAsync(stop.Token)));
        try
        {
            while (!cancellationToken.IsCancellationRequested)
            {
                var wake = _dispatcher.WaitForChangeAsync();
                if (_dispatcher.TryTake(_credit.Tickets) is { } lease) yield return lease;
                else await await Task.WhenAny(wake, consuming);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await consuming;
        }
    }

    // Slow lanes cannot use the slot reserved for interactive work, so they prefetch one message fewer.
    private ushort GetPrefetchCount(int cell, Lane lane)
    {
        var credit = _reservesSlot && lane.IsSlow() ? Math.Max(1, _credit.Tickets - 1) : _credit.Tickets;
        Span<bool> isBusy = stackalloc bool[_options.Cells];
        for (var i = 0; i < isBusy.Length; i++) isBusy[i] = _getMonitor(i, lane).HasRecentBacklog;
        return PrefetchAllocator.GetPrefetchCount(credit, isBusy, cell, _offset);
    }

    private async Task OnDeliveryAsync(int cell, Lane lane, LaneSubscription subscription, LaneDelivery delivery)
    {
        if (await _reader.ReadAsync(cell, lane, subscription, delivery) is not { } ticket) return;
        _dispatcher.Add(cell, new RabbitLease(subscription, delivery, ticket, _dispatcher, _metrics, _time));
    }
}
