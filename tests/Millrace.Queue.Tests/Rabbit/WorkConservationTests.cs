using System.Collections.Concurrent;
using Millrace.Contracts.Tickets;
using Millrace.Core.Tickets;
using Millrace.Queue.Rabbit;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>Tests that consumers stay subscribed, and that tickets reach the workers that have free slots.</summary>
[Collection(nameof(RabbitTests))]
[Trait("Suite", "engines")]
public sealed class WorkConservationTests(SharedRabbit shared) : IAsyncLifetime
{
    private const string Subscriptions = "millrace.queue.rabbit.subscriptions";
    private const string Returned = "millrace.queue.rabbit.returned";

    private readonly List<(Consumer Consumer, Task Running)> _workers = [];
    private MeterTotals _counts = null!;
    private RabbitStore _store = null!;
    private RabbitTicketQueue _edge = null!;

    public async ValueTask InitializeAsync()
    {
        _store = new RabbitStore(await shared.ClusterAsync());
        var never = TimeSpan.FromHours(1);
        _store.Options = _store.Options with { Cells = 2, SilenceMax = never, ActiveSilenceMax = never };
        _counts = new MeterTotals(_store.Meters);
        _edge = _store.Queue();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (consumer, running) in _workers)
        {
            await consumer.StopAsync();
            await running;
            await consumer.DisposeAsync();
        }
        await _store.DisposeAsync();
        _counts.Dispose();
    }

    [Fact]
    public async Task Lease_WithBurstsInOneCellAndChangingCredit_FillsWorkerWithoutResubscribing()
    {
        var (worker, held) = await StartWorkerAsync(credit: 100);

        for (var burst = 0; burst < 4; burst++)
        {
            worker.Credit.Tickets = 100 - burst;
            await EnqueueAsync(first: burst * 100, count: 100 - burst, cell: burst % 2);
            await Wait.UntilAsync(() => held.Count == worker.Credit.Tickets, "every slot is in use");
            while (held.TryDequeue(out var lease)) Assert.True(await lease.CompleteAsync());
        }

        Assert.Equal(6, _counts[Subscriptions]);
    }

    [Fact]
    public async Task Lease_WithTenUnequalWorkersAndOneCell_FillsEverySlotAndLeasesEachTicketOnce()
    {
        var fleet = new List<ConcurrentQueue<ILease>>();
        for (var credit = 55; credit <= 145; credit += 10) fleet.Add((await StartWorkerAsync(credit, 2 * credit)).Held);
        var leased = new List<ILease>();

        for (var wave = 0; wave < 3; wave++)
        {
            await EnqueueAsync(first: wave * 1_000, count: 1_000, cell: 0);
            await Wait.UntilAsync(() => fleet.Sum(held => held.Count) == 1_000, "every slot is in use");
            foreach (var held in fleet)
            {
                while (held.TryDequeue(out var lease)) leased.Add(lease);
            }
            foreach (var lease in leased.TakeLast(1_000)) Assert.True(await lease.CompleteAsync());
        }

        Assert.Equal(Enumerable.Range(0, 3_000), leased.Select(lease => lease.Ticket.Number()).Order());
        Assert.All(leased, lease => Assert.Equal(1, lease.Deliveries));
        Assert.Equal(60, _counts[Subscriptions]);
        TestContext.Current.TestOutputHelper!.WriteLine($"{_counts.Count(Returned)} tickets returned.");
    }

    [Theory]
    [InlineData(Lane.Interactive)]
    [InlineData(Lane.Bulk)]
    public async Task Lease_WhenBusyWorkerPrefetchedTickets_MovesThemToIdleWorkerAsFirstDeliveries(Lane lane)
    {
        var (_, busy) = await StartWorkerAsync(credit: 8);
        await EnqueueAsync(first: 0, count: 8, cell: 0);
        await Wait.UntilAsync(() => busy.Count == 8, "the first worker is busy");
        var (_, idle) = await StartWorkerAsync(credit: 40);

        await EnqueueAsync(first: 100, count: 30, cell: 1, lane);

        await Wait.UntilAsync(() => idle.Count == 30, "the idle worker has all new tickets");
        Assert.Equal(Enumerable.Range(100, 30), idle.Select(lease => lease.Ticket.Number()).Order());
        Assert.All(idle, lease => Assert.Equal(1, lease.Deliveries));
        Assert.Equal(12, _counts[Subscriptions]);
        await Wait.UntilAsync(() => _counts.Count(Returned) > 0, "the returns are counted");
        // Each returned ticket, except a job, narrows the busy worker's window.
        if (!lane.IsDurable()) Assert.InRange(_counts[Returned], 1, 8);
    }

    [Fact]
    public async Task Lease_WhenRedeliveredTicketIsReturned_KeepsItsDeliveryCount()
    {
        var (worker, busy) = await StartWorkerAsync(credit: 2);
        await EnqueueAsync(first: 0, count: 2, cell: 0);
        await Wait.UntilAsync(() => busy.Count == 2, "the first worker is busy");
        worker.Credit.Tickets = 1;
        await busy.First().ReleaseAsync(TimeSpan.Zero);
        await EnqueueAsync(first: 2, count: 1, cell: 0);
        await Wait.UntilAsync(() => GetDepth(cell: 0) == 1, "the released ticket is in the worker's buffer");

        var (_, idle) = await StartWorkerAsync(credit: 4);

        await Wait.UntilAsync(() => idle.Count == 2, "the idle worker has both tickets");
        Assert.Equal([2, 1], idle.OrderBy(lease => lease.Ticket.Number()).Select(lease => lease.Deliveries));
    }

    [Fact]
    public async Task Complete_WhileWorkerIsSaturated_LeavesBacklogInBrokerAndRedeliversNothingAfterStop()
    {
        var (worker, held) = await StartWorkerAsync(credit: 20);
        worker.Credit.Tickets = 2;
        await EnqueueAsync(first: 0, count: 60, cell: 0);

        for (var completed = 0; completed < 30; completed++)
        {
            await Wait.UntilAsync(() => held.Count == 2, "both slots are in use");
            Assert.True(held.TryDequeue(out var lease) && await lease.CompleteAsync());
        }

        // 30 tickets are complete, two are leased, and one is buffered.
        await Wait.UntilAsync(() => held.Count == 2 && GetDepth(cell: 0) == 27, "the other tickets are in the broker");
        await worker.StopAsync();
        await _workers[0].Running;
        foreach (var lease in held) Assert.True(await lease.CompleteAsync());
        await Wait.UntilAsync(() => GetDepth(cell: 0) == 28, "only the buffered ticket is requeued");
        await Wait.UntilAsync(async () => await CountMessagesAsync(cell: 0) == "28", "the rest is acknowledged");
    }

    [Fact]
    public async Task Job_ThatCirculatesBetweenFullWorkers_LeavesNoCopies()
    {
        var (_, first) = await StartWorkerAsync(credit: 1, peak: 20);
        var (_, second) = await StartWorkerAsync(credit: 1, peak: 20);
        await EnqueueAsync(first: 0, count: 2, cell: 0);
        await Wait.UntilAsync(() => first.Count + second.Count == 2, "both workers are full");
        var before = _counts.Count(Returned);

        await EnqueueAsync(first: 2, count: 1, cell: 1, Lane.Bulk);

        await Wait.UntilAsync(() => _counts.Count(Returned) >= before + 3, "the job has moved three times");
        // The original and the copy both exist during a move.
        Assert.Contains(await CountMessagesAsync(cell: 1, Lane.Bulk), (string[])["1", "2"]);
    }

    [Fact]
    public async Task Ticket_ThatIsBufferedLongerThanSilenceMax_StaysAFirstDelivery()
    {
        _store.Options = _store.Options with { SilenceMax = TimeSpan.FromMilliseconds(500) };
        var (_, held) = await StartWorkerAsync(credit: 1, peak: 20);
        await EnqueueAsync(first: 0, count: 2, cell: 0);
        await Wait.UntilAsync(() => held.Count == 1, "the worker is full");
        var before = _counts[Subscriptions];

        await Wait.UntilAsync(() => _counts[Subscriptions] >= before + 15, "the idle queues have resubscribed");

        Assert.Equal(1, await GetNextDeliveriesAsync(held));
    }

    [Fact]
    public async Task Ticket_ThatIsBufferedLongerThanBufferMax_IsRequeued()
    {
        _store.Options = _store.Options with { BufferMax = TimeSpan.FromMilliseconds(300) };
        var (_, held) = await StartWorkerAsync(credit: 1, peak: 20);

        await EnqueueAsync(first: 0, count: 2, cell: 0);

        await Wait.UntilAsync(() => _counts.Count(Returned) > 0, "the buffered ticket is requeued");
        Assert.True(await GetNextDeliveriesAsync(held) > 1);
    }

    private static async Task<int> GetNextDeliveriesAsync(ConcurrentQueue<ILease> held)
    {
        Assert.True(held.TryDequeue(out var lease) && await lease.CompleteAsync());
        await Wait.UntilAsync(() => held.Count == 1, "the next ticket is leased");
        return held.First().Deliveries;
    }

    private long GetDepth(int cell) => _edge.Health[cell].Lanes[(int)Lane.Interactive].Depth;

    // Counts both ready and unacknowledged messages, which AMQP does not report.
    private async Task<string> CountMessagesAsync(int cell, Lane lane = Lane.Interactive) =>
        (await _store.Cluster.Nodes[0].EvaluateAsync(
        $"element(2, element(2, ra:leader_query({{'%2F_{_store.Options.QueuePrefix}.{cell}.{lane.Name()}', node()}}, "
        + "fun rabbit_fifo:query_messages_total/1)))")).Trim();

    private async Task<(Consumer Worker, ConcurrentQueue<ILease> Held)> StartWorkerAsync(int credit, int peak = 1)
    {
        var (consumer, held) = (new Consumer(_store.Queue(), credit), new ConcurrentQueue<ILease>());
        consumer.Credit.Tickets = peak;
        consumer.Credit.Tickets = credit;
        _workers.Add((consumer, consumer.HoldAllAsync(held.Enqueue)));
        await Wait.UntilAsync(
            () => _counts.Count(Subscriptions) >= _workers.Count * 6, "the worker has subscribed");
        return (consumer, held);
    }

    private async Task EnqueueAsync(int first, int count, int cell, Lane lane = Lane.Interactive)
    {
        var outcomes = await Task.WhenAll(Enumerable.Range(first, count).Select(number => _edge.EnqueueAsync(
            NumberedTicket.Create(number, lane) with { Cell = cell }, CancellationToken.None))).Within();
        Assert.All(outcomes, outcome => Assert.Equal(EnqueueOutcome.Stored, outcome));
    }
}
