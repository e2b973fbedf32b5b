using Microsoft.Extensions.Logging;
using Millrace.Core.Poison;
using RabbitMQ.Client;

namespace Millrace.Queue.Rabbit.Poison;

/// <summary>
/// A channel that reads from and publishes to the poison ledger stream. An entry counts as stored once it has been read
/// back, because a stream delivers only messages that a majority of replicas has.
/// </summary>
internal sealed partial class PoisonChannel(
    IConnection connection, IChannel channel, string stream, TimeSpan timeout, TimeProvider time, ILogger logger)
{
    private const string MarkPrefix = "mark/";

    private static readonly TimeSpan ResendAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(15);

    private readonly TaskCompletionSource<string> _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Marker? _marker;
    private long _entriesRead;

    /// <summary>Opens the channel. It is closed together with its connection.</summary>
    public static async Task<PoisonChannel> OpenAsync(
        IConnection connection, string stream, TimeSpan timeout, TimeProvider time, ILogger logger,
        CancellationToken cancellationToken)
    {
        // With publisher confirms enabled, the node resends an entry when the stream leader changes.
        var settings = new CreateChannelOptions(
            publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: false);
        var channel = await connection.CreateChannelAsync(settings, cancellationToken);
        return new(connection, channel, stream, timeout, time, logger);
    }

    /// <summary>
    /// Subscribes to the stream and waits until all existing entries have been read. To detect the end of the stream,
    /// the method publishes a marker and waits to receive it.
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
        await WriteMarkerAsync(cancellationToken);
    }

    /// <summary>Publishes events and waits until they have been read back.</summary>
    public Task StoreAsync(IReadOnlyList<PendingEvent> events, CancellationToken cancellationToken) => WriteAsync(
        [.. events.Select(
            one => new Entry($"{one.Event.EventId:N}", PoisonEventSerializer.Write(one.Event), one.Stored.Task))],
        cancellationToken);

    /// <summary>
    /// Waits for a task while checking that the consumer still works. When the stream's leader changes, RabbitMQ can
    /// stop delivering without an error. Any process's marker proves delivery, so a quiet region writes few of them.
    /// </summary>
    /// <exception cref="TimeoutException">A marker was not delivered.</exception>
    public async Task WaitWhileReadingAsync(Task awaited, CancellationToken cancellationToken)
    {
        var waiting = WaitWhileOpenAsync(awaited, cancellationToken);
        while (!waiting.IsCompleted)
        {
            var before = Volatile.Read(ref _entriesRead);
            await waiting.WaitAsync(SilenceMax, time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!waiting.IsCompleted && Volatile.Read(ref _entriesRead) == before)
                await WriteMarkerAsync(cancellationToken);
        }
        await waiting;
    }

    private Task WriteMarkerAsync(CancellationToken cancellationToken)
    {
        var marker = _marker = new(
            $"{MarkPrefix}{Guid.CreateVersion7(time.GetUtcNow()):N}",
            new(TaskCreationOptions.RunContinuationsAsynchronously));
        return WriteAsync([new Entry(marker.Id, [0], marker.Read.Task)], cancellationToken);
    }

    /// <summary>Waits for a task, but fails if the channel is lost first.</summary>
    /// <exception cref="IOException">The channel or its consumer was lost.</exception>
    private async Task WaitWhileOpenAsync(Task awaited, CancellationToken cancellationToken)
    {
        await Task.WhenAny(awaited, _lost.Task).WaitAsync(cancellationToken);
        if (_lost.Task.IsCompleted) throw new IOException(await _lost.Task);
    }

    private async Task WriteAsync(List<Entry> entries, CancellationToken cancellationToken)
    {
        foreach (var entry in entries) await PublishAsync(channel, entry, cancellationToken);
        var reading = WaitWhileOpenAsync(Task.WhenAll(entries.Select(entry => entry.ReadBack)), cancellationToken);
        try
        {
            await reading.WaitAsync(ResendAfter, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            foreach (var entry in entries.Where(entry => !entry.ReadBack.IsCompleted))
                await ResendAsync(entry, cancellationToken);
            await WaitForReadBackAsync(reading, cancellationToken);
        }
    }

    // After a network partition, RabbitMQ 3.10 can permanently record a dead leader for the stream. Only the first
    // message on a channel then reaches the real leader, because the node resends that message when it discovers the
    // leader. Each resend therefore uses a new channel.
    private async Task ResendAsync(Entry entry, CancellationToken cancellationToken)
    {
        var settings = new CreateChannelOptions(
            publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true);
        await using var fresh = await connection.CreateChannelAsync(settings, cancellationToken);
        await PublishAsync(fresh, entry, cancellationToken);
    }

    // Reading a long stream can take any amount of time, so the timeout applies only when there is no progress.
    private async Task WaitForReadBackAsync(Task reading, CancellationToken cancellationToken)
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
                // The consumer is still making progress.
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
        if (id?.StartsWith(MarkPrefix, StringComparison.Ordinal) == true)
        {
            if (_marker is { } marker && id == marker.Id) marker.Read.TrySetResult();
            return;
        }
        var reading = PoisonEventSerializer.Read(body);
        if (reading.IsSuccess) apply(reading.Value);
        else LogUnread(offset, reading.Error);
    }

    [LoggerMessage(4121, LogLevel.Warning,
        "Skipped the poison ledger entry at stream offset {Offset}: {Reason}")]
    private partial void LogUnread(long offset, string reason);

    private sealed record Entry(string Id, byte[] Body, Task ReadBack);

    private sealed record Marker(string Id, TaskCompletionSource Read);
}
