using Millrace.Core.Tickets;
using Millrace.Queue.Rabbit.Links;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Rabbit.Health;

/// <summary>Polls the queues of one cell, with a timeout on each poll, and reports their latest state.</summary>
internal sealed class CellMonitor(int cell, RabbitBroker broker, RabbitQueueOptions options, TimeProvider time)
    : IAsyncDisposable
{
    // Number of consecutive failed polls after which the cell is unhealthy. A single failure may only mean that one
    // node went down.
    private const int FailuresMax = 2;

    // Every process polls every cell, so a large fleet would otherwise keep the brokers busy with empty queues.
    private const int IdleLaneRounds = 4;

    private readonly LaneMonitor[] _lanes =
        [.. Lanes.All.Select(lane => new LaneMonitor(broker.Topology.GetMaxLength(lane), time))];

    // A channel supports one request at a time.
    private readonly SemaphoreSlim _polling = new(1);
    private volatile int _failures;
    private volatile bool _hasPolledAll;
    private int _turn;
    private IChannel? _channel;

    /// <summary>The zero-based index of the cell.</summary>
    public int Number => cell;

    /// <summary>Returns the monitor for a lane's queue. Publishers and consumers also report to this monitor.</summary>
    public LaneMonitor GetLaneMonitor(Lane lane) => _lanes[(int)lane];

    /// <summary>Returns the most recently observed health of the cell.</summary>
    public CellHealth GetHealth()
    {
        var reason = broker.UnavailableReason
            ?? (Array.Exists(_lanes, lane => lane.IsConfirmOverdue)
                ? "RabbitMQ publisher confirms are timing out. The quorum queues may have no leader."
                : _failures >= FailuresMax ? "The RabbitMQ queues are not responding. They may have no leader."
                : "");
        var isBacklogKnown = _hasPolledAll && _failures < FailuresMax;
        return new CellHealth(cell, reason.Length == 0, reason, [.. Lanes.All.Select(GetLaneHealth)])
        {
            IsBacklogKnown = isBacklogKnown,
            Alarm = broker.Alarm,
        };
    }

    /// <summary>Polls the queues until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        for (var round = 0; !cancellationToken.IsCancellationRequested; round = (round + 1) % IdleLaneRounds)
        {
            try
            {
                await TryPollAsync(round == 0 || _failures > 0 ? Lanes.All : GetActiveLanes(), cancellationToken);
                await Task.Delay(options.HealthInterval, time, cancellationToken);
            }
            catch (OperationCanceledException)
            {
                // The ticket queue is shutting down.
            }
        }
    }

    /// <summary>Updates the monitors of the given lanes now. Returns false if the broker did not respond.</summary>
    public async Task<bool> TryPollAsync(IReadOnlyList<Lane> lanes, CancellationToken cancellationToken)
    {
        // A cancelled lease stream can outlive this monitor and its semaphore.
        cancellationToken.ThrowIfCancellationRequested();
        await _polling.WaitAsync(cancellationToken);
        try
        {
            await PollAsync(lanes, cancellationToken);
            return _failures == 0;
        }
        finally
        {
            _polling.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        // Wait for a poll that a lease stream started.
        await _polling.WaitAsync(CancellationToken.None);
        await DropChannelAsync();
        _polling.Dispose();
    }

    private LaneHealth GetLaneHealth(Lane lane)
    {
        var monitor = GetLaneMonitor(lane);
        return new(lane, monitor.Depth, monitor.OldestAge)
        {
            Consumers = monitor.RecentConsumers,
            IsDrained = monitor.IsDrained,
        };
    }

    private Lane[] GetActiveLanes() =>
        [.. Lanes.All.Where(lane => lane == Lane.Interactive || GetLaneMonitor(lane).IsActive)];

    private async Task PollAsync(IReadOnlyList<Lane> lanes, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(options.CallTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            _channel ??= await (await broker.GetConsumerNodeAsync(cell + _turn, linked.Token)).OpenChannelAsync(
                linked.Token);
            foreach (var lane in lanes)
            {
                var state = await GetStateAsync(_channel, broker.Topology.GetQueueName(cell, lane), linked.Token);
                GetLaneMonitor(lane).Depth = state.MessageCount;
                GetLaneMonitor(lane).Consumers = state.ConsumerCount;
            }
            _failures = 0;
            _hasPolledAll |= lanes.Count == Lanes.All.Count;
        }
        catch (Exception exception) when (exception
            is RabbitMQClientException or OperationCanceledException or TimeoutException or IOException
            or ObjectDisposedException or InvalidOperationException or QueueMismatchException)
        {
            if (!cancellationToken.IsCancellationRequested) _failures++;
            _turn++;
            // Discard the channel, because a late reply would be mistaken for the reply to the next request.
            await DropChannelAsync();
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private async Task<QueueDeclareOk> GetStateAsync(
        IChannel channel, string queue, CancellationToken cancellationToken)
    {
        try
        {
            return await channel.QueueDeclarePassiveAsync(queue, cancellationToken);
        }
        catch (OperationInterruptedException exception) when (QueueDeclaration.IsMissing(exception))
        {
            // Edges do not publish to an unhealthy cell, so no publisher would redeclare the queue.
            var node = await broker.GetConsumerNodeAsync(cell + _turn, cancellationToken);
            await broker.RedeclareAsync(queue, node, cancellationToken);
            throw;
        }
    }

    private async ValueTask DropChannelAsync()
    {
        if (_channel is not { } dropped) return;
        _channel = null;
        try
        {
            await dropped.CloseAsync(Constants.ReplySuccess, "closed", abort: true, CancellationToken.None)
                .WaitAsync(options.CallTimeout, time);
        }
        catch (Exception exception) when (exception is TimeoutException or RabbitMQClientException or IOException)
        {
            // The channel will be closed together with its connection.
        }
    }
}
