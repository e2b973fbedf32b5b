using Millrace.Contracts.Tickets;
using Millrace.Core.Tickets;
using Millrace.Queue.Rabbit;
using Millrace.Testing;
using ToOptions = Microsoft.Extensions.Options.Options;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>Tests what the gauges and the diagnostics report about a broker that processes no work.</summary>
[Collection(nameof(RabbitTests))]
[Trait("Suite", "engines")]
public sealed class RabbitGaugeTests(SharedRabbit shared) : IAsyncLifetime
{
    private RabbitStore _store = null!;

    public async ValueTask InitializeAsync() => _store = new RabbitStore(await shared.ClusterAsync());

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [Fact]
    public async Task Gauges_WhileAJobWaitsWithoutAWorker_ReportAGrowingAgeAndNoConsumer()
    {
        var queue = _store.Queue();
        await Wait.UntilAsync(() => Read("oldest.age", "bulk") is [0], "the empty queue has been polled");
        await queue.EnqueueAsync(NumberedTicket.Create(1, Lane.Bulk), Cancel).Within();

        await Wait.UntilAsync(() => Read("oldest.age", "bulk") is [> 1], "the age grows");
        Assert.Equal([0], Read("consumers", "interactive"));
        Assert.Equal([0], Read("cells.unreadable"));

        await using var worker = new Consumer(queue, credit: 1);
        await worker.NextAsync();
        await Wait.UntilAsync(() => Read("oldest.age", "bulk") is [0], "the job has left the queue");
        await Wait.UntilAsync(() => Read("consumers", "interactive") is [> 0], "the idle consumer is counted");
    }

    [Fact]
    public void Gauges_WithoutABroker_ReportNoBacklogInsteadOfZero()
    {
        _store.Queue(options: _store.Options with { Nodes = [new Uri("amqp://127.0.0.1:1")] });

        Assert.Empty(Read("depth"));
        Assert.Empty(Read("oldest.age"));
        Assert.Empty(Read("consumers"));
        Assert.Empty(Read("rabbit.alarm"));
        Assert.Equal([1], Read("cells.unreadable"));
    }

    [Theory]
    [InlineData(
        "memory", "disk", "vm_memory_monitor:set_vm_memory_high_watermark(0.00001)",
        "vm_memory_monitor:set_vm_memory_high_watermark(0.4)")]
    [InlineData(
        "disk", "memory", "rabbit_disk_monitor:set_disk_free_limit(1000000000000000)",
        "rabbit_disk_monitor:set_disk_free_limit(50000000)")]
    public async Task Alarm_OnOneNodeOfAnIdleCluster_IsNamedUntilItEnds(
        string resource, string other, string raise, string clear)
    {
        var (node, diagnostics) = (_store.Cluster.Nodes[0], new RabbitDiagnostics(ToOptions.Create(_store.Options)));
        var broker = _store.Broker();
        var queue = _store.Queue(broker);
        await Wait.UntilAsync(() => queue.Health[0].IsBacklogKnown, "the queues are declared");
        await node.EvaluateAsync(raise);
        try
        {
            IReadOnlyList<NodeCheckResult> results = [];
            await Wait.UntilAsync(
                async () => (results = await diagnostics.CheckNodesAsync(Cancel)).All(result => result.IsBlocked),
                "the diagnostics find the alarm on every node");
            Assert.All(results, result => Assert.Contains($"a {resource} alarm", result.Trouble), throwIfEmpty: true);

            _store.Ledger(broker: broker);
            await Wait.UntilAsync(() => Read("rabbit.alarm", resource) is [1], "the gauge shows the alarm");
            Assert.Equal([0], Read("rabbit.alarm", other));
            Assert.Equal(resource, queue.Health[0].Alarm);
        }
        finally
        {
            await node.EvaluateAsync(clear);
        }

        await Wait.UntilAsync(() => Read("rabbit.alarm") is [0, 0], "the alarm has ended");
        await Wait.UntilAsync(
            async () => (await diagnostics.CheckNodesAsync(Cancel)).All(result => result.Trouble is null),
            "the diagnostics pass");
    }

    private List<double> Read(string name, string? tagValue = null) =>
        Gauges.Read(_store.Meters, "millrace.queue." + name, tagValue);
}
