using Millrace.Contracts.Tickets;
using Millrace.Queue.Tests.Sqlite;
using Millrace.Testing;

namespace Millrace.Queue.Tests;

public sealed class QueueMetricsTests
{
    [Fact]
    public async Task Instruments_AfterEachTicketOutcome_CountByLane()
    {
        await using var folder = new QueueDirectory();
        folder.Options = folder.Options with { MemoryTicketsMax = 2 };
        using var seen = new MeterTotals(folder.Meters);
        var queue = await folder.OpenQueueAsync();
        for (var number = 1; number <= 3; number++)
            await queue.EnqueueAsync(NumberedTicket.Create(number), CancellationToken.None);
        await using var consumer = new Consumer(queue, credit: 1);

        await (await consumer.NextAsync()).ReleaseAsync(TimeSpan.Zero);
        await (await consumer.NextAsync()).CompleteAsync();

        Assert.Equal(2, seen["millrace.queue.enqueued", "interactive"]);
        Assert.Equal(1, seen["millrace.queue.refused", "interactive"]);
        Assert.Equal(2, seen["millrace.queue.leased", "interactive"]);
        Assert.Equal(1, seen["millrace.queue.completed", "interactive"]);
        Assert.Equal(1, seen["millrace.queue.released", "interactive"]);
        Assert.Equal(1, seen["millrace.queue.depth", "interactive"]);
        Assert.Equal(0, seen["millrace.queue.depth", "bulk"]);
        Assert.True(seen["millrace.queue.oldest.age", "interactive"] > 0);
    }
}
