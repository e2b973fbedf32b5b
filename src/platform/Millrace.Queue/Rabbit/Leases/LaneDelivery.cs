using RabbitMQ.Client;

namespace Millrace.Queue.Rabbit.Leases;

/// <summary>What a broker handed out, still to be read.</summary>
/// <param name="Number">Its delivery tag on its channel.</param>
/// <param name="Deliveries">How many times it has been handed out, this one included.</param>
/// <param name="Id">The message's id; null when it has none.</param>
/// <param name="Body">Valid while it is being handled.</param>
internal readonly record struct LaneDelivery(ulong Number, int Deliveries, string? Id, ReadOnlyMemory<byte> Body)
{
    // From RabbitMQ 4.3 on a message that was given back counts in the second alone.
    private static readonly string[] CountHeaders = ["x-delivery-count", "x-acquired-count"];

    /// <summary>From what the client gives.</summary>
    public static LaneDelivery Of(
        ulong number, bool isRedelivered, IReadOnlyBasicProperties properties, ReadOnlyMemory<byte> body)
    {
        var earlier = CountHeaders.Max(name => Count(properties, name));
        return new(number, Math.Max(earlier, isRedelivered ? 1 : 0) + 1, properties.MessageId, body);
    }

    private static int Count(IReadOnlyBasicProperties properties, string name) =>
        properties.Headers?.TryGetValue(name, out var count) == true
            ? Convert.ToInt32(count, System.Globalization.CultureInfo.InvariantCulture)
            : 0;
}
