using Microsoft.Extensions.Time.Testing;
using Millrace.Contracts.Tickets;
using Millrace.Core.Tickets;
using Millrace.Engines;
using Millrace.Queue.Rabbit;
using Millrace.Queue.Rabbit.Leases;
using Millrace.Queue.Rabbit.Links;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>
/// Tests a node whose channels stop answering, because it hangs or waits for a leader that hangs. The node still sends
/// heartbeats here, so the client library never closes its connections.
/// </summary>
[Collection(nameof(RabbitTests))]
[Trait("Suite", "engines")]
public sealed class HungNodeTests(SharedRabbit shared) : IAsyncLifetime
{
    private const string Channels = "rabbit_channel:list_local()";

    private readonly FakeTimeProvider _time = new();
    private readonly List<(RabbitNode Node, string Processes)> _suspended = [];
    private RabbitStore _store = null!;

    private string Queue => $"{_store.Options.QueuePrefix}.0.interactive";

    private string Replica => $"['%2F_{Queue}']";

    public async ValueTask InitializeAsync()
    {
        _store = new RabbitStore(await shared.ClusterAsync());
        _store.Options = _store.Options with { CallTimeout = TimeSpan.FromHours(1) };
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (node, processes) in _suspended) await ResumeAsync(node, processes);
        await _store.DisposeAsync();
    }

    [Fact]
    public async Task Consumer_WhenItsNodeStopsAnswering_Reconnects()
    {
        var (node, edge) = (_store.Cluster.Nodes[0], _store.Queue());
        var broker = _store.Broker(_store.Options with { Nodes = [_store.Options.Nodes[0]] });
        await using var consumer = new Consumer(_store.Queue(broker), credit: 2);
        await DeliverAsync(edge, consumer, 1);
        var session = await broker.GetConsumerNodeAsync(0, Cancel);

        await SuspendAsync(node, Channels);

        Assert.Equal("the node did not respond for 5 seconds", await session.Lost.Within());
        await ResumeAsync(node, Channels);
        await DeliverAsync(edge, consumer, 2);
    }

    [Fact]
    public async Task Consumer_WhenSubscriptionTimesOut_PollsForLeaderButRetriesWithoutOne()
    {
        var never = TimeSpan.FromHours(1);
        _store.Options = _store.Options with
        {
            // With more nodes, the consumer could move to one whose connections are about to be killed.
            Nodes = [_store.Options.Nodes[0]],
            HealthInterval = never,
            SilenceMax = never,
            ActiveSilenceMax = never,
        };
        var queue = _store.Queue();
        await using var consumer = new Consumer(queue, credit: 2);
        await DeliverAsync(queue, consumer, 1);
        foreach (var node in _store.Cluster.Nodes) await SuspendAsync(node, Replica);

        await EvaluateOnAllNodesAsync("[exit(Reader, kill) || Reader <- rabbit_networking:local_connections()]");

        // The replica receives a poll as local_query, and a subscription as checkout with its consumer tag.
        var calls = "";
        await Wait.UntilAsync(
            async () =>
            {
                calls = await EvaluateOnAllNodesAsync(
                    $"[io:write(process_info(whereis(Name), messages)) || Name <- {Replica}]");
                return calls.Split("checkout").Skip(1).DistinctBy(call => call.Split(">>")[0]).Count() >= 2;
            },
            "the consumer has subscribed twice");
        Assert.Contains("local_query", calls, StringComparison.Ordinal);
        foreach (var node in _store.Cluster.Nodes) await ResumeAsync(node, Replica);
        await DeliverAsync(queue, consumer, 2);
    }

    [Fact]
    public async Task Subscribe_WhenCancelledWhileQueueHangs_DoesNotWaitForChannelToClose()
    {
        var session = await _store.Broker().GetConsumerNodeAsync(0, Cancel);
        foreach (var node in _store.Cluster.Nodes) await SuspendAsync(node, Replica);
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(1));

        var opening = LaneSubscription.OpenAsync(
            session, Queue, 1, (_, _) => Task.CompletedTask, _store.Options, _time, limit.Token);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => opening.Within());
    }

    [Fact]
    public async Task Publish_WhenOneOfTwoStuckNodesRecovers_IsRepeatedThereAtNextCheck()
    {
        var (broker, options) = (await ConnectToStuckNodesAsync(2), _store.Options);
        var sessions = broker.HealthyCluster;
        var publishing = PublishAsync(broker);
        await Wait.UntilAsync(() => sessions.Any(IsWaiting), "the message is sent");
        var other = IsWaiting(sessions[0]) ? 1 : 0;
        var otherConfirm = WriteAsync(sessions[other]);
        await Wait.UntilAsync(() => !broker.HasResponsiveNode(Queue), "both nodes have an overdue confirm");
        _time.Advance(options.ConfirmTimeout);

        await ResumeAsync(_store.Cluster.Nodes[other], Channels);
        await otherConfirm.Within();
        _time.Advance(options.ConfirmTimeout);

        Assert.True(await publishing.Within());
    }

    [Fact]
    public async Task Publish_WhenRepeatedOnAnotherStuckNode_MovesOnAfterTheSameTimeout()
    {
        var (broker, timeout) = (await ConnectToStuckNodesAsync(3), _store.Options.ConfirmTimeout);
        var sessions = broker.HealthyCluster;
        var publishing = PublishAsync(broker);

        foreach (var tried in (int[])[1, 2])
        {
            await Wait.UntilAsync(
                () => sessions.Count(session => session.GetOldestUnconfirmedAge(Queue) > timeout) == tried,
                "the confirm is overdue");
            _time.Advance(timeout);
        }

        await Wait.UntilAsync(() => sessions.All(IsWaiting), "the message is sent to the third node");
        await ResumeAsync(_store.Cluster.Nodes[0], Channels);
        Assert.True(await publishing.Within());
    }

    [Fact]
    public async Task Node_WhenManyOverdueConfirmsArrive_IsResponsiveAgain()
    {
        var broker = await ConnectToStuckNodesAsync(1);
        var session = broker.HealthyCluster[0];
        var confirms = Task.WhenAll(Enumerable.Range(0, 200).Select(_ => WriteAsync(session)));
        await Wait.UntilAsync(
            () => session.GetOldestUnconfirmedAge(Queue) > _store.Options.ConfirmTimeout * 2, "confirms are overdue");

        await ResumeAsync(_store.Cluster.Nodes[0], Channels);
        await confirms.Within();

        Assert.True(broker.HasResponsiveNode(Queue));
    }

    private async Task<RabbitBroker> ConnectToStuckNodesAsync(int count)
    {
        var broker = _store.Broker(
            _store.Options with { Nodes = [.. _store.Options.Nodes.Take(count)], Heartbeat = TimeSpan.FromHours(1) });
        await Wait.UntilAsync(() => broker.HealthyCluster.Count == count, "the nodes are connected");
        foreach (var session in broker.HealthyCluster) await WriteAsync(session).Within();
        foreach (var node in _store.Cluster.Nodes.Take(count)) await SuspendAsync(node, Channels);
        return broker;
    }

    // The previous ticket is delivered again if its acknowledgement was lost with the connection.
    private static async Task DeliverAsync(RabbitTicketQueue queue, Consumer consumer, int number)
    {
        var outcome = await queue.EnqueueAsync(NumberedTicket.Create(number), Cancel).Within();
        Assert.Equal(EnqueueOutcome.Stored, outcome);
        while (true)
        {
            var lease = await consumer.NextAsync();
            Assert.True(await lease.CompleteAsync());
            if (lease.Ticket.Number() == number) return;
        }
    }

    private Task<bool> PublishAsync(RabbitBroker broker) =>
        new RabbitPublisher(broker, _store.Options, _time).PublishAsync(CreatePublication(), null, Cancel);

    private async Task<string> EvaluateOnAllNodesAsync(string expression) =>
        string.Concat(await Task.WhenAll(_store.Cluster.Nodes.Select(node => node.EvaluateAsync(expression))));

    private bool IsWaiting(NodeSession session) => session.GetOldestUnconfirmedAge(Queue) > TimeSpan.Zero;

    private Publication CreatePublication() => new(Queue, 0, "ticket", new byte[1]);

    private Task<PublishOutcome> WriteAsync(NodeSession session)
    {
        var attempt = CreatePublication().BeginAttempt();
        Assert.True(session.TryWrite(attempt));
        return attempt.End;
    }

    private Task<string> SuspendAsync(RabbitNode node, string processes)
    {
        _suspended.Add((node, processes));
        return node.EvaluateAsync($"[catch sys:suspend(Process) || Process <- {processes}]");
    }

    private static Task<string> ResumeAsync(RabbitNode node, string processes) =>
        node.EvaluateAsync($"[catch sys:resume(Process) || Process <- {processes}]");
}
