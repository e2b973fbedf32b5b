using System.Text;
using Millrace.Contracts.Tickets;
using Millrace.Core.Tickets;
using Millrace.Queue.Rabbit;
using Millrace.Testing;
using RabbitMQ.Client;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>Tests invalid messages, misconfigured queues and an unavailable broker.</summary>
[Collection(nameof(RabbitTests))]
[Trait("Suite", "engines")]
public sealed class RabbitBadInputTests(SharedRabbit shared) : IAsyncLifetime
{
    private RabbitStore _store = null!;

    public async ValueTask InitializeAsync() => _store = new RabbitStore(await shared.ClusterAsync());

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [Theory]
    [InlineData("garbage", "not a valid ticket")]
    [InlineData("""{"v":2}""", "version is 2")]
    public async Task Lease_WhenMessageIsInvalid_DeadLettersItAndContinues(string text, string reason)
    {
        var queue = _store.Queue();
        await EnqueueAsync(queue, 1);
        await using var connection = await _store.ConnectAsync();
        await using var channel = await connection.CreateChannelAsync(
            new CreateChannelOptions(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true),
            Cancel);
        await channel.BasicPublishAsync("", Name("interactive"), Encoding.UTF8.GetBytes(text), Cancel);
        await EnqueueAsync(queue, 2);

        await using var consumer = new Consumer(queue, credit: 1);
        var first = await consumer.NextAsync();
        await first.CompleteAsync();
        var second = await consumer.NextAsync();

        Assert.Equal((1, 2), (first.Ticket.Number(), second.Ticket.Number()));
        var parked = await channel.BasicGetAsync($"{_store.Options.QueuePrefix}.dead", autoAck: true, Cancel);
        Assert.Equal(text, Encoding.UTF8.GetString(parked!.Body.Span));
        var said = Encoding.UTF8.GetString((byte[])parked.BasicProperties.Headers!["x-millrace-reason"]!);
        Assert.Contains(reason, said, StringComparison.Ordinal);
        Assert.StartsWith(Name("interactive"), said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lease_WhenDeliveryLimitIsExceeded_DeadLettersTicketAndContinues()
    {
        _store.Options = _store.Options with { DeliveryLimit = 5 };
        var queue = _store.Queue();
        await EnqueueAsync(queue, 1);
        await EnqueueAsync(queue, 2);

        await using var consumer = new Consumer(queue, credit: 1);
        for (var delivery = 1; delivery <= 5; delivery++)
        {
            var lease = await consumer.NextAsync();
            Assert.Equal((1, delivery), (lease.Ticket.Number(), lease.Deliveries));
            await lease.ReleaseAsync(TimeSpan.Zero);
        }

        Assert.Equal(2, (await consumer.NextAsync()).Ticket.Number());
        await using var connection = await _store.ConnectAsync();
        await using var channel = await connection.CreateChannelAsync(cancellationToken: Cancel);
        var parked = await channel.BasicGetAsync($"{_store.Options.QueuePrefix}.dead", autoAck: true, Cancel);
        var said = Encoding.UTF8.GetString((byte[])parked!.BasicProperties.Headers!["x-millrace-reason"]!);
        Assert.Contains("limit of 5 deliveries", said, StringComparison.Ordinal);
        Assert.Equal(1, TicketSerializer.Read(parked.Body.Span).Value!.Number());
    }

    [Fact]
    public async Task Broker_WhenQueueHasWrongType_ReportsFixUntilQueueIsDeleted()
    {
        await using var connection = await _store.ConnectAsync();
        await using var channel = await connection.CreateChannelAsync(cancellationToken: Cancel);
        await channel.QueueDeclareAsync(
            Name("bulk"), durable: true, exclusive: false, autoDelete: false, cancellationToken: Cancel);
        var broker = _store.Broker();
        var queue = _store.Queue(broker);

        await Wait.UntilAsync(
            () => broker.UnavailableReason?.Contains(Name("bulk"), StringComparison.Ordinal) == true,
            "the reason names the queue");
        Assert.Contains($"rabbitmqctl delete_queue {Name("bulk")}", broker.UnavailableReason, StringComparison.Ordinal);
        await channel.QueueDeleteAsync(Name("bulk"), cancellationToken: Cancel);

        await EnqueueAsync(queue, 1);
        Assert.Null(broker.UnavailableReason);
    }

    [Fact]
    public async Task Broker_WhenQueueHasDifferentMaxLength_NamesQueue()
    {
        var before = _store.Broker();
        await Wait.UntilAsync(() => before.UnavailableReason is null, "the queues are declared");

        var other = _store.Broker(_store.Options with { HeavyMax = _store.Options.HeavyMax + 1 });

        await Wait.UntilAsync(
            () => other.UnavailableReason?.Contains(Name("heavy"), StringComparison.Ordinal) == true,
            "the reason names the queue");
        Assert.Contains("x-max-length", other.UnavailableReason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Broker_WhenPasswordIsWrong_ReportsItWithoutThePassword()
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "not-the-password", Cancel);

        var broker = _store.Broker(_store.Options with { PasswordFile = file });

        await Wait.UntilAsync(
            () => broker.UnavailableReason?.Contains(
                "rejected the user name or password", StringComparison.Ordinal) == true,
            $"the login failure is reported (initial reason: {broker.UnavailableReason})");
        Assert.DoesNotContain("not-the-password", broker.UnavailableReason, StringComparison.Ordinal);
        File.Delete(file);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Queue_WhenAllNodesAreDownAtStartup_WaitsForThem()
    {
        var nodes = _store.Cluster.Nodes;
        await Task.WhenAll(nodes.Select(node => node.KillAsync()));
        var broker = _store.Broker();
        var queue = _store.Queue(broker);
        await using var consumer = new Consumer(queue, credit: 1);
        var enqueuing = queue.EnqueueAsync(NumberedTicket.Create(1), CancellationToken.None);
        await Wait.UntilAsync(
            () => nodes.All(
                node => broker.UnavailableReason?.Contains($"{node.Port}", StringComparison.Ordinal) == true),
            "the reason names every node");
        Assert.False(queue.Health[0].IsHealthy);

        await Task.WhenAll(nodes.Select(node => node.StartAsync(Cancel)));

        Assert.Equal(EnqueueOutcome.Stored, await enqueuing.Within());
        Assert.Equal(1, (await consumer.NextAsync()).Ticket.Number());
    }

    [Fact]
    public async Task Enqueue_DuringMemoryAlarmOnAllNodes_IsRejectedUntilAlarmClears()
    {
        var broker = _store.Broker();
        var queue = _store.Queue(broker);
        await EnqueueAsync(queue, 1);

        await SetMemoryAsync("0.00001");
        try
        {
            await EnqueueUntilRejectedAsync(queue);
            Assert.Contains("memory alarm", broker.UnavailableReason, StringComparison.Ordinal);
            await using var consumer = new Consumer(queue, credit: 1);
            var first = await consumer.NextAsync();
            Assert.Equal(1, first.Ticket.Number());
            Assert.True(await first.CompleteAsync());
        }
        finally
        {
            await SetMemoryAsync("0.4");
        }

        await Wait.UntilAsync(() => broker.UnavailableReason is null, "the broker accepts tickets again");
        await EnqueueAsync(queue, 1000);
    }

    // A node reports that it is blocked only after a publish, and the outcome of that publish remains unknown.
    private static async Task EnqueueUntilRejectedAsync(RabbitTicketQueue queue)
    {
        var patience = TimeSpan.FromSeconds(2);
        for (var number = 2; number < 50; number++)
        {
            using var limit = new CancellationTokenSource(patience);
            try
            {
                var outcome = await queue.EnqueueAsync(NumberedTicket.Create(number), limit.Token);
                if (outcome == EnqueueOutcome.Full) return;
            }
            catch (OperationCanceledException)
            {
                // This publish was in flight when the node blocked. A later publish is rejected.
            }
        }
        Assert.Fail("No ticket was rejected.");
    }

    private Task<string[]> SetMemoryAsync(string share) => Task.WhenAll(
        _store.Cluster.Nodes.Select(node => node.EvaluateAsync(
            $"vm_memory_monitor:set_vm_memory_high_watermark({share})")));

    private static async Task EnqueueAsync(RabbitTicketQueue queue, int number) => Assert.Equal(
        EnqueueOutcome.Stored,
        await queue.EnqueueAsync(NumberedTicket.Create(number), CancellationToken.None).Within());

    private string Name(string lane) => $"{_store.Options.QueuePrefix}.0.{lane}";
}
