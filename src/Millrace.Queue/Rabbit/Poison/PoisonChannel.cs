using Microsoft.Extensions.Logging;
using Millrace.Core.Poison;
using RabbitMQ.Client;

namespace Millrace.Queue.Rabbit.Poison;

/// <summary>
/// One channel to the poison log, for reading and writing. An entry is stored once it is read back: a stream delivers
/// only what a majority of its nodes has.
/// </summary>
internal sealed partial class PoisonChannel(
    IChannel channel, string stream, TimeSpan timeout, TimeProvider time, ILogger logger)
{
    private const string MarkPrefix = "mark/";

    private readonly string _mark = $"{MarkPrefix}{Guid.CreateVersion7(time.GetUtcNow()):N}";
    private readonly TaskCompletionSource _markRead = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<string> _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _entriesRead;

    /// <summary>Opens it; it ends with its connection.</summary>
    public static async Task<PoisonChannel> OpenAsync(
        IConnection connection, string stream, TimeSpan timeout, TimeProvider time, ILogger logger,
        CancellationToken cancellationToken)
    {
        // With confirms on, the node sends an entry again when the stream's leader changes.
        var settings = new CreateChannelOptions(
            publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: false);
        return new(await connection.CreateChannelAsync(settings, cancellationToken), stream, timeout, time, logger);
    }

    /// <summary>
    /// Subscribes, and returns once all that was stored before has been read: it writes a mark and waits for it.
    /// </summary>
    public async Task CatchUpAsync(Action<PoisonEvent> apply, CancellationToken cancellationToken)
    {
        channel.ChannelShutdownAsync += (_, shutdown) =>
        {
            _lost.TrySetResult(shutdown.ReplyText);
            return Task.CompletedTask;
        };
        await PoisonReader.SubscribeAsync(
            channel, stream, (offset, id, body) => Read(offset, id, body, apply), _lost, cancellationToken);
        await PublishAsync(_mark, new byte[] { 0 }, cancellationToken);
        await ReadBackAsync(_markRead.Task, cancellationToken);
    }

    /// <summary>Writes events, and returns once they are read back.</summary>
    public async Task StoreAsync(IReadOnlyList<PendingEvent> events, CancellationToken cancellationToken)
    {
        foreach (var (happened, _) in events)
            await PublishAsync($"{happened.EventId:N}", PoisonText.Write(happened), cancellationToken);
        await WhileOpenAsync(Task.WhenAll(events.Select(pending => pending.Stored.Task)), cancellationToken)
            .WaitAsync(timeout, time, cancellationToken);
    }

    /// <summary>Waits for a task.</summary>
    /// <exception cref="IOException">The channel or its consumer was lost.</exception>
    public async Task WhileOpenAsync(Task awaited, CancellationToken cancellationToken)
    {
        await Task.WhenAny(awaited, _lost.Task).WaitAsync(cancellationToken);
        if (_lost.Task.IsCompleted) throw new IOException(await _lost.Task);
    }

    // A long log takes as long as it takes: only a reader that makes no progress times out.
    private async Task ReadBackAsync(Task read, CancellationToken cancellationToken)
    {
        var reading = WhileOpenAsync(read, cancellationToken);
        while (true)
        {
            var before = Volatile.Read(ref _entriesRead);
            try
            {
                await reading.WaitAsync(timeout, time, cancellationToken);
                return;
            }
            catch (TimeoutException) when (Volatile.Read(ref _entriesRead) != before)
            {
                // Still reading.
            }
        }
    }

    private Task PublishAsync(string id, ReadOnlyMemory<byte> body, CancellationToken cancellationToken) => channel
        .BasicPublishAsync(
            "", stream, mandatory: false, new BasicProperties { MessageId = id, Persistent = true }, body,
            cancellationToken)
        .AsTask().WaitAsync(timeout, time, cancellationToken);

    private void Read(long offset, string? id, ReadOnlySpan<byte> body, Action<PoisonEvent> apply)
    {
        Interlocked.Increment(ref _entriesRead);
        if (id == _mark) _markRead.TrySetResult();
        if (id?.StartsWith(MarkPrefix, StringComparison.Ordinal) == true) return;
        var reading = PoisonText.Read(body);
        if (reading.Event is { } happened) apply(happened);
        else LogUnread(offset, reading.Reason);
    }

    [LoggerMessage(4121, LogLevel.Warning, "An entry of the log of poison at {Offset} is passed over: {Reason}")]
    private partial void LogUnread(long offset, string reason);
}
