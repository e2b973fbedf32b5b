using Microsoft.Extensions.Logging;
using Millrace.Core.Tickets;
using Millrace.Queue.Rabbit.Health;
using Millrace.Queue.Rabbit.Links;

namespace Millrace.Queue.Rabbit.Leases;

/// <summary>
/// Maintains a consumer on one queue. It resubscribes on another node after each failure, and resubscribes when the
/// prefetch count must grow. Workers start on different nodes, so that one unresponsive node does not stall all
/// consumers of a queue. A consumer that receives no deliveries also switches nodes, which requeues any messages that
/// were assigned to the consumer but never arrived.
/// </summary>
internal sealed partial class LaneConsumer(
    string queue, Lane lane, int firstNode, RabbitBroker broker, RabbitQueueOptions options, LeaseDispatcher dispatcher,
    OpenSubscriptions open, Func<ushort> prefetch, CellMonitor cell,
    Func<LaneSubscription, LaneDelivery, Task> arrived, TimeProvider time, ILogger logger)
{
    /// <summary>The interval at which the prefetch count is compared with its target.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// A node is considered stalled if it delivers nothing for this long although the consumer has prefetch capacity
    /// and every poll finds ready messages.
    /// </summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(3);

    private readonly ConsumerNodeSelector<NodeSession> _nodes = new(firstNode, time);
    private readonly LaneMonitor _monitor = cell.GetLaneMonitor(lane);
    private long _lastDelivery;

    public Lane Lane => lane;

    // If the queue leader hangs, basic.consume can block for longer than the election of a new leader takes.
    private TimeSpan SubscribeTimeout => options.ConfirmTimeout * 2;

    /// <summary>Consumes until cancelled, then requeues the deliveries that were not leased.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            var prefetchCount = prefetch();
            if (await TrySubscribeAsync(prefetchCount, cancellationToken) is not { } subscription)
            {
                _nodes.RecordFailure();
                await WaitAsync(Task.Delay(CheckInterval, time, cancellationToken));
                continue;
            }
            await WaitUntilResubscribeAsync(subscription, prefetchCount, cancellationToken);
            if (subscription.Lost.IsCompleted) await HandleLostAsync(subscription);
            else await RetireAsync(subscription, cancellationToken.IsCancellationRequested);
        }
    }

    private async Task WaitUntilResubscribeAsync(
        LaneSubscription subscription, ushort prefetchCount, CancellationToken cancellationToken)
    {
        while (!subscription.Lost.IsCompleted && prefetch() == prefetchCount && !IsIdleOrStalled(subscription)
            && !cancellationToken.IsCancellationRequested)
        {
            await WaitAsync(Task.WhenAny(subscription.Lost, Task.Delay(CheckInterval, time, cancellationToken)));
        }
    }

    private async Task HandleLostAsync(LaneSubscription subscription)
    {
        _nodes.RecordFailure();
        LogLost(queue, await subscription.Lost);
        dispatcher.Remove(lease => lease.Subscription == subscription);
        await open.CloseAsync(subscription);
    }

    // A subscription with buffered tickets is waiting for the worker. Leaving it would use up one of their deliveries.
    private bool IsIdleOrStalled(LaneSubscription subscription) =>
        (IsSilent(subscription.IdleTime) && !dispatcher.HasBuffered(subscription)) || IsStalled(subscription);

    // Dropped deliveries are not ready messages, so only the silence reveals them. During an election, silence is
    // expected, and cancelling the consumer would block its channel.
    private bool IsSilent(TimeSpan idle) =>
        idle > options.SilenceMax || (idle > options.ActiveSilenceMax && ExpectsConversions() && _monitor.HasLeader);

    private bool ExpectsConversions() => lane == Lane.Interactive
        && Volatile.Read(ref _lastDelivery) is not 0 and var at && time.GetElapsedTime(at) < options.SilenceMax;

    // A healthy broker always delivers ready messages to a consumer that has prefetch capacity.
    private bool IsStalled(LaneSubscription subscription) =>
        subscription.IdleTime > StallTimeout && _monitor.BacklogDuration > StallTimeout;

    private void LeaveNode(LaneSubscription subscription)
    {
        var isDeaf = IsStalled(subscription);
        _nodes.RecordIdleNode(subscription.Node, isDeaf);
        if (isDeaf) LogDeaf(queue, subscription.Node.Name, _monitor.Depth);
    }

    private async Task<NodeSession> SelectNodeAsync(CancellationToken cancellationToken)
    {
        var turn = _nodes.Turn;
        for (var step = 0; step < broker.NodeCount; step++)
        {
            var node = await broker.GetConsumerNodeAsync(turn + step, cancellationToken);
            if (!_nodes.IsSuspect(node)) return node;
        }
        return await broker.GetConsumerNodeAsync(turn, cancellationToken);
    }

    private Task OnDeliveryAsync(LaneSubscription subscription, LaneDelivery delivery)
    {
        Volatile.Write(ref _lastDelivery, time.GetTimestamp());
        _nodes.RecordDelivery(subscription.Node, delivery.Deliveries > 1);
        return arrived(subscription, delivery);
    }

    private async Task<LaneSubscription?> TrySubscribeAsync(ushort prefetchCount, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource();
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var node = await SelectNodeAsync(cancellationToken);
            limit.CancelAfter(SubscribeTimeout);
            var subscription = await LaneSubscription.OpenAsync(
                node, queue, prefetchCount, OnDeliveryAsync, options, time, linked.Token);
            broker.Metrics.RecordSubscription();
            return open.TryAdd(subscription) ? subscription : null;
        }
        catch (Exception exception) when (LaneSubscription.IsChannelFailure(exception))
        {
            if (!cancellationToken.IsCancellationRequested) LogFailed(queue, exception.Message);
            if (limit.IsCancellationRequested && ExpectsConversions())
                await WaitAsync(WaitForLeaderAsync(cancellationToken));
            return null;
        }
    }

    // A subscription that reaches a hung leader stays blocked after the election, whereas a poll returns zeros. The
    // wait is limited, because a node with an outdated list of leaders returns zeros too.
    private async Task WaitForLeaderAsync(CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(SubscribeTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        // Cancelling a poll would close the cell's channel, so the last one finishes in the background.
        while (!await cell.TryPollAsync([lane], cancellationToken).WaitAsync(linked.Token)
            || _monitor.Depth + _monitor.Consumers == 0)
        {
            await Task.Delay(CheckInterval, time, linked.Token);
        }
    }

    // Buffered deliveries are requeued when the consumer switches nodes or stops, because other workers can process
    // them sooner. They stay buffered when the prefetch count increases.
    private async Task RetireAsync(LaneSubscription subscription, bool isOver)
    {
        var leaves = !isOver && IsIdleOrStalled(subscription);
        if (leaves) LeaveNode(subscription);
        await subscription.CancelConsumerAsync();
        if (leaves || isOver)
        {
            foreach (var unseen in dispatcher.Remove(lease => lease.Subscription == subscription))
                await unseen.RequeueUnleasedAsync();
        }
        open.CloseWhenIdle(subscription);
    }

    private static async Task WaitAsync(Task change)
    {
        try
        {
            await change;
        }
        catch (OperationCanceledException)
        {
            // The caller checks the cancellation token.
        }
    }

    [LoggerMessage(4110, LogLevel.Information,
        "The consumer on queue {Queue} was lost: {Reason}; switching to another node")]
    private partial void LogLost(string queue, string reason);

    [LoggerMessage(4113, LogLevel.Warning,
        "Node {Node} is not delivering from queue {Queue}, which has {Depth} ready messages. The node's replica may "
        + "be down (check with 'rabbitmqctl list_queues name online members'). Switching to another node")]
    private partial void LogDeaf(string queue, string node, long depth);

    [LoggerMessage(4111, LogLevel.Information, "Could not subscribe to queue {Queue}: {Reason}; retrying")]
    private partial void LogFailed(string queue, string reason);
}
