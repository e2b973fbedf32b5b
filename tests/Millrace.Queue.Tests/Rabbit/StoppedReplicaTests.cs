using System.Collections.Concurrent;
using Millrace.Contracts.Tickets;
using Millrace.Core.Tickets;
using Millrace.Engines;
using Millrace.Queue.Rabbit;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>
/// Tests a running node whose queue replica has stopped, as happens after a full disk. The queue leader relies on the
/// local replica to forward deliveries to that node's consumers, so those deliveries never arrive.
/// </summary>
[Collection(nameof(RabbitTests))]
[Trait("Suite", "engines")]
public sealed class StoppedReplicaTests(SharedRabbit shared) : IAsyncLifetime
{
    // Consumers start on a random node. With this many, some start on the affected node.
    private const int Consumers = 5;

    private readonly ConcurrentDictionary<int, bool> _seen = new();
    private readonly ConcurrentDictionary<Consumer, bool> _active = new();
    private readonly List<Consumer> _consumers = [];
    private readonly List<Task> _taking = [];
    private RabbitStore _store = null!;

    public async ValueTask InitializeAsync()
    {
        _store = new RabbitStore(await shared.ClusterAsync());
        _store.Options = _store.Options with { SilenceMax = TimeSpan.FromSeconds(2) };
    }

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [Fact]
    public Task Tickets_InBurst_AreDeliveredThroughOtherNodes() => WithStoppedReplicaAsync(async queue =>
    {
        const int tickets = 60;
        for (var number = 1; number <= tickets; number++) await EnqueueAsync(queue, number);

        await Wait.UntilAsync(() => _seen.Count == tickets, $"all {tickets} tickets arrive ({_seen.Count} so far)");
    });

    [Fact]
    public Task Tickets_OneAtATime_AreDeliveredThroughOtherNodes() => WithStoppedReplicaAsync(async queue =>
    {
        for (var i = 0; i <= Consumers; i++) await DeliverNextAsync(queue);
    });

    // The queue never has ready messages here, because the leader assigns each one to a consumer.
    [Fact]
    public async Task Tickets_ForActiveConsumers_AreDeliveredWithoutWaitingForSilenceMax()
    {
        _store.Options = _store.Options with { SilenceMax = TimeSpan.FromHours(1) };
        var edge = _store.Queue();
        StartConsumers();
        await Wait.UntilAsync(
            async () =>
            {
                await DeliverNextAsync(edge);
                return _active.Count == Consumers;
            },
            "every consumer has received a ticket");

        await WithStoppedReplicaAsync(async queue =>
        {
            for (var i = 0; i <= Consumers; i++) await DeliverNextAsync(queue);
        });
    }

    private async Task WithStoppedReplicaAsync(Func<RabbitTicketQueue, Task> act)
    {
        var queue = _store.Queue();
        var name = $"{_store.Options.QueuePrefix}.0.interactive";
        string? leader = null;
        await Wait.UntilAsync(
            async () => (await _store.Cluster.Nodes[0].GetLeadersAsync()).TryGetValue(name, out leader),
            "the queue exists");
        var node = _store.Cluster.Nodes.First(node => node.Name != leader);
        await EvaluateAsync(node, "stop_server", name);
        if (_consumers.Count == 0) StartConsumers();
        try
        {
            await act(queue);
        }
        finally
        {
            await EvaluateAsync(node, "restart_server", name);
            foreach (var consumer in _consumers) await consumer.StopAsync();
            await Task.WhenAll(_taking);
            foreach (var consumer in _consumers) await consumer.DisposeAsync();
        }
    }

    private void StartConsumers()
    {
        _consumers.AddRange(Enumerable.Range(0, Consumers).Select(_ => new Consumer(_store.Queue(), credit: 2)));
        _taking.AddRange(_consumers.Select(consumer => consumer.HoldAllAsync(lease => Take(consumer, lease))));
    }

    private async Task DeliverNextAsync(RabbitTicketQueue queue)
    {
        var number = _seen.Count + 1;
        await EnqueueAsync(queue, number);
        await Wait.UntilAsync(() => _seen.ContainsKey(number), $"ticket {number} arrives");
    }

    private static async Task EnqueueAsync(RabbitTicketQueue queue, int number) => Assert.Equal(
        EnqueueOutcome.Stored,
        await queue.EnqueueAsync(NumberedTicket.Create(number), CancellationToken.None).Within());

    private static Task<string> EvaluateAsync(RabbitNode node, string what, string queue) =>
        node.EvaluateAsync($"ra:{what}(quorum_queues, {{'%2F_{queue}', node()}})");

    private void Take(Consumer consumer, ILease lease)
    {
        _active[consumer] = true;
        _seen[lease.Ticket.Number()] = true;
        _ = lease.CompleteAsync().AsTask();
    }
}
