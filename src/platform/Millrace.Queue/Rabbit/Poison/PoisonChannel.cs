using Microsoft.Extensions.Logging;
using Millrace.Core.Poison;
using RabbitMQ.Client;

namespace Millrace.Queue.Rabbit.Poison;

/// <summary>
/// One channel to the poison log, for reading and writing. An entry is stored once it is read back: a stream delivers
/// only what a majority of its nodes has.
/// </summary>
internal sealed partial class PoisonChannel(
    IConnection connection, IChannel channel, string stream, TimeSpan timeout, TimeProvider time, ILogger logger)
{
    private const string MarkPrefix = "mark/";

    private static readonly TimeSpan ResendAfter = TimeSpan.FromSeconds(1);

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
        var channel = await connection.CreateChannelAsync(settings, cancellationToken);
        return new(connection, channel, stream, timeout, time, logger);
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
        await WriteAsync([new Entry(_mark, [0], _markRead.Task)], cancellationToken);
    }

    /// <summary>Writes events, and returns once they are read back.</summary>
    public Task StoreAsync(IReadOnlyList<PendingEvent> events, CancellationToken cancellationToken) => WriteAsync(
        [.. events.Select(one => new Entry($"{one.Event.EventId:N}", PoisonText.Write(one.Event), one.Stored.Task))],
        cancellationToken);

    /// <summary>Waits for a task.</summary>
    /// <exception cref="IOException">The channel or its consumer was lost.</exception>
    public async Task WhileOpenAsync(Task awaited, CancellationToken cancellationToken)
    {
        await Task.WhenAny(awaited, _lost.Task).WaitAsync(cancellationToken);
        if (_lost.Task.IsCompleted) throw new IOException(await _lost.Task);
    }

    private async Task WriteAsync(List<Entry> entries, CancellationToken cancellationToken)
    {
        foreach (var entry in entries) await PublishAsync(channel, entry, cancellationToken);
        var reading = WhileOpenAsync(Task.WhenAll(entries.Select(entry => entry.ReadBack)), cancellationToken);
        try
        {
            await reading.WaitAsync(ResendAfter, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            foreach (var entry in entries.Where(entry => !entry.ReadBack.IsCompleted))
                await ResendAsync(entry, cancellationToken);
            await ReadBackAsync(reading, cancellationToken);
        }
    }

    // After a partition, RabbitMQ 3.10's record of the stream can name a dead leader for good. Only the first message
    // of a channel reaches the real one then: the node sends it again when it learns who leads.
    private async Task ResendAsync(Entry entry, CancellationToken cancellationToken)
    {
        var settings = new CreateChannelOptions(
            publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true);
        await using var fresh = await connection.CreateChannelAsync(settings, cancellationToken);
        await PublishAsync(fresh, entry, cancellationToken);
    }

    // A long log takes as long as it takes: only a reader that makes no progress times out.
    private async Task ReadBackAsync(Task reading, CancellationToken cancellationToken)
    {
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

    private Task PublishAsync(IChannel over, Entry entry, CancellationToken cancellationToken) => over
        .BasicPublishAsync(
            "", stream, mandatory: false, new BasicProperties { MessageId = entry.Id, Persistent = true }, entry.Body,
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

    private sealed record Entry(string Id, byte[] Body, Task ReadBack);
}
