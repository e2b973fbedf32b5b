using Microsoft.Extensions.Time.Testing;
using Millrace.Contracts.Tickets;
using Millrace.Core.Tickets;
using Millrace.Engines;
using Millrace.Queue.Rabbit.Leases;
using Millrace.Queue.Rabbit.Links;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>
/// Tests a node whose channels stop answering, because it hangs or waits for a leader that hangs. The node still sends
/// heartbeats here, so the client library never closes its connections.
/// </summary>
[Collection(nameof(RabbitTests))]
public sealed class HungNodeTests(SharedRabbit shared) : IAsyncLifetime
{
    private const string Channels = "rabbit_channel:list_local()";

    private readonly FakeTimeProvider _time = new();
    private readonly List<(RabbitNode Node, string Processes)> _suspended = [];
    private RabbitStore _store = null!;

    private string Queue => $"{_store.Options.QueuePrefix}.0.interactive";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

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
        await DeliverAsync(1);
        var session = await broker.GetConsumerNodeAsync(0, Cancellation);

        await SuspendAsync(node, Channels);

        Assert.Equal("the node did not respond for 5 seconds", await session.Lost.Within());
        await ResumeAsync(node, Channels);
        await DeliverAsync(2);

        async Task DeliverAsync(int number)
        {
            var outcome = await edge.EnqueueAsync(NumberedTicket.Create(number), Cancellation).Within();
            Assert.Equal(EnqueueOutcome.Stored, outcome);
            var lease = await consumer.NextAsync();
            Assert.Equal(number, lease.Ticket.Number());
            Assert.True(await lease.CompleteAsync());
        }
    }

    [Fact]
    public async Task Subscribe_WhenCancelledWhileQueueHangs_DoesNotWaitForChannelToClose()
    {
        var session = await _store.Broker().GetConsumerNodeAsync(0, Cancellation);
        foreach (var node in _store.Cluster.Nodes) await SuspendAsync(node, $"['%2F_{Queue}']");
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(1));

        var opening = LaneSubscription.OpenAsync(
            session, Queue, 1, (_, _) => Task.CompletedTask, _store.Options, _time, limit.Token);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => opening.Within());
    }

    [Fact]
    public async Task Publish_WhenOneOfTwoStuckNodesRecovers_IsRepeatedThereAtNextCheck()
    {
        var options = _store.Options with
        {
            Nodes = [.. _store.Options.Nodes.Take(2)],
            Heartbeat = TimeSpan.FromHours(1),
        };
        var broker = _store.Broker(options);
        var publisher = new RabbitPublisher(broker, options, _time);
        await Wait.UntilAsync(() => broker.HealthyCluster.Count == 2, "both nodes are connected");
        var sessions = broker.HealthyCluster;
        foreach (var session in sessions) await WriteAsync(session).Within();
        foreach (var node in _store.Cluster.Nodes.Take(2)) await SuspendAsync(node, Channels);
        var publishing = publisher.PublishAsync(CreatePublication(), null, Cancellation);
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
