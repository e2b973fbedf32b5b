using Microsoft.Extensions.Logging;
using Millrace.Queue.Rabbit.Links;

namespace Millrace.Queue.Rabbit.Leases;

/// <summary>
/// Maintains a consumer on one queue. It resubscribes on another node after each failure, and resubscribes when the
/// prefetch count must change. Workers start on different nodes, so that one unresponsive node does not stall all
/// consumers of a queue. A consumer that receives no deliveries also switches nodes, which requeues any messages that
/// were assigned to the consumer but never arrived.
/// </summary>
internal sealed partial class LaneConsumer(
    string queue, int firstNode, RabbitBroker broker, RabbitQueueOptions options, LeaseDispatcher dispatcher,
    OpenSubscriptions open, Func<ushort> prefetch, LaneMonitor monitor,
    Func<LaneSubscription, LaneDelivery, Task> arrived, TimeProvider time, ILogger logger)
{
    /// <summary>The interval at which the prefetch count is compared with its target.</summary>
    public static readonly TimeSpan Look = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// A node is considered stalled if it delivers nothing for this long although the consumer has prefetch capacity
    /// and every poll finds ready messages.
    /// </summary>
    public static readonly TimeSpan DeafAfter = TimeSpan.FromSeconds(3);

    private readonly ConsumerNodes<NodeSession> _nodes = new(firstNode, time);

    // If the queue leader hangs, basic.consume can block for longer than the election of a new leader takes.
    private TimeSpan SubscribeLimit => options.ConfirmTimeout * 2;

    /// <summary>Consumes until cancelled, then requeues the deliveries that were not leased.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            var wanted = prefetch();
            if (await TrySubscribeAsync(wanted, cancellationToken) is not { } subscription)
            {
                _nodes.Lose();
                await WaitAsync(Task.Delay(Look, time, cancellationToken));
                continue;
            }
            await StayAsync(subscription, wanted, cancellationToken);
            if (subscription.Lost.IsCompleted) await ForgetAsync(subscription);
            else await RetireAsync(subscription, wanted, cancellationToken.IsCancellationRequested);
        }
    }

    private async Task StayAsync(LaneSubscription subscription, ushort wanted, CancellationToken cancellationToken)
    {
        while (!subscription.Lost.IsCompleted && prefetch() == wanted && !IsSilent(subscription)
            && !cancellationToken.IsCancellationRequested)
        {
            await WaitAsync(Task.WhenAny(subscription.Lost, Task.Delay(Look, time, cancellationToken)));
        }
    }

    private async Task ForgetAsync(LaneSubscription subscription)
    {
        _nodes.Lose();
        LogLost(queue, await subscription.Lost);
        dispatcher.Remove(subscription);
        await open.CloseAsync(subscription);
    }

    private bool IsSilent(LaneSubscription subscription) =>
        subscription.Silence > options.SilenceMax || IsDeaf(subscription);

    // A healthy broker always delivers ready messages to a consumer that has prefetch capacity.
    private bool IsDeaf(LaneSubscription subscription) =>
        subscription.Silence > DeafAfter && monitor.HasTicketsFor > DeafAfter;

    private void Leave(LaneSubscription subscription)
    {
        var isDeaf = IsDeaf(subscription);
        _nodes.Leave(subscription.Node, isDeaf);
        if (isDeaf) LogDeaf(queue, subscription.Node.Name, monitor.Depth);
    }

    private async Task<NodeSession> NodeAsync(CancellationToken cancellationToken)
    {
        var turn = _nodes.Turn;
        for (var step = 0; step < broker.NodeCount; step++)
        {
            var node = await broker.ToConsumeAsync(turn + step, cancellationToken);
            if (!_nodes.IsDoubted(node)) return node;
        }
        return await broker.ToConsumeAsync(turn, cancellationToken);
    }

    private Task ArrivedAsync(LaneSubscription subscription, LaneDelivery delivery)
    {
        _nodes.Came(subscription.Node, delivery.Deliveries > 1);
        return arrived(subscription, delivery);
    }

    private async Task<LaneSubscription?> TrySubscribeAsync(ushort wanted, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource();
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var node = await NodeAsync(cancellationToken);
            limit.CancelAfter(SubscribeLimit);
            var subscription = await LaneSubscription.OpenAsync(
                node, queue, wanted, ArrivedAsync, options, time, linked.Token);
            return open.TryAdd(subscription) ? subscription : null;
        }
        catch (Exception exception) when (LaneSubscription.IsLoss(exception))
        {
            if (!cancellationToken.IsCancellationRequested) LogFailed(queue, exception.Message);
            return null;
        }
    }

    // Buffered deliveries are requeued when the consumer switches nodes, stops or lowers its prefetch count, because
    // other workers can process them sooner. They stay buffered when the prefetch count increases.
    private async Task RetireAsync(LaneSubscription subscription, ushort had, bool isOver)
    {
        var leaves = !isOver && IsSilent(subscription);
        var givesBack = leaves || isOver || prefetch() < had;
        if (leaves) Leave(subscription);
        await subscription.RetireAsync();
        if (givesBack)
        {
            foreach (var unseen in dispatcher.Remove(subscription)) await unseen.GiveBackUnseenAsync();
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
