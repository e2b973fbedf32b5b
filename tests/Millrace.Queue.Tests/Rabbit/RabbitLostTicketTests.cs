using Millrace.Contracts.Tickets;
using Millrace.Core.Jobs;
using Millrace.Core.Tickets;
using Millrace.Queue.Rabbit.Members;
using Millrace.Queue.Tests.Rabbit.Members;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>Tests the evidence from which an edge concludes that a ticket is lost.</summary>
[Collection(nameof(RabbitTests))]
[Trait("Suite", "engines")]
public sealed class RabbitLostTicketTests(SharedRabbit shared)
{
    [Fact]
    public async Task Lane_AfterAPurge_IsDrainedOnceItHasAConsumer()
    {
        await using var rabbit = new RabbitStore(await shared.ClusterAsync());
        var queue = rabbit.Queue();
        Assert.False(GetBulk().IsDrained);
        await queue.EnqueueAsync(NumberedTicket.Create(1, Lane.Bulk), Cancel).Within();
        await Wait.UntilAsync(() => GetBulk().Depth > 0);
        await using var connection = await rabbit.ConnectAsync();
        await using var channel = await connection.CreateChannelAsync(cancellationToken: Cancel);

        await channel.QueuePurgeAsync($"{rabbit.Options.QueuePrefix}.0.bulk", Cancel);

        await Wait.UntilAsync(() => GetBulk().Depth == 0);
        Assert.False(GetBulk().IsDrained);
        await using var consumer = new Consumer(queue, credit: 2);
        consumer.RequestNext();
        await Wait.UntilAsync(() => GetBulk().IsDrained);

        LaneHealth GetBulk() => queue.Health[0].Lanes[(int)Lane.Bulk];
    }

    [Fact]
    public async Task Ticket_WhenDeadLettered_IsMarkedInTheStore()
    {
        await using var rabbit = new RabbitStore(await shared.ClusterAsync());
        rabbit.Options = rabbit.Options with { DeliveryLimit = 5 };
        var store = new MemoryObjectStore();
        await using var worker = await MemberProcess.StartAsync(rabbit, Member.Worker, store);
        await using var consumer = new Consumer(worker.Queue, credit: 2);
        var (ticket, jobs) = (NumberedTicket.Create(1, Lane.Bulk), new JobRepository(store));
        await worker.Queue.EnqueueAsync(ticket, Cancel).Within();
        var lease = await consumer.NextAsync();
        while (lease.Deliveries < 5)
        {
            await lease.ReleaseAsync(TimeSpan.Zero);
            lease = await consumer.NextAsync();
        }
        Assert.False(await jobs.IsDeadLetterAsync(ticket.Id, Lane.Bulk, Cancel));

        await lease.ReleaseAsync(TimeSpan.Zero);

        await Wait.UntilAsync(() => jobs.IsDeadLetterAsync(ticket.Id, Lane.Bulk, Cancel));
        Assert.False(await jobs.IsDeadLetterAsync(ticket.Id, Lane.Webhook, Cancel));
    }
}
