using System.Text.RegularExpressions;
using Millrace.Contracts;
using Millrace.Engines;
using Millrace.Queue.Rabbit;
using ToOptions = Microsoft.Extensions.Options.Options;

namespace Millrace.Queue.Tests.Rabbit;

[Collection(nameof(RabbitTests))]
public sealed class RabbitDiagnosticsTests(SharedRabbit shared) : IAsyncLifetime
{
    private RabbitStore _store = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _store = new RabbitStore(await shared.ClusterAsync());

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [Fact]
    public async Task Nodes_OfWhichOneIsNotThere_AreToldOneByOne()
    {
        var options = _store.Options with { Nodes = [.. _store.Options.Nodes, new Uri("amqp://127.0.0.1:1")] };

        var nodes = await new RabbitDiagnostics(ToOptions.Create(options)).CheckNodesAsync(Token);

        Assert.Equal(4, nodes.Count);
        Assert.All(nodes.Take(3), node => Assert.Null(node.Trouble));
        Assert.All(nodes.Take(3), node => Assert.StartsWith("RabbitMQ ", node.Server, StringComparison.Ordinal));
        Assert.NotNull(nodes[3].Trouble);
    }

    [Fact]
    public async Task Nodes_OfWhichOneHungUntilItsClusterCutItOff_NameIt()
    {
        var nodes = _store.Cluster.Nodes;

        // The broker's own default: with pause_minority the node starts again by itself.
        foreach (var node in nodes) await HandlePartitionsAsync(node, "ignore");
        try
        {
            // By both: when it answers the one that has not yet, that one and the other leave each other too.
            nodes[2].Pause();
            foreach (var other in nodes.Take(2))
                await Deadline.UntilAsync(async () => !await KnowsAsync(other, nodes[2]), "all have given it up");
            nodes[2].Resume();
            await Deadline.UntilAsync(() => KnowsAsync(nodes[0], nodes[2]), "it takes part again");

            // For a moment after that the two may see each other's sight of it.
            IReadOnlyList<NodeCheckResult> findings = [];
            await Deadline.UntilAsync(
                async () =>
                {
                    findings = await new RabbitDiagnostics(ToOptions.Create(_store.Options)).CheckNodesAsync(Token);
                    return findings.Take(2).All(node => node.Trouble is null);
                },
                "the others are well");

            Assert.Contains("its cluster has cut it off", findings[2].Trouble);
        }
        finally
        {
            // The third starts again before the next test, with its own settings.
            foreach (var node in nodes.Take(2)) await HandlePartitionsAsync(node, "pause_minority");
        }
    }

    [Fact]
    public async Task Nodes_ThatRefuseThePassword_SayThat()
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "wrong", Token);

        var nodes = await new RabbitDiagnostics(
            ToOptions.Create(_store.Options with { PasswordFile = file })).CheckNodesAsync(Token);
        File.Delete(file);

        Assert.All(nodes, node => Assert.Contains("refuses the user or the password", node.Trouble));
    }

    [Fact]
    public async Task Nodes_WithAHeartbeatThatIsTooShort_SayWhatToSet()
    {
        var options = _store.Options with { Heartbeat = TimeSpan.FromSeconds(2) };

        var nodes = await new RabbitDiagnostics(ToOptions.Create(options)).CheckNodesAsync(Token);
        var usual = await new RabbitDiagnostics(ToOptions.Create(_store.Options)).CheckNodesAsync(Token);

        Assert.All(nodes, node => Assert.Contains("Queue:Rabbit:Heartbeat to 00:00:05", node.Advice));
        Assert.All(usual, node => Assert.Null(node.Advice));
    }

    [Fact]
    public async Task DeadLetters_ThatGoWhenTheyAreLookedAt_AreToldWithTheCommandThatKeepsThem()
    {
        var node = _store.Cluster.Nodes[0];
        var diagnostics = new RabbitDiagnostics(ToOptions.Create(_store.Options));
        var server = (await diagnostics.CheckNodesAsync(Token))[0].Server;

        // RabbitMQ 4 has it so of itself, and 3 knows no policy against it.
        var is3 = server.StartsWith("RabbitMQ 3.", StringComparison.Ordinal);
        if (is3) await LimitAsync(node, "20");
        var advice = await diagnostics.CheckDeadLetterQueueAsync(Token) ?? "";
        Assert.Contains("looked at 20 times is deleted: rabbitmqctl ", advice, StringComparison.Ordinal);

        var command = Regex.Matches(advice[advice.IndexOf("set_policy", StringComparison.Ordinal)..], "'[^']*'|[^ ]+");
        await node.ControlAsync(is3 ? ["clear_policy", "limit"] : [.. command.Select(word => word.Value.Trim('\''))]);
        Assert.Null(await diagnostics.CheckDeadLetterQueueAsync(Token));
    }

    private Task<string> LimitAsync(RabbitNode node, string deliveries) => node.ControlAsync(
        "set_policy", "--apply-to", "queues", "limit", $"^{_store.Options.QueuePrefix}\\.dead",
        $"{{\"delivery-limit\": {deliveries}}}");

    private static Task<string> HandlePartitionsAsync(RabbitNode node, string way) =>
        node.EvaluateAsync($"application:set_env(rabbit, cluster_partition_handling, {way})");

    private static async Task<bool> KnowsAsync(RabbitNode one, RabbitNode other) =>
        (await one.EvaluateAsync("nodes()")).Contains(other.Name, StringComparison.Ordinal);

    [Fact]
    public async Task Queues_OfWhichOneHasOtherSettings_NameItAndSayWhatToDo()
    {
        // Told of, so that it is removed at the end.
        _store.Broker();
        var diagnostics = new RabbitDiagnostics(ToOptions.Create(_store.Options));
        var (fit, none) = await diagnostics.CheckQueuesAsync(Token);
        Assert.Empty(none);

        var (fewer, misfits) = await new RabbitDiagnostics(
            ToOptions.Create(_store.Options with { BulkMax = _store.Options.BulkMax - 1 })).CheckQueuesAsync(Token);

        Assert.Equal((6, 5), (fit, fewer));
        var misfit = Assert.Single(misfits);
        Assert.Contains(".0.bulk' exists and is another", misfit, StringComparison.Ordinal);
        Assert.Contains("delete_queue", misfit, StringComparison.Ordinal);
    }
}
