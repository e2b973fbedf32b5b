using Millrace.Core.Poison;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>After a network partition, RabbitMQ's metadata for a stream can name a leader that has exited.</summary>
[Collection(nameof(RabbitTests))]
[Trait("Suite", "engines")]
public sealed class RabbitStaleLeaderTests(SharedRabbit shared)
{
    [Fact]
    public async Task Ledger_WhenStreamMetadataNamesStaleLeader_StillStores()
    {
        await using var store = new RabbitStore(await shared.ClusterAsync());
        var ledger = store.Ledger();
        await ledger.AddStrikeAsync(PoisonStrike.Create(1), CancellationToken.None).Within();

        // In newer RabbitMQ releases, the update function opens the transaction itself.
        await store.Cluster.Nodes[^1].ControlAsync("eval", $"""
            Name = rabbit_misc:r(<<"/">>, queue, <<"{store.Options.QueuePrefix}.poison">>),
            Dead = spawn(fun() -> ok end),
            Update = fun() -> rabbit_amqqueue:update(Name, fun(Queue) -> amqqueue:set_pid(Queue, Dead) end) end,
            case erlang:function_exported(rabbit_misc, execute_mnesia_transaction, 1) of
                true -> rabbit_misc:execute_mnesia_transaction(Update);
                false -> Update()
            end.
            """);

        await ledger.AddStrikeAsync(PoisonStrike.Create(2), CancellationToken.None).Within();
        var newcomer = store.Ledger();
        await Wait.UntilAsync(() => newcomer.LagReason is null, "the new member has caught up");
        Assert.Equal(2, newcomer.List().Count);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Ledger_WhenDeliveryStopsSilently_ReconnectsWithoutHavingToWrite()
    {
        await using var store = new RabbitStore(await shared.ClusterAsync());
        var reader = store.Ledger();
        await Wait.UntilAsync(() => reader.LagReason is null, "the reader has caught up");
        await store.Cluster.Nodes[0].ControlAsync("eval", $$"""
            Name = rabbit_misc:r(<<"/">>, queue, <<"{{store.Options.QueuePrefix}}.poison">>),
            [ok] = [sys:suspend(Channel) || Node <- [node() | nodes()],
                Row <- rpc:call(Node, ets, tab2list, [consumer_created]),
                {Queue, Channel, _} <- [element(1, Row)], Queue =:= Name].
            """);

        await store.Ledger().AddStrikeAsync(PoisonStrike.Create(1), CancellationToken.None).Within();

        Assert.Empty(reader.List());
        await Wait.UntilAsync(() => reader.List().Count == 1, "the reader has the strike");
    }
}
