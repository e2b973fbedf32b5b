using Millrace.Contracts.Tickets;
using Millrace.Core.Tickets;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>
/// Tests a node that stops answering. It still sends heartbeats here, so the client library never closes its
/// connections.
/// </summary>
[Collection(nameof(RabbitTests))]
public sealed class HungNodeTests(SharedRabbit shared)
{
    [Fact]
    public async Task Consumer_WhenItsNodeStopsAnswering_Reconnects()
    {
        await using var store = new RabbitStore(await shared.ClusterAsync());
        var (node, edge) = (store.Cluster.Nodes[0], store.Queue());
        var options = store.Options with { Nodes = [store.Options.Nodes[0]], CallTimeout = TimeSpan.FromMinutes(1) };
        var broker = store.Broker(options);
        await using var consumer = new Consumer(store.Queue(broker, options), credit: 2);
        await DeliverAsync(1);
        var session = await broker.GetConsumerNodeAsync(0, TestContext.Current.CancellationToken);

        await node.EvaluateAsync("[catch sys:suspend(Channel) || Channel <- rabbit_channel:list_local()]");
        try
        {
            Assert.Equal("the node did not respond for 5 seconds", await session.Lost.Within());
        }
        finally
        {
            await node.EvaluateAsync("[catch sys:resume(Channel) || Channel <- rabbit_channel:list_local()]");
        }

        await DeliverAsync(2);

        async Task DeliverAsync(int number)
        {
            var outcome = await edge.EnqueueAsync(NumberedTicket.Create(number), CancellationToken.None).Within();
            Assert.Equal(EnqueueOutcome.Stored, outcome);
            var lease = await consumer.NextAsync();
            Assert.Equal(number, lease.Ticket.Number());
            Assert.True(await lease.CompleteAsync());
        }
    }
}
