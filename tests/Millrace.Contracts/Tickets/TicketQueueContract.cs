using System.Collections.Concurrent;
using Millrace.Core.Tickets;
using Millrace.Testing;

namespace Millrace.Contracts.Tickets;

/// <summary>
/// Contract tests for <see cref="ITicketQueue"/>. Each adapter has a subclass that runs on the real engine. The
/// ordering tests and the model-based tests are in the other files of this class.
/// </summary>
public abstract partial class TicketQueueContract : IAsyncLifetime
{
    /// <summary>A lane capacity that no test reaches, for tests that are not about the limit.</summary>
    protected const int DefaultCapacity = 20_000;

    /// <summary>Creates a queue with one cell on a new, empty store.</summary>
    /// <param name="ticketsMax">The maximum number of waiting tickets per lane.</param>
    protected abstract ValueTask<ITicketQueue> CreateAsync(int ticketsMax = DefaultCapacity);

    /// <summary>
    /// Closes a queue as a graceful shutdown does, and opens a new queue with the same settings and store.
    /// </summary>
    protected abstract ValueTask<ITicketQueue> ReopenAsync(ITicketQueue queue);

    /// <summary>Blocks the queue's store until the result is disposed.</summary>
    protected abstract ValueTask<IAsyncDisposable> StallAsync(ITicketQueue queue);

    /// <summary>Returns the maximum number of leases per lane that a consumer with this credit can hold.</summary>
    protected virtual int CreditBound(int credit) => credit;

    /// <summary>
    /// Returns how many tickets of a lane a stream can prefetch, or null if all lanes share the credit. A prefetched
    /// ticket of a slow lane can wait a long time while interactive tickets overtake it.
    /// </summary>
    protected virtual int? GetPrefetchLimit(Lane lane, int credit) => null;

    /// <summary>The number of tickets beyond its limit that a lane may accept before it rejects tickets.</summary>
    protected virtual int LimitOvershoot => 0;

    /// <inheritdoc/>
    public virtual ValueTask InitializeAsync() => ValueTask.CompletedTask;

    /// <summary>Closes every queue that the test created and deletes the stores.</summary>
    public abstract ValueTask DisposeAsync();

    [Theory]
    [InlineData(Lane.Interactive)]
    [InlineData(Lane.Heavy)]
    [InlineData(Lane.Bulk)]
    [InlineData(Lane.Webhook)]
    public async Task Lease_AfterEnqueue_DeliversTicketOnceUnchanged(Lane lane)
    {
        var queue = await CreateAsync();
        await using var consumer = new Consumer(queue, credit: 5, [lane]);
        await EnqueueAsync(queue, Enumerable.Range(1, 3).Select(number => NumberedTicket.Create(number, lane)));

        var leases = new List<ILease>();
        for (var i = 0; i < 3; i++)
        {
            leases.Add(await consumer.NextAsync());
            Assert.True(await leases[i].CompleteAsync());
        }

        Assert.Equal([1, 2, 3], leases.Select(lease => lease.Ticket.Number()));
        Assert.All(leases, lease => Assert.Equal(1, lease.Deliveries));
        Assert.Equal(NumberedTicket.Create(1, lane), leases[0].Ticket);
        await AssertNextIsAsync(queue, consumer, 4, lane);
    }

    [Theory]
    [InlineData(Lane.Interactive)]
    [InlineData(Lane.Bulk)]
    public async Task Lease_WhenConsumerIsWaiting_DeliversNewTicket(Lane lane)
    {
        var queue = await CreateAsync();
        await using var consumer = new Consumer(queue, credit: 1);
        consumer.RequestNext();

        await AssertNextIsAsync(queue, consumer, 1, lane);
    }

    [Theory]
    [InlineData(Lane.Interactive)]
    [InlineData(Lane.Bulk)]
    public async Task Lease_WhenTicketHasUnknownFields_PreservesThem(Lane lane)
    {
        var queue = await CreateAsync();
        await using var consumer = new Consumer(queue, credit: 1);

        await EnqueueAsync(queue, [NumberedTicket.WithNewerField(1, lane)]);
        var lease = await consumer.NextAsync();

        Assert.Equal("tomorrow", lease.Ticket.Newer!["colour"].GetProperty("of").GetString());
    }

    [Fact]
    public async Task Lease_WhenAllLanesHaveTickets_PrefersInteractiveWithoutStarvation()
    {
        var queue = await CreateAsync();
        foreach (var lane in Lanes.Images)
        {
            var first = 1000 * (1 + (int)lane);
            await EnqueueAsync(
                queue, Enumerable.Range(first, 100).Select(number => NumberedTicket.Create(number, lane)));
        }
        await using var consumer = new Consumer(queue, credit: 4);

        var lanes = new List<Lane>();
        for (var i = 0; i < 100; i++)
        {
            var lease = await consumer.NextAsync();
            lanes.Add(lease.Ticket.Lane);
            await lease.CompleteAsync();
        }

        Assert.Equal(Lanes.Images, lanes.Distinct().Order());
        // Only more than an equal fraction is guaranteed: a broker may be slow to refill an exhausted prefetch window,
        // and another lane is served in the meantime. LaneSchedulerTests checks the exact weights.
        Assert.InRange(lanes.Count(lane => lane == Lane.Interactive), 34, 99);
    }

    [Fact]
    public async Task Lease_WithLaneSubset_DeliversOnlyThoseLanes()
    {
        var queue = await CreateAsync();
        await using var sender = new Consumer(queue, credit: 2, [Lane.Webhook]);
        await using var worker = new Consumer(queue, credit: 2);
        await EnqueueAsync(queue, [NumberedTicket.Create(1, Lane.Webhook), NumberedTicket.Create(2, Lane.Bulk)]);
        await EnqueueAsync(queue, [NumberedTicket.Create(3, Lane.Webhook), NumberedTicket.Create(4)]);

        var webhooks = await sender.NextAsync(2);
        var images = await worker.NextAsync(2);

        Assert.Equal([1, 3], webhooks.Select(lease => lease.Ticket.Number()));
        Assert.Equal([2, 4], images.Select(lease => lease.Ticket.Number()).Order());
        foreach (var lease in webhooks.Concat(images)) Assert.True(await lease.CompleteAsync());
    }

    [Fact]
    public async Task Lease_WithOnlySlowLanes_ReservesNoInteractiveSlot()
    {
        var queue = await CreateAsync();
        await using var consumer = new Consumer(queue, credit: 2, [Lane.Bulk]);
        await EnqueueAsync(queue, Enumerable.Range(1, 2).Select(number => NumberedTicket.Create(number, Lane.Bulk)));

        var held = await consumer.NextAsync(2);

        Assert.Equal([1, 2], held.Select(lease => lease.Ticket.Number()));
    }

    [Fact]
    public async Task Lease_WithFixedCredit_StaysWithinBound()
    {
        var queue = await CreateAsync();
        await using var consumer = new Consumer(queue, credit: 3);

        await AssertHoldsAtMostAsync(queue, consumer, CreditBound(3), firstNumber: 1);
    }

    [Fact]
    public async Task Lease_WhenCreditIsRaised_DeliversMoreImmediately()
    {
        var queue = await CreateAsync();
        await using var consumer = new Consumer(queue, credit: 1);
        await EnqueueAsync(queue, Enumerable.Range(1, 3).Select(number => NumberedTicket.Create(number)));
        var first = await consumer.NextAsync();
        consumer.RequestNext();

        consumer.Credit.Tickets = 3;
        var more = await consumer.NextAsync(2);

        Assert.Equal([1, 2, 3], more.Prepend(first).Select(lease => lease.Ticket.Number()));
    }

    [Fact]
    public async Task Lease_WhenCreditIsLowered_StaysWithinNewBound()
    {
        var queue = await CreateAsync();
        await using var consumer = new Consumer(queue, credit: 4);
        await EnqueueAsync(queue, Enumerable.Range(1, 4).Select(number => NumberedTicket.Create(number)));
        var held = await consumer.NextAsync(4);

        consumer.Credit.Tickets = 1;
        foreach (var lease in held) Assert.True(await lease.CompleteAsync());

        await AssertHoldsAtMostAsync(queue, consumer, CreditBound(1), firstNumber: 10);
    }

    [Theory]
    [InlineData(Lane.Interactive)]
    [InlineData(Lane.Bulk)]
    public async Task Release_WithoutDelay_RedeliversBeforeLaterTickets(Lane lane)
    {
        var queue = await CreateAsync();
        await using var consumer = new Consumer(queue, credit: 1);
        await EnqueueAsync(queue, Enumerable.Range(1, 2).Select(number => NumberedTicket.Create(number, lane)));

        await (await consumer.NextAsync()).ReleaseAsync(TimeSpan.Zero);
        var again = await consumer.NextAsync();
        await again.CompleteAsync();
        var behind = await consumer.NextAsync();

        Assert.Equal((1, 2), (again.Ticket.Number(), again.Deliveries));
        Assert.Equal((2, 1), (behind.Ticket.Number(), behind.Deliveries));
    }

    [Theory]
    [InlineData(Lane.Interactive)]
    [InlineData(Lane.Bulk)]
    public async Task Release_WithDelay_RedeliversAfterDelay(Lane lane)
    {
        var delay = TimeSpan.FromMilliseconds(300);
        var queue = await CreateAsync();
        await using var consumer = new Consumer(queue, credit: 1);
        await EnqueueAsync(queue, [NumberedTicket.Create(1, lane)]);
        var lease = await consumer.NextAsync();
        var start = TimeProvider.System.GetTimestamp();

        await lease.ReleaseAsync(delay);
        var again = await consumer.NextAsync();

        // A timer can fire one system clock tick early.
        var waited = TimeProvider.System.GetElapsedTime(start) + TimeSpan.FromMilliseconds(20);
        Assert.True(waited >= delay, $"The ticket was redelivered after only {waited}.");
        Assert.Equal((1, 2), (again.Ticket.Number(), again.Deliveries));
    }

    [Fact]
    public async Task Stop_WithHeldLeases_KeepsThemValidAndRequeuesTheRest()
    {
        var queue = await CreateAsync();
        await using var other = new Consumer(queue, credit: 10);
        await EnqueueAsync(queue, Enumerable.Range(1, 4).Select(number => NumberedTicket.Create(number)));
        ILease held;
        await using (var consumer = new Consumer(queue, credit: 1))
        {
            held = await consumer.NextAsync();
            await consumer.StopAsync();
        }

        var rest = await other.NextAsync(3);

        Assert.Equal([2, 3, 4], rest.Select(lease => lease.Ticket.Number()).Order());
        Assert.True(await held.CompleteAsync());
    }

    [Theory]
    [InlineData(Lane.Interactive)]
    [InlineData(Lane.Bulk)]
    public async Task Enqueue_WhenLaneIsFull_RejectsUntilDrained(Lane lane)
    {
        const int limit = 10;
        var queue = await CreateAsync(limit);

        var stored = 0;
        while (await TryEnqueueAsync(queue, NumberedTicket.Create(stored + 1, lane))) stored++;

        Assert.InRange(stored, limit, limit + LimitOvershoot);
        await using var consumer = new Consumer(queue, credit: 1);
        var leases = await DrainAsync(consumer, stored);
        Assert.Equal(Enumerable.Range(1, stored), leases);
        Assert.True(await TryEnqueueAsync(queue, NumberedTicket.Create(1000, lane)));
    }

    [Fact]
    public async Task Enqueue_WhenOneLaneIsFull_AcceptsOtherLanes()
    {
        var queue = await CreateAsync(ticketsMax: 10);
        var number = 1;
        while (await TryEnqueueAsync(queue, NumberedTicket.Create(number))) number++;

        Assert.True(await TryEnqueueAsync(queue, NumberedTicket.Create(1001, Lane.Heavy)));
        Assert.True(await TryEnqueueAsync(queue, NumberedTicket.Create(1002, Lane.Bulk)));
        Assert.True(await TryEnqueueAsync(queue, NumberedTicket.Create(1003, Lane.Webhook)));
    }

    [Fact]
    public async Task Enqueue_WhenCanceledWhileStoreIsStalled_Throws()
    {
        var queue = await CreateAsync();
        using var given = new CancellationTokenSource();
        await using (await StallAsync(queue))
        {
            var waiting = queue.EnqueueAsync(NumberedTicket.Create(1, Lane.Bulk), given.Token);
            await given.CancelAsync();

            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.WaitAsync(
                Wait.DefaultTimeout, TimeProvider.System, CancellationToken.None));
        }
        await using var consumer = new Consumer(queue, credit: 5);
        await EnqueueAsync(queue, [NumberedTicket.Create(2, Lane.Bulk)]);

        // The canceled ticket may or may not have been stored. The second ticket must have been.
        var lease = await consumer.NextAsync();
        if (lease.Ticket.Number() == 1) lease = await consumer.NextAsync();
        Assert.Equal(2, lease.Ticket.Number());
    }

    [Fact]
    public async Task Reopen_WithDurableTickets_RedeliversUncompletedInOrder()
    {
        var queue = await CreateAsync();
        await EnqueueAsync(queue, Enumerable.Range(1, 6).Select(number => NumberedTicket.Create(number, Lane.Bulk)));
        ILease held;
        await using (var consumer = new Consumer(queue, credit: 1))
        {
            Assert.True(await (await consumer.NextAsync()).CompleteAsync());
            held = await consumer.NextAsync();
        }

        queue = await ReopenAsync(queue);
        await using var again = new Consumer(queue, credit: 10);
        var leases = await again.NextAsync(5);

        Assert.False(await held.CompleteAsync());
        Assert.Equal([2, 3, 4, 5, 6], leases.Select(lease => lease.Ticket.Number()));
        Assert.Equal([2, 1, 1, 1, 1], leases.Select(lease => lease.Deliveries));
        Assert.Equal(NumberedTicket.Create(2, Lane.Bulk), leases[0].Ticket);
    }

    [Fact]
    public async Task Health_WithWaitingTickets_ReportsDepthAndAgePerLane()
    {
        var queue = await CreateAsync();
        await EnqueueAsync(queue, Enumerable.Range(1, 3).Select(number => NumberedTicket.Create(number, Lane.Bulk)));
        await EnqueueAsync(queue, [NumberedTicket.Create(4, Lane.Webhook)]);

        await Wait.UntilAsync(
            () => Depth(queue, Lane.Bulk) == 3 && Depth(queue, Lane.Webhook) == 1, "the lane depths are reported");
        await using var consumer = new Consumer(queue, credit: 1);
        await consumer.NextAsync();

        await Wait.UntilAsync(() => Depth(queue, Lane.Bulk) == 2, "the depth decreases");
        await Wait.UntilAsync(
            () => GetLaneHealth(queue, Lane.Bulk).OldestAge > TimeSpan.Zero, "the oldest age is reported");
        var cell = Assert.Single(queue.Health);
        Assert.Equal((0, true, ""), (cell.Cell, cell.IsHealthy, cell.Reason));
        Assert.Equal(Lanes.All, cell.Lanes.Select(lane => lane.Lane).Order());
        Assert.Equal(0, Depth(queue, Lane.Interactive));
    }

    /// <summary>Enqueues tickets sequentially and asserts that each is stored.</summary>
    protected static async Task EnqueueAsync(ITicketQueue queue, IEnumerable<Ticket> tickets)
    {
        foreach (var ticket in tickets) Assert.True(await TryEnqueueAsync(queue, ticket));
    }

    private static async Task<bool> TryEnqueueAsync(ITicketQueue queue, Ticket ticket) =>
        await queue.EnqueueAsync(ticket, CancellationToken.None).Within() == EnqueueOutcome.Stored;

    private static async Task<List<int>> DrainAsync(Consumer consumer, int count)
    {
        var numbers = new List<int>();
        while (numbers.Count < count)
        {
            var lease = await consumer.NextAsync();
            numbers.Add(lease.Ticket.Number());
            Assert.True(await lease.CompleteAsync());
        }
        return numbers;
    }

    private static async Task AssertNextIsAsync(ITicketQueue queue, Consumer consumer, int number, Lane lane)
    {
        await EnqueueAsync(queue, [NumberedTicket.Create(number, lane)]);
        var lease = await consumer.NextAsync();

        Assert.Equal((number, 1), (lease.Ticket.Number(), lease.Deliveries));
        Assert.True(await lease.CompleteAsync());
    }

    // A second consumer receives the remaining tickets, so the test need not wait to prove that no more arrive.
    private static async Task AssertHoldsAtMostAsync(ITicketQueue queue, Consumer consumer, int bound, int firstNumber)
    {
        var count = bound + 5;
        var (held, got) = (new ConcurrentBag<ILease>(), new ConcurrentBag<ILease>());
        var holding = consumer.HoldAllAsync(held.Add);
        await EnqueueAsync(queue, Enumerable.Range(firstNumber, count).Select(number => NumberedTicket.Create(number)));
        await using var other = new Consumer(queue, credit: count + 1);
        var getting = other.HoldAllAsync(got.Add);
        await Wait.UntilAsync(() => held.Count + got.Count >= count, "all tickets are leased");

        Assert.InRange(held.Count, 1, bound);
        Assert.Equal(count, held.Concat(got).Select(lease => lease.Ticket.Number()).Distinct().Count());
        await consumer.StopAsync();
        await other.StopAsync();
        await Task.WhenAll(holding, getting);
    }

    private static LaneHealth GetLaneHealth(ITicketQueue queue, Lane lane) =>
        queue.Health[0].Lanes.Single(one => one.Lane == lane);

    private static long Depth(ITicketQueue queue, Lane lane) => GetLaneHealth(queue, lane).Depth;
}
