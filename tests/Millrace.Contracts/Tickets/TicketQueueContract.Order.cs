using System.Collections.Concurrent;
using Millrace.Core.Tickets;
using Millrace.Testing;

namespace Millrace.Contracts.Tickets;

/// <summary>
/// Tests with concurrent producers and consumers. <see cref="DeliveryHistory"/> defines the required order.
/// </summary>
public abstract partial class TicketQueueContract
{
    [Fact]
    public async Task Lease_WhenBulkFillsLoweredCredit_StillDeliversInteractive()
    {
        var queue = await CreateAsync();
        await using var consumer = new Consumer(queue, credit: 4);
        await EnqueueAsync(queue, Enumerable.Range(1, 3).Select(number => NumberedTicket.Create(number, Lane.Bulk)));
        await consumer.NextAsync(3);

        consumer.Credit.Tickets = 3;
        await EnqueueAsync(queue, [NumberedTicket.Create(4, Lane.Bulk), NumberedTicket.Create(5, Lane.Interactive)]);

        Assert.Equal(5, (await consumer.NextAsync()).Ticket.Number());
    }

    private const int Enqueuers = 8;
    private const int Each = 60;
    private const int Consumers = 3;
    private const int ConsumerCredit = 3;

    [Fact]
    public async Task Lease_WithConcurrentProducersAndConsumers_DeliversEachOnceInOrder()
    {
        var queue = await CreateAsync();
        var record = new DeliveryHistory();
        var left = new Countdown(Enqueuers * Each);
        var consumers = Enumerable.Range(0, Consumers)
            .Select(_ => new Consumer(queue, ConsumerCredit)).ToList();

        var consuming = consumers.Select((consumer, stream) => ConsumeAsync(consumer, stream, record, left)).ToList();
        await Task.WhenAll(Enumerable.Range(0, Enqueuers).Select(one => EnqueueManyAsync(queue, one, record)));
        await left.Reached.Within();
        foreach (var consumer in consumers) await consumer.StopAsync();
        await Task.WhenAll(consuming);
        foreach (var consumer in consumers) await consumer.DisposeAsync();

        record.AssertOrder();
    }

    // Each tenant has two producers, and each producer cycles through the lanes.
    private static async Task EnqueueManyAsync(ITicketQueue queue, int enqueuer, DeliveryHistory record)
    {
        await Task.Yield();
        for (var i = 0; i < Each; i++)
        {
            var lane = Lanes.Images[i % Lanes.Images.Count];
            var number = (enqueuer * Each) + i + 1;
            await record.EnqueueAsync(queue, NumberedTicket.Create(number, lane, $"tenant-{enqueuer / 2}"));
        }
    }

    // Completes each lease on arrival. Credit for the next lease is available from the start of that call.
    private async Task ConsumeAsync(Consumer consumer, int stream, DeliveryHistory record, Countdown left)
    {
        var shared = Rooms(CreditBound(ConsumerCredit));
        var rooms = Lanes.All.ToDictionary(
            lane => lane, lane => GetPrefetchLimit(lane, ConsumerCredit) is { } ahead ? Rooms(ahead) : shared);
        await consumer.HoldAllAsync(lease =>
        {
            var own = rooms[lease.Ticket.Lane];
            own.TryDequeue(out var room);
            record.RecordDelivery(lease, stream, room);
            left.Down();
            own.Enqueue(record.Tick());
            _ = lease.CompleteAsync().AsTask();
        });

        static ConcurrentQueue<int> Rooms(int count) => new(Enumerable.Repeat(0, count));
    }

    private sealed class Countdown(int from)
    {
        private readonly TaskCompletionSource<bool> _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _left = from;

        public Task<bool> Reached => _reached.Task;

        public void Down()
        {
            if (Interlocked.Decrement(ref _left) == 0) _reached.TrySetResult(true);
        }
    }
}
