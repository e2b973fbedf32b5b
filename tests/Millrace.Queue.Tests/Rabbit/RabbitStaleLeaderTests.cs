using Millrace.Contracts;
using Millrace.Core.Poison;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>After a partition, RabbitMQ's record of a stream can name a leader that has long ended.</summary>
[Collection(nameof(RabbitTests))]
public sealed class RabbitStaleLeaderTests(SharedRabbit shared)
{
    [Fact]
    public async Task Ledger_WhenTheStreamsRecordNamesADeadLeader_StillStores()
    {
        await using var store = new RabbitStore(await shared.ClusterAsync());
        var ledger = store.Ledger();
        await ledger.AddStrikeAsync(PoisonStrike.Of(1), CancellationToken.None).Within();

        // Newer releases open the transaction themselves.
        await store.Cluster.Nodes[^1].ControlAsync("eval", $"""
            Name = rabbit_misc:r(<<"/">>, queue, <<"{store.Options.QueuePrefix}.poison">>),
            Dead = spawn(fun() -> ok end),
            Update = fun() -> rabbit_amqqueue:update(Name, fun(Queue) -> amqqueue:set_pid(Queue, Dead) end) end,
            case erlang:function_exported(rabbit_misc, execute_mnesia_transaction, 1) of
                true -> rabbit_misc:execute_mnesia_transaction(Update);
                false -> Update()
            end.
            """);

        await ledger.AddStrikeAsync(PoisonStrike.Of(2), CancellationToken.None).Within();
        var newcomer = store.Ledger();
        await Deadline.Until(() => newcomer.LagReason is null, "a new member has read all");
        Assert.Equal(2, newcomer.List().Count);
    }
}
