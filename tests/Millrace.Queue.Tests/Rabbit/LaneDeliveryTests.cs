using Millrace.Queue.Rabbit.Leases;
using RabbitMQ.Client;

namespace Millrace.Queue.Tests.Rabbit;

public sealed class LaneDeliveryTests
{
    [Theory]
    [InlineData(null, null, false, 1)]
    [InlineData(null, null, true, 2)]
    [InlineData(3, null, true, 4)]
    [InlineData(0, 3, true, 4)]
    [InlineData(3, 1, true, 4)]
    public void Deliveries_WithCountHeaders_UsesHighest(int? deliveries, int? acquired, bool isRedelivered, int total)
    {
        var headers = new Dictionary<string, object?>();
        if (deliveries is not null) headers["x-delivery-count"] = (long)deliveries;
        if (acquired is not null) headers["x-acquired-count"] = (long)acquired;

        var delivery = LaneDelivery.From(7, isRedelivered, new BasicProperties { Headers = headers }, default);

        Assert.Equal(total, delivery.Deliveries);
    }
}
