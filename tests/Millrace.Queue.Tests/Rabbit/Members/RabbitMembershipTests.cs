using System.Collections.Concurrent;
using Millrace.Contracts.Tickets;
using Millrace.Core.Jobs;
using Millrace.Core.Membership;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Queue.Rabbit.Members;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Rabbit.Members;

[Collection(nameof(RabbitTests))]
[Trait("Suite", "engines")]
public sealed class RabbitMembershipTests(SharedRabbit shared)
{
    private const string StoreGauge = "millrace.store.mismatch";
    private const string CellsGauge = "millrace.queue.cells.mismatch";

    private readonly MemoryObjectStore _bucket = new();

    [Theory]
    [InlineData(Member.Worker, Lane.Bulk)]
    [InlineData(Member.Sender, Lane.Webhook)]
    public async Task Lease_WithAnotherStore_TakesConversionsButNoDurableTicket(string role, Lane lane)
    {
        await using var rabbit = new RabbitStore(await shared.ClusterAsync());
        await using var edge = await MemberProcess.StartAsync(rabbit, Member.Edge, _bucket);
        await using var right = await MemberProcess.StartAsync(rabbit, role, _bucket);
        for (var number = 1; number <= 10; number++)
            await edge.Queue.EnqueueAsync(NumberedTicket.Create(number, lane), Cancel).Within();
        await using var wrong = await MemberProcess.StartAsync(rabbit, role, new MemoryObjectStore());
        await using var wrongConsumer = new Consumer(wrong.Queue, 20, [Lane.Interactive, lane]);
        wrongConsumer.RequestNext();
        await Wait.UntilAsync(() => wrong.ReadGauge(StoreGauge) == 1);

        await edge.Queue.EnqueueAsync(NumberedTicket.Create(11), Cancel).Within();

        Assert.Equal(Lane.Interactive, (await wrongConsumer.NextAsync()).Ticket.Lane);
        await using var rightConsumer = new Consumer(right.Queue, 20, [lane]);
        var leases = await rightConsumer.NextAsync(10);
        Assert.Equal(Enumerable.Range(1, 10), leases.Select(lease => lease.Ticket.Number()).Distinct().Order());
        Assert.Equal((0, 0), (edge.ReadGauge(StoreGauge), right.ReadGauge(StoreGauge)));
    }

    [Fact]
    public async Task Enqueue_OnEdgeWithAnotherStore_RejectsJobsButNotConversions()
    {
        await using var rabbit = new RabbitStore(await shared.ClusterAsync());
        await using var edge = await MemberProcess.StartAsync(rabbit, Member.Edge, _bucket);
        await using var worker = await MemberProcess.StartAsync(rabbit, Member.Worker, _bucket);
        await Wait.UntilAsync(() => worker.ReadGauge(StoreGauge) == 0);
        await using var wrong = await MemberProcess.StartAsync(rabbit, Member.Edge, new MemoryObjectStore());
        await Wait.UntilAsync(() => wrong.ReadGauge(StoreGauge) == 1);
        var job = NumberedTicket.Create(1, Lane.Bulk);

        await Assert.ThrowsAsync<ObjectStoreException>(() => wrong.Queue.EnqueueAsync(job, Cancel).Within());

        Assert.Equal(EnqueueOutcome.Stored, await edge.Queue.EnqueueAsync(job, Cancel).Within());
        Assert.Equal(EnqueueOutcome.Stored, await wrong.Queue.EnqueueAsync(NumberedTicket.Create(2), Cancel).Within());
    }

    [Fact]
    public async Task Lease_WhenEdgesAnnounceNothing_TakesJobsAndClaimsNoMatch()
    {
        await using var rabbit = new RabbitStore(await shared.ClusterAsync());
        await using var worker = await MemberProcess.StartAsync(rabbit, Member.Worker, _bucket);
        await using var consumer = new Consumer(worker.Queue, 2);

        await rabbit.Queue().EnqueueAsync(NumberedTicket.Create(1, Lane.Bulk), Cancel).Within();

        Assert.Equal(1, (await consumer.NextAsync()).Ticket.Number());
        Assert.Null(worker.ReadGauge(StoreGauge));
    }

    // Senders are raised before workers, and lowered after them, so a sender never has fewer cells than a producer.
    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(2, 2)]
    public async Task Cells_AtEachStepOfTheDocumentedOrder_DeliverEveryTenantsTickets(int workerCells, int edgeCells)
    {
        await using var rabbit = new RabbitStore(await shared.ClusterAsync());
        await using var sender = await MemberProcess.StartAsync(rabbit, Member.Sender, _bucket, cells: 2);
        await using var worker = await MemberProcess.StartAsync(rabbit, Member.Worker, _bucket, workerCells);
        await using var edge = await MemberProcess.StartAsync(rabbit, Member.Edge, _bucket, edgeCells);
        await using var jobs = new Consumer(worker.Queue, 2);
        await using var webhooks = new Consumer(sender.Queue, 2, [Lane.Webhook]);

        for (var number = 1; number <= 8; number++)
        {
            await PassAsync(edge, jobs, NumberedTicket.Create(number, Lane.Bulk, $"tenant-{number}"));
            await PassAsync(worker, webhooks, NumberedTicket.Create(number, Lane.Webhook, $"tenant-{number}"));
        }

        var expected = edgeCells == 2 ? 0 : 1;
        await Wait.UntilAsync(() => new[] { sender, worker, edge }.All(one => one.ReadGauge(CellsGauge) == expected));
    }

    [Fact]
    public async Task Cells_WhenSenderIsNotRaised_AreReportedAndItsWebhooksWait()
    {
        await using var rabbit = new RabbitStore(await shared.ClusterAsync());
        await using var edge = await MemberProcess.StartAsync(rabbit, Member.Edge, _bucket, cells: 2);
        await using var sender = await MemberProcess.StartAsync(rabbit, Member.Sender, _bucket, cells: 1);

        await edge.Queue.EnqueueAsync(NumberedTicket.Create(1, Lane.Webhook) with { Cell = 1 }, Cancel).Within();

        await Wait.UntilAsync(() => (edge.ReadGauge(CellsGauge), sender.ReadGauge(CellsGauge)) == (1, 1));
        Assert.Contains(
            "Queue:Rabbit:Cells is 1 here, but 2", sender.Membership.CellsMismatch, StringComparison.Ordinal);
        await using var raised = await MemberProcess.StartAsync(rabbit, Member.Sender, _bucket, cells: 2);
        await using var webhooks = new Consumer(raised.Queue, 2, [Lane.Webhook]);
        Assert.Equal(1, (await webhooks.NextAsync()).Ticket.Number());
    }

    [Fact]
    public async Task Notice_ReachesTheSenderAndTheOtherProcesses()
    {
        await using var rabbit = new RabbitStore(await shared.ClusterAsync());
        await using var edge = await MemberProcess.StartAsync(rabbit, Member.Edge, _bucket);
        await using var worker = await MemberProcess.StartAsync(rabbit, Member.Worker, _bucket);
        var announcement = new EdgeAnnouncement(Guid.Empty, "http://edge", IsVerified: false, WantsReport: true);
        ConcurrentQueue<RegionNotice> received = [];
        worker.Notices.Received += (_, notice) => received.Enqueue(notice);

        await worker.Notices.SendAsync(new AddressRequest("worker"), Cancel).WaitAsync(Wait.DefaultTimeout, Cancel);
        await edge.Notices.SendAsync(announcement, Cancel).WaitAsync(Wait.DefaultTimeout, Cancel);

        await Wait.UntilAsync(() => received.Contains(announcement));
        Assert.Equal([new AddressRequest("worker"), announcement], received.Distinct());
    }

    private static async Task PassAsync(MemberProcess producer, Consumer consumer, Ticket ticket)
    {
        var cell = JobTickets.SelectCell(ticket.Tenant, producer.Queue.Health);
        await producer.Queue.EnqueueAsync(ticket with { Cell = cell }, Cancel).Within();

        // A slow broker can deliver an earlier ticket twice.
        for (var number = 0; number != ticket.Number();)
        {
            var lease = await consumer.NextAsync();
            number = lease.Ticket.Number();
            await lease.CompleteAsync();
        }
    }
}
