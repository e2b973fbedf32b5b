using Millrace.Queue.Rabbit.Links;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Rabbit.Leases;

/// <summary>
/// One consumer on a dedicated channel, with a fixed prefetch count. A cancelled subscription stays open until all its
/// deliveries are acknowledged or requeued.
/// </summary>
internal sealed class LaneSubscription : IAsyncDisposable
{
    private readonly IChannel _channel;
    private readonly PrefetchWindow _window;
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
        _window = new PrefetchWindow(prefetch, time);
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
    public bool IsFull => _window.IsFull;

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
            var consumer = new DeliveryConsumer(channel, subscription, arrived);
            // The client library ignores cancellation once it has sent the request.
            subscription._tag = await channel.BasicConsumeAsync(queue, autoAck: false, consumer, cancellationToken)
                .WaitAsync(cancellationToken);
            return subscription;
        }
        catch
        {
            // Not awaited, because a channel that waits for a hung leader cannot close. The task does not fail.
            _ = subscription.DisposeAsync().AsTask();
            throw;
        }
    }

    /// <summary>Acknowledges a delivery (basic.ack). Returns false if the channel was lost.</summary>
    public ValueTask<bool> AckAsync(ulong number)
    {
        _window.RecordSettlement();
        return SendAckAsync(number);
    }

    /// <summary>
    /// Acknowledges a delivery when <see cref="OpenWindow"/> needs it, or immediately if the consumer has ended.
    /// Returns false if the channel was lost.
    /// </summary>
    public ValueTask<bool> AckLaterAsync(ulong number) => _window.TryDefer(number) ? new(IsOpen) : AckAsync(number);

    /// <summary>Sends deferred acknowledgements until the broker may deliver the given number of messages.</summary>
    /// <returns>Whether the window was full and is now open.</returns>
    public bool OpenWindow(int size)
    {
        var (wasFull, hasSent) = (IsFull, false);
        while (_window.TryTakeDue(size, out var number))
        {
            // Not awaited, so that an unresponsive node does not delay other queues. The task does not fail.
            _ = SendAckAsync(number).AsTask();
            hasSent = true;
        }
        return wasFull && hasSent;
    }

    /// <summary>
    /// Requeues a delivery (basic.nack). Returns false if the channel was lost, in which case the broker requeues the
    /// message itself.
    /// </summary>
    public ValueTask<bool> RequeueAsync(ulong number)
    {
        _window.RecordSettlement();
        return SettleAsync(stop => _channel.BasicNackAsync(number, multiple: false, requeue: true, stop));
    }

    /// <summary>
    /// Cancels the consumer and waits until all received deliveries have been handled. Outstanding deliveries can still
    /// be acknowledged or requeued afterwards.
    /// </summary>
    public async Task CancelConsumerAsync()
    {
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
        await FlushAsync();
        _isRetired = true;
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref _unsettled) == 0) _idle.TrySetResult();
    }

    /// <summary>
    /// Completes when the subscription is lost, or is cancelled and has no unacknowledged deliveries.
    /// </summary>
    public Task WhenIdleAsync() => Task.WhenAny(_idle.Task, _lost.Task);

    /// <summary>Closes the channel, which requeues all unfinished deliveries.</summary>
    public async ValueTask DisposeAsync()
    {
        await FlushAsync();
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

    private bool IsOpen => _channel.IsOpen && !_lost.Task.IsCompleted;

    private Task<bool[]> FlushAsync()
    {
        _window.StopDeferring();
        var sending = new List<Task<bool>>();
        while (_window.TryTakeDue(int.MaxValue, out var number)) sending.Add(SendAckAsync(number).AsTask());
        return Task.WhenAll(sending);
    }

    private ValueTask<bool> SendAckAsync(ulong number) =>
        SettleAsync(stop => _channel.BasicAckAsync(number, multiple: false, stop));

    private async ValueTask<bool> SettleAsync(Func<CancellationToken, ValueTask> settle)
    {
        Volatile.Write(ref _lastActivity, _time.GetTimestamp());
        var isSettled = IsOpen && await TrySettleAsync(settle);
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
            subscription._window.RecordDelivery();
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
