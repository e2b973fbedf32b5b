using Millrace.Queue.Rabbit.Links;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Rabbit.Leases;

/// <summary>
/// One consumer on a dedicated channel, with a fixed prefetch count. Changing the prefetch count requires a new
/// subscription. The old subscription stays open until all its deliveries are acknowledged or requeued.
/// </summary>
internal sealed class LaneSubscription : IAsyncDisposable
{
    private readonly IChannel _channel;
    private readonly ushort _prefetch;
    private readonly TimeSpan _callTimeout;
    private readonly TimeProvider _time;
    private readonly TaskCompletionSource<string> _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _unsettled;
    private readonly TaskCompletionSource _cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isRetired;
    private string _tag = "";
    private long _lastActivity;

    private LaneSubscription(
        NodeSession node, IChannel channel, ushort prefetch, RabbitQueueOptions options, TimeProvider time)
    {
        Node = node;
        _prefetch = prefetch;
        _channel = channel;
        _callTimeout = options.CallTimeout;
        _time = time;
        _lastActivity = time.GetTimestamp();
        channel.ChannelShutdownAsync += (_, shutdown) => MarkLostAsync(shutdown.ReplyText);
    }

    /// <summary>Completes with the reason when the broker cancels the consumer or the channel closes.</summary>
    public Task<string> Lost => _lost.Task;

    /// <summary>The node that the consumer is connected to.</summary>
    public NodeSession Node { get; }

    /// <summary>
    /// Whether the unacknowledged deliveries have reached the prefetch count, so more messages may be waiting in the
    /// queue.
    /// </summary>
    public bool IsFull => Volatile.Read(ref _unsettled) >= _prefetch;

    /// <summary>
    /// The time since the last delivery or acknowledgement. Zero while the prefetch limit is reached.
    /// </summary>
    public TimeSpan IdleTime => IsFull ? TimeSpan.Zero : _time.GetElapsedTime(Volatile.Read(ref _lastActivity));

    /// <summary>Opens a channel and starts consuming from a queue.</summary>
    /// <param name="prefetch">Maximum number of unacknowledged deliveries.</param>
    /// <param name="arrived">The delivery handler. Deliveries are handled one at a time.</param>
    public static async Task<LaneSubscription> OpenAsync(
        NodeSession node, string queue, ushort prefetch, Func<LaneSubscription, LaneDelivery, Task> arrived,
        RabbitQueueOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        var channel = await node.OpenChannelAsync(cancellationToken);
        var subscription = new LaneSubscription(node, channel, prefetch, options, time);
        try
        {
            await channel.BasicQosAsync(0, prefetch, global: false, cancellationToken);
            subscription._tag = await channel.BasicConsumeAsync(
                queue, autoAck: false, new DeliveryConsumer(channel, subscription, arrived), cancellationToken);
            return subscription;
        }
        catch
        {
            await subscription.DisposeAsync();
            throw;
        }
    }

    /// <summary>Acknowledges a delivery (basic.ack). Returns false if the channel was lost.</summary>
    public ValueTask<bool> AckAsync(ulong number) =>
        SettleAsync(stop => _channel.BasicAckAsync(number, multiple: false, stop));

    /// <summary>
    /// Requeues a delivery (basic.nack). Returns false if the channel was lost, in which case the broker requeues the
    /// message itself.
    /// </summary>
    public ValueTask<bool> RequeueAsync(ulong number) =>
        SettleAsync(stop => _channel.BasicNackAsync(number, multiple: false, requeue: true, stop));

    /// <summary>
    /// Cancels the consumer and waits until all received deliveries have been handled. Outstanding deliveries can still
    /// be acknowledged or requeued afterwards.
    /// </summary>
    public async Task CancelConsumerAsync()
    {
        _isRetired = true;
        try
        {
            using var limit = new CancellationTokenSource(_callTimeout, _time);
            await _channel.BasicCancelAsync(_tag, noWait: false, limit.Token);
            // BasicCancelAsync can return while deliveries are still queued for the handler. The cancel-ok callback
            // runs after those deliveries.
            await Task.WhenAny(_cancelled.Task, _lost.Task).WaitAsync(limit.Token);
        }
        catch (Exception exception) when (IsChannelFailure(exception))
        {
            await MarkLostAsync(exception.Message);
        }
        if (Volatile.Read(ref _unsettled) == 0) _idle.TrySetResult();
    }

    /// <summary>
    /// Completes when the subscription is lost, or is cancelled and has no unacknowledged deliveries.
    /// </summary>
    public Task WhenIdleAsync() => Task.WhenAny(_idle.Task, _lost.Task);

    /// <summary>Closes the channel, which requeues all unacknowledged deliveries.</summary>
    public async ValueTask DisposeAsync()
    {
        await MarkLostAsync("closed");
        try
        {
            using var limit = new CancellationTokenSource(_callTimeout, _time);
            await _channel.CloseAsync(Constants.ReplySuccess, "closed", abort: true, limit.Token)
                .WaitAsync(_callTimeout, _time);
        }
        catch (Exception exception) when (IsChannelFailure(exception))
        {
            // The broker requeues the unacknowledged deliveries when it detects the lost channel.
        }
    }

    internal static bool IsChannelFailure(Exception exception) => exception
        is RabbitMQClientException or OperationCanceledException or TimeoutException or IOException
        or System.Net.Sockets.SocketException or ObjectDisposedException or InvalidOperationException
        or System.Threading.Channels.ChannelClosedException;

    private async ValueTask<bool> SettleAsync(Func<CancellationToken, ValueTask> settle)
    {
        var isSettled = _channel.IsOpen && !_lost.Task.IsCompleted && await TrySettleAsync(settle);
        Volatile.Write(ref _lastActivity, _time.GetTimestamp());
        if (Interlocked.Decrement(ref _unsettled) == 0 && _isRetired) _idle.TrySetResult();
        return isSettled;
    }

    private async ValueTask<bool> TrySettleAsync(Func<CancellationToken, ValueTask> settle)
    {
        using var limit = new CancellationTokenSource(_callTimeout, _time);
        try
        {
            await settle(limit.Token);
            return true;
        }
        catch (Exception exception) when (IsChannelFailure(exception))
        {
            return false;
        }
    }

    private Task MarkLostAsync(string reason)
    {
        _lost.TrySetResult(reason);
        return Task.CompletedTask;
    }

    private sealed class DeliveryConsumer(
        IChannel channel, LaneSubscription subscription, Func<LaneSubscription, LaneDelivery, Task> arrived)
        : AsyncDefaultBasicConsumer(channel)
    {
        public override Task HandleBasicDeliverAsync(
            string consumerTag, ulong deliveryTag, bool redelivered, string exchange, string routingKey,
            IReadOnlyBasicProperties properties, ReadOnlyMemory<byte> body, CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref subscription._unsettled);
            Volatile.Write(ref subscription._lastActivity, subscription._time.GetTimestamp());
            return arrived(subscription, LaneDelivery.From(deliveryTag, redelivered, properties, body));
        }

        public override Task HandleBasicCancelOkAsync(string consumerTag, CancellationToken cancellationToken)
        {
            subscription._cancelled.TrySetResult();
            return Task.CompletedTask;
        }

        // The broker cancels the consumer when the queue is deleted or loses its leader.
        public override Task HandleBasicCancelAsync(string consumerTag, CancellationToken cancellationToken) =>
            subscription.MarkLostAsync("the broker cancelled the consumer");
    }
}
