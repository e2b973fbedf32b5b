using System.Globalization;
using RabbitMQ.Client;

namespace Millrace.Queue.Rabbit.Poison;

/// <summary>Receives a stream entry with its offset and message ID. The body is valid only during the call.</summary>
internal delegate void PoisonEntryHandler(long offset, string? id, ReadOnlySpan<byte> body);

/// <summary>A consumer of the poison ledger stream. Reading from a RabbitMQ stream does not remove messages.</summary>
internal sealed class PoisonReader(
    IChannel channel, PoisonEntryHandler read, TaskCompletionSource<string> lost) : AsyncDefaultBasicConsumer(channel)
{
    private const string OffsetHeader = "x-stream-offset";
    private const ushort Prefetch = 256;

    /// <summary>
    /// Starts consuming from the first offset. Consumption never resumes from a saved offset, because a deleted or
    /// truncated stream reuses offsets.
    /// </summary>
    /// <param name="channel">The channel, which must have no other consumers.</param>
    /// <param name="read">Called for each entry, in order.</param>
    /// <param name="lost">Completed when the broker cancels the consumer.</param>
    public static async Task SubscribeAsync(
        IChannel channel, string stream, PoisonEntryHandler read, TaskCompletionSource<string> lost,
        CancellationToken cancellationToken)
    {
        await channel.BasicQosAsync(0, Prefetch, global: false, cancellationToken);
        var arguments = new Dictionary<string, object?> { [OffsetHeader] = "first" };
        await channel.BasicConsumeAsync(
            stream, autoAck: false, consumerTag: "", noLocal: false, exclusive: false, arguments,
            new PoisonReader(channel, read, lost), cancellationToken);
    }

    public override async Task HandleBasicDeliverAsync(
        string consumerTag, ulong deliveryTag, bool redelivered, string exchange, string routingKey,
        IReadOnlyBasicProperties properties, ReadOnlyMemory<byte> body, CancellationToken cancellationToken)
    {
        if (properties.Headers?.TryGetValue(OffsetHeader, out var offset) == true)
            read(Convert.ToInt64(offset, CultureInfo.InvariantCulture), properties.MessageId, body.Span);
        // On a stream, an acknowledgement only grants credit for more messages. The broker still closes the channel if
        // a delivery is unacknowledged for 30 minutes (consumer_timeout).
        await Channel.BasicAckAsync(deliveryTag, multiple: true, cancellationToken);
    }

    public override Task HandleBasicCancelAsync(string consumerTag, CancellationToken cancellationToken)
    {
        lost.TrySetResult("the broker cancelled the consumer");
        return Task.CompletedTask;
    }
}
