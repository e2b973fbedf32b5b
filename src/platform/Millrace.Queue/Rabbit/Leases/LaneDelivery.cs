using Millrace.Queue.Rabbit.Links;
using RabbitMQ.Client;

namespace Millrace.Queue.Rabbit.Leases;

/// <summary>A message delivered by the broker that has not been deserialized yet.</summary>
/// <param name="Number">The delivery tag, which is scoped to the channel.</param>
/// <param name="Deliveries">The number of times the message has been delivered, including this delivery.</param>
/// <param name="Id">The message ID, or null if there is none.</param>
/// <param name="Body">The message body. Valid only until the delivery handler returns.</param>
internal readonly record struct LaneDelivery(ulong Number, int Deliveries, string? Id, ReadOnlyMemory<byte> Body)
{
    // In RabbitMQ 4.3 and later, a message requeued with basic.nack increments only x-acquired-count.
    private static readonly string[] CountHeaders = ["x-delivery-count", "x-acquired-count"];

    /// <summary>Creates a delivery from the arguments of the client library's delivery callback.</summary>
    public static LaneDelivery From(
        ulong number, bool isRedelivered, IReadOnlyBasicProperties properties, ReadOnlyMemory<byte> body)
    {
        var earlier = CountHeaders.Max(name => ReadCountHeader(properties, name));
        var deliveries = ReadCarriedCount(properties) + Math.Max(earlier, isRedelivered ? 1 : 0) + 1;
        return new(number, deliveries, properties.MessageId, body);
    }

    // Any publisher can set this header, so its type and range are checked.
    private static int ReadCarriedCount(IReadOnlyBasicProperties properties) =>
        properties.Headers?.TryGetValue(Publication.DeliveriesHeader, out var value) == true && value is int count
            ? Math.Clamp(count, 0, ushort.MaxValue)
            : 0;

    private static int ReadCountHeader(IReadOnlyBasicProperties properties, string name) =>
        properties.Headers?.TryGetValue(name, out var count) == true
            ? Convert.ToInt32(count, System.Globalization.CultureInfo.InvariantCulture)
            : 0;
}
