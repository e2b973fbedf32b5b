using Millrace.Core.Poison;
using Millrace.Testing;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>
/// Nothing is published to an unhealthy cell, so a deleted queue must be redeclared without a publish.
/// </summary>
[Collection(nameof(RabbitTests))]
[Trait("Suite", "engines")]
public sealed class RabbitDeletedQueueTests(SharedRabbit shared)
{
    [Fact]
    public async Task Ledger_WhenStreamIsDeleted_RedeclaresAndRestoresIt()
    {
        await using var store = new RabbitStore(await shared.ClusterAsync());
        var ledger = store.Ledger();
        await ledger.AddStrikeAsync(PoisonStrike.Create(1), Cancel).Within();

        await DeleteAndAwaitAsync(store, "poison");

        var other = store.Ledger();
        await other.AddStrikeAsync(PoisonStrike.Create(2), Cancel).Within();
        await Wait.UntilAsync(() => (ledger.List().Count, other.List().Count) == (2, 2), "both know both strikes");
    }

    [Fact]
    public async Task Cell_WhenLaneQueueIsDeleted_RedeclaresItAndRecovers()
    {
        await using var store = new RabbitStore(await shared.ClusterAsync());
        var queue = store.Queue();
        await Wait.UntilAsync(() => queue.Health[0].IsHealthy, "the queues are declared");

        await DeleteAndAwaitAsync(store, "0.heavy");

        await Wait.UntilAsync(() => queue.Health[0].IsHealthy, "the cell is healthy");
    }

    private static async Task DeleteAndAwaitAsync(RabbitStore store, string suffix)
    {
        var name = $"{store.Options.QueuePrefix}.{suffix}";
        await using var connection = await store.ConnectAsync();
        await using var channel = await connection.CreateChannelAsync(cancellationToken: Cancel);
        await channel.QueueDeleteAsync(name, cancellationToken: Cancel);
        var start = TimeProvider.System.GetTimestamp();
        while (!await ExistsAsync(connection, name))
        {
            Assert.True(
                TimeProvider.System.GetElapsedTime(start) < Wait.DefaultTimeout, $"{name} was not declared again.");
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, Cancel);
        }
    }

    private static async Task<bool> ExistsAsync(IConnection connection, string name)
    {
        await using var channel = await connection.CreateChannelAsync(cancellationToken: Cancel);
        try
        {
            await channel.QueueDeclarePassiveAsync(name, Cancel);
            return true;
        }
        catch (OperationInterruptedException)
        {
            return false;
        }
    }
}
