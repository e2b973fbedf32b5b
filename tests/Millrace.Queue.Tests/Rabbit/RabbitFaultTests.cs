using Millrace.Contracts.Tickets;
using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>Tests node failures while tickets flow through the queue.</summary>
[Collection(nameof(RabbitTests))]
[Trait("Length", "long")]
[Trait("Suite", "engines")]
public sealed class RabbitFaultTests(SharedRabbit shared) : IAsyncLifetime
{
    private RabbitStore _store = null!;

    public async ValueTask InitializeAsync() => _store = new RabbitStore(await shared.ClusterAsync());

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [Fact]
    public async Task Flow_WhenLeaderIsKilled_ContinuesInOrderWithoutLoss()
    {
        await using var flow = await TicketFlow.StartAsync(_store);
        var leader = await LeaderAsync();

        await leader.KillAsync();
        await flow.WaitForTicketsAsync(200);
        await leader.StartAsync(TestContext.Current.CancellationToken);

        await flow.AssertAllDeliveredInOrderAsync();
    }

    [Fact]
    public async Task Flow_WhenLeaderHangsForFiveSeconds_ContinuesInOrderWithoutLoss()
    {
        await using var flow = await TicketFlow.StartAsync(_store);
        var leader = await LeaderAsync();

        leader.Pause();
        await Task.Delay(TimeSpan.FromSeconds(5), TimeProvider.System, TestContext.Current.CancellationToken);
        leader.Resume();
        await flow.WaitForTicketsAsync(200);

        await flow.AssertAllDeliveredInOrderAsync();
    }

    [Fact]
    public async Task Flow_WhileLeaderHangs_ContinuesOnOtherNodes()
    {
        await using var flow = await TicketFlow.StartAsync(_store);
        var leader = await LeaderAsync();

        leader.Pause();
        try
        {
            await flow.WaitForTicketsAsync(100);
        }
        finally
        {
            leader.Resume();
        }

        await flow.WaitForTicketsAsync(100);
        await flow.AssertAllDeliveredInOrderAsync();
    }

    [Fact]
    public async Task Flow_WhenFollowerIsKilled_ContinuesInOrderWithoutLoss()
    {
        await using var flow = await TicketFlow.StartAsync(_store);
        var leader = await LeaderAsync();
        var follower = _store.Cluster.Nodes.First(node => node != leader);

        await follower.KillAsync();
        await flow.WaitForTicketsAsync(200);
        await follower.StartAsync(TestContext.Current.CancellationToken);

        await flow.AssertAllDeliveredInOrderAsync();
    }

    [Fact]
    public async Task Flow_WhenMajorityIsKilled_ResumesAfterRestart()
    {
        await using var flow = await TicketFlow.StartAsync(_store);
        var killed = _store.Cluster.Nodes.Take(2).ToList();

        foreach (var node in killed) await node.KillAsync();
        await Wait.UntilAsync(() => !flow.IsHealthy, "the cell is reported unhealthy");
        await Task.WhenAll(killed.Select(node => node.StartAsync(TestContext.Current.CancellationToken)));
        await flow.WaitForTicketsAsync(200);

        await flow.AssertAllDeliveredInOrderAsync();
    }

    [Fact]
    public async Task StoredData_WhenAllNodesAreKilledAndRestarted_SurvivesInOrder()
    {
        var queue = _store.Queue();
        for (var number = 1; number <= 300; number++)
        {
            var ticket = NumberedTicket.Create(number, Lane.Bulk);
            var outcome = await queue.EnqueueAsync(ticket, CancellationToken.None).Within();
            Assert.Equal(EnqueueOutcome.Stored, outcome);
        }
        var ledger = _store.Ledger();
        var strike = PoisonStrike.Create(1);
        await ledger.AddStrikeAsync(strike, CancellationToken.None).Within();

        await Task.WhenAll(_store.Cluster.Nodes.Select(node => node.KillAsync()));
        await Wait.UntilAsync(() => ledger.LagReason is not null, "the ledger reports lag");
        using var impatient = new CancellationTokenSource();
        var abandoned = ledger.AddStrikeAsync(strike with { Id = PoisonStrike.Create(2).Id }, impatient.Token);
        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => abandoned);
        Assert.True(Assert.Single(ledger.List()).IsQuarantined);
        await Task.WhenAll(_store.Cluster.Nodes.Select(
            node => node.StartAsync(TestContext.Current.CancellationToken)));

        await using var consumer = new Consumer(queue, credit: 4);
        for (var number = 1; number <= 300; number++)
        {
            var lease = await consumer.NextAsync();
            Assert.Equal(number, lease.Ticket.Number());
            Assert.True(await lease.CompleteAsync());
        }
        await Wait.UntilAsync(() => ledger.LagReason is null, "the ledger has caught up");
        var after = _store.Ledger();
        await Wait.UntilAsync(() => after.List() is [{ Strikes: 2 }], "a new member sees both strikes");
        Assert.Equal(ledger.List(), after.List());
        Assert.Equal(strike.Fingerprint, Assert.Single(after.List()).Fingerprint);
    }

    [Fact]
    public async Task Strike_WhenStreamLeaderIsKilled_ReachesAllMembers()
    {
        var (one, other) = (_store.Ledger(), _store.Ledger());
        var strike = PoisonStrike.Create(1);
        await one.AddStrikeAsync(strike, CancellationToken.None).Within();
        var leader = await LeaderAsync("poison");

        await leader.KillAsync();
        var again = strike with { Id = PoisonStrike.Create(2).Id };
        var verdict = await one.AddStrikeAsync(again, CancellationToken.None).Within();

        Assert.Equal(PoisonVerdict.Quarantined, verdict);
        await Wait.UntilAsync(
            () => other.List() is [{ IsQuarantined: true }] && other.LagReason is null, "both strikes are replicated");
        await leader.StartAsync(TestContext.Current.CancellationToken);
    }

    private async Task<RabbitNode> LeaderAsync(string queue = "0.interactive")
    {
        var leaders = await _store.Cluster.Nodes[0].GetLeadersAsync();
        return _store.Cluster.Nodes.Single(node => node.Name == leaders[$"{_store.Options.QueuePrefix}.{queue}"]);
    }
}
