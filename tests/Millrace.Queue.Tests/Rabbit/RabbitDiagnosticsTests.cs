using System.Text.RegularExpressions;
using Millrace.Engines;
using Millrace.Queue.Rabbit;
using Millrace.Testing;

using ToOptions = Microsoft.Extensions.Options.Options;

namespace Millrace.Queue.Tests.Rabbit;

[Collection(nameof(RabbitTests))]
[Trait("Suite", "engines")]
public sealed class RabbitDiagnosticsTests(SharedRabbit shared) : IAsyncLifetime
{
    private RabbitStore _store = null!;

    public async ValueTask InitializeAsync() => _store = new RabbitStore(await shared.ClusterAsync());

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [Fact]
    public async Task CheckNodes_WhenOneIsUnreachable_ReportsEachNode()
    {
        var options = _store.Options with { Nodes = [.. _store.Options.Nodes, new Uri("amqp://127.0.0.1:1")] };

        var nodes = await new RabbitDiagnostics(ToOptions.Create(options)).CheckNodesAsync(Cancel);

        Assert.Equal(4, nodes.Count);
        Assert.All(nodes.Take(3), node => Assert.Null(node.Trouble));
        Assert.All(nodes.Take(3), node => Assert.StartsWith("RabbitMQ ", node.Server, StringComparison.Ordinal));
        Assert.NotNull(nodes[3].Trouble);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task CheckNodes_WhenOneWasPartitionedByHang_ReportsPartition()
    {
        var nodes = _store.Cluster.Nodes;

        // Use the broker default, "ignore". With pause_minority, the node would restart automatically.
        foreach (var node in nodes) await HandlePartitionsAsync(node, "ignore");
        try
        {
            // Wait until both peers drop the node. If it resumes while one peer still has it, the two peers disconnect
            // from each other as well.
            nodes[2].Pause();
            foreach (var other in nodes.Take(2))
            {
                await Wait.UntilAsync(
                    async () => !await IsConnectedAsync(other, nodes[2]), "the peer drops the node");
            }
            nodes[2].Resume();
            await Wait.UntilAsync(() => IsConnectedAsync(nodes[0], nodes[2]), "the node reconnects");

            // The two peers may briefly disagree about the node, so poll until both are healthy.
            IReadOnlyList<NodeCheckResult> findings = [];
            await Wait.UntilAsync(
                async () =>
                {
                    findings = await new RabbitDiagnostics(ToOptions.Create(_store.Options)).CheckNodesAsync(Cancel);
                    return findings.Take(2).All(node => node.Trouble is null);
                },
                "the other nodes are healthy");

            Assert.Contains("partitioned from its cluster", findings[2].Trouble);
        }
        finally
        {
            // The third node is restarted before the next test, which restores its setting.
            foreach (var node in nodes.Take(2)) await HandlePartitionsAsync(node, "pause_minority");
        }
    }

    [Fact]
    public async Task CheckNodes_WhenPasswordIsWrong_ReportsLoginFailure()
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "wrong", Cancel);

        var nodes = await new RabbitDiagnostics(
            ToOptions.Create(_store.Options with { PasswordFile = file })).CheckNodesAsync(Cancel);
        File.Delete(file);

        Assert.All(nodes, node => Assert.Contains("rejected the user name or password", node.Trouble),
            throwIfEmpty: true);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task CheckNodes_WhenHeartbeatIsTooShort_RecommendsSetting()
    {
        var options = _store.Options with { Heartbeat = TimeSpan.FromSeconds(2) };

        var nodes = await new RabbitDiagnostics(ToOptions.Create(options)).CheckNodesAsync(Cancel);
        var usual = await new RabbitDiagnostics(ToOptions.Create(_store.Options)).CheckNodesAsync(Cancel);

        Assert.All(nodes, node => Assert.Contains("Queue:Rabbit:Heartbeat to 00:00:05", node.Advice),
            throwIfEmpty: true);
        Assert.All(usual, node => Assert.Null(node.Advice), throwIfEmpty: true);
    }

    [Fact]
    public async Task CheckDeadLetterQueue_WithDeliveryLimit_ReturnsWorkingFixCommand()
    {
        var node = _store.Cluster.Nodes[0];
        var diagnostics = new RabbitDiagnostics(ToOptions.Create(_store.Options));
        var server = (await diagnostics.CheckNodesAsync(Cancel))[0].Server;

        // RabbitMQ 4 has a delivery limit by default. RabbitMQ 3 needs a policy to set one and has no policy to disable
        // it.
        var is3 = server.StartsWith("RabbitMQ 3.", StringComparison.Ordinal);
        if (is3) await SetDeliveryLimitAsync(node, "20");
        var advice = await diagnostics.CheckDeadLetterQueueAsync(Cancel) ?? "";
        Assert.Contains("deleted after 20 deliveries", advice, StringComparison.Ordinal);
        Assert.Contains("run: rabbitmqctl ", advice, StringComparison.Ordinal);

        var command = Regex.Matches(advice[advice.IndexOf("set_policy", StringComparison.Ordinal)..], "'[^']*'|[^ ]+");
        await node.ControlAsync(is3 ? ["clear_policy", "limit"] : [.. command.Select(word => word.Value.Trim('\''))]);
        Assert.Null(await diagnostics.CheckDeadLetterQueueAsync(Cancel));
    }

    private Task<string> SetDeliveryLimitAsync(RabbitNode node, string deliveries) => node.ControlAsync(
        "set_policy", "--apply-to", "queues", "limit", $"^{_store.Options.QueuePrefix}\\.dead",
        $"{{\"delivery-limit\": {deliveries}}}");

    private static Task<string> HandlePartitionsAsync(RabbitNode node, string way) =>
        node.EvaluateAsync($"application:set_env(rabbit, cluster_partition_handling, {way})");

    private static async Task<bool> IsConnectedAsync(RabbitNode one, RabbitNode other) =>
        (await one.EvaluateAsync("nodes()")).Contains(other.Name, StringComparison.Ordinal);

    [Fact]
    public async Task CheckQueues_WhenOneHasDifferentArguments_NamesQueueAndFix()
    {
        // Creating a broker registers the queues for cleanup.
        _store.Broker();
        var diagnostics = new RabbitDiagnostics(ToOptions.Create(_store.Options));
        var (fit, none) = await diagnostics.CheckQueuesAsync(Cancel);
        Assert.Empty(none);

        var (fewer, misfits) = await new RabbitDiagnostics(
            ToOptions.Create(_store.Options with { BulkMax = _store.Options.BulkMax - 1 })).CheckQueuesAsync(Cancel);

        Assert.Equal((6, 5), (fit, fewer));
        var misfit = Assert.Single(misfits);
        Assert.Contains(".0.bulk' already exists with a different", misfit, StringComparison.Ordinal);
        Assert.Contains("delete_queue", misfit, StringComparison.Ordinal);
    }
}
