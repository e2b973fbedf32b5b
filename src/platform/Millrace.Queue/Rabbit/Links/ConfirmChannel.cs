using System.Threading.Channels;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Rabbit.Links;

/// <summary>
/// A channel that publishes to one queue and tracks publisher confirms. A single writer ensures that sequence numbers
/// match the publish order. Messages are buffered first, so that abandoned messages can be skipped after a node hangs.
/// Each queue has its own channel, because RabbitMQ blocks the whole channel while one of its target queues has no
/// leader.
/// </summary>
internal sealed class ConfirmChannel : IAsyncDisposable
{
    private readonly IConnection _connection;
    private readonly TimeProvider _time;
    private readonly TimeSpan _writeTimeout;
    private readonly int _inFlightMax;
    private readonly Action<TimeSpan> _confirmed;
    private readonly Channel<PublishAttempt> _inbox;
    private readonly Dictionary<ulong, PublishAttempt> _unconfirmed = [];
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource<string> _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _writing;
    private ulong _next = 1;
    private ulong _oldest = 1;

    /// <summary>Starts opening the channel in the background.</summary>
    /// <param name="connection">
    /// A connection used only for publishing, because the broker blocks all traffic on a blocked connection.
    /// </param>
    /// <param name="confirmed">Called with the latency of each publisher confirm.</param>
    public ConfirmChannel(
        IConnection connection, RabbitQueueOptions options, TimeProvider time, Action<TimeSpan> confirmed)
    {
        _connection = connection;
        _time = time;
        _writeTimeout = options.CallTimeout;
        _inFlightMax = options.InFlightMax;
        _confirmed = confirmed;
        // An idle writer continues on the publisher's thread, which saves a thread switch. It never blocks.
        _inbox = Channel.CreateBounded<PublishAttempt>(
            new BoundedChannelOptions(options.InFlightMax) { AllowSynchronousContinuations = true });
        _writing = RunAsync();
    }

    /// <summary>Completes with the reason when the channel is lost.</summary>
    public Task<string> Lost => _lost.Task;

    /// <summary>
    /// Buffers a publish attempt. Returns false if the in-flight limit is reached. If the channel is lost, the attempt
    /// completes as <see cref="PublishOutcome.Unsent"/>.
    /// </summary>
    public bool TryWrite(PublishAttempt next)
    {
        lock (_lock)
        {
            if (_unconfirmed.Count >= _inFlightMax) return false;
        }
        if (_inbox.Writer.TryWrite(next)) return true;
        if (!_lost.Task.IsCompleted) return false;
        next.Finish(PublishOutcome.Unsent);
        return true;
    }

    /// <summary>Returns the age of the oldest unconfirmed message, or zero if there is none.</summary>
    public TimeSpan GetOldestUnconfirmedAge()
    {
        lock (_lock)
        {
            while (_oldest < _next && !_unconfirmed.ContainsKey(_oldest)) _oldest++;
            return _unconfirmed.TryGetValue(_oldest, out var oldest)
                ? _time.GetElapsedTime(oldest.WrittenAt)
                : TimeSpan.Zero;
        }
    }

    /// <summary>Stops publishing. Unconfirmed attempts complete as <see cref="PublishOutcome.Unknown"/>.</summary>
    public async ValueTask DisposeAsync()
    {
        await MarkLostAsync("closed");
        await _writing;
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            var channel = await OpenAsync().WaitAsync(_writeTimeout, _time);
            await foreach (var next in _inbox.Reader.ReadAllAsync(CancellationToken.None))
            {
                if (next.Publication.IsAbandoned) next.Finish(PublishOutcome.Unsent);
                else await WriteAsync(channel, next);
            }
        }
        catch (Exception exception) when (IsChannelFailure(exception))
        {
            // After a failed or timed-out publish, the sequence numbers may no longer match the broker's, so the
            // channel cannot be reused.
            await MarkLostAsync(exception.Message);
        }
    }

    private async Task<IChannel> OpenAsync()
    {
        var settings = new CreateChannelOptions(
            publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: false);
        var channel = await _connection.CreateChannelAsync(settings, _stop.Token);
        channel.BasicAcksAsync += (_, ack) => HandleConfirm(ack.DeliveryTag, ack.Multiple, PublishOutcome.Stored);
        channel.BasicNacksAsync += (_, nack) => HandleConfirm(nack.DeliveryTag, nack.Multiple, PublishOutcome.Refused);
        channel.BasicReturnAsync += (_, returned) => HandleReturn(returned.BasicProperties.MessageId);
        channel.ChannelShutdownAsync += (_, shutdown) => MarkLostAsync(shutdown.ReplyText);
        return channel;
    }

    private Task WriteAsync(IChannel channel, PublishAttempt next)
    {
        next.WrittenAt = _time.GetTimestamp();
        lock (_lock)
        {
            _unconfirmed.Add(_next++, next);
        }
        if (_lost.Task.IsCompleted) return MarkLostAsync("");
        var publication = next.Publication;
        var written = channel.BasicPublishAsync(
            "", publication.Queue, mandatory: true, publication.CreateProperties(), publication.Body, _stop.Token);
        return written.IsCompletedSuccessfully ? Task.CompletedTask : written.AsTask().WaitAsync(_writeTimeout, _time);
    }

    private Task HandleConfirm(ulong number, bool multiple, PublishOutcome end)
    {
        var now = _time.GetTimestamp();
        lock (_lock)
        {
            if (multiple)
            {
                for (; _oldest <= number; _oldest++) HandleConfirm(_oldest, end, now);
            }
            else
            {
                HandleConfirm(number, end, now);
            }
        }
        return Task.CompletedTask;
    }

    private void HandleConfirm(ulong number, PublishOutcome end, long now)
    {
        if (!_unconfirmed.Remove(number, out var confirmed)) return;
        _confirmed(_time.GetElapsedTime(confirmed.WrittenAt, now));
        confirmed.Finish(confirmed.IsReturned ? PublishOutcome.Unrouted : end);
    }

    // basic.return arrives before the confirm and carries the message ID but not the sequence number.
    private Task HandleReturn(string? id)
    {
        lock (_lock)
        {
            foreach (var returned in _unconfirmed.Values.Where(item => item.Publication.Id == id))
            {
                returned.IsReturned = true;
            }
        }
        return Task.CompletedTask;
    }

    private Task MarkLostAsync(string reason)
    {
        var isFirst = _lost.TrySetResult(reason);
        _inbox.Writer.TryComplete();
        lock (_lock)
        {
            foreach (var unconfirmed in _unconfirmed.Values)
            {
                unconfirmed.Finish(PublishOutcome.Unknown);
            }
            _unconfirmed.Clear();
        }
        while (_inbox.Reader.TryRead(out var unsent)) unsent.Finish(PublishOutcome.Unsent);
        return isFirst ? _stop.CancelAsync() : Task.CompletedTask;
    }

    private static bool IsChannelFailure(Exception exception) => exception
        is OperationCanceledException or TimeoutException or IOException
        or System.Net.Sockets.SocketException or ChannelClosedException or ObjectDisposedException
        or InvalidOperationException or RabbitMQClientException;
}
