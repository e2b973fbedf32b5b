using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Membership;
using Millrace.Core.Retries;
using Millrace.Queue.Rabbit.Links;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Millrace.Queue.Rabbit.Members;

/// <summary>
/// Sends this process's announcements and notices to a fanout exchange, and receives those of all processes. The
/// broker stores nothing about a process that has stopped.
/// </summary>
internal sealed partial class MemberExchange(
    RabbitBroker broker, RegionMembership membership, MemberNotices notices, IOptions<RabbitQueueOptions> options,
    TimeProvider time, ILogger<MemberExchange> logger) : BackgroundService
{
    private const int BacklogMax = 1_000;
    private const int SilentIntervalsMax = 4;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LastBackoff = TimeSpan.FromSeconds(10);

    private readonly string _exchange = $"{options.Value.QueuePrefix}.members";
    private long _heardAt;
    private volatile string? _failure;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var backoff = new Backoff(PollInterval, LastBackoff);
        for (var turn = 0; !stoppingToken.IsCancellationRequested; turn++)
        {
            try
            {
                await ExchangeAsync(await broker.GetConsumerNodeAsync(turn, stoppingToken), turn, stoppingToken);
            }
            catch (Exception exception) when (BrokerNode.IsExpected(exception))
            {
                if (stoppingToken.IsCancellationRequested) return;
                if (_failure is null) backoff.Reset();
                var failure = NodeAddress.DescribeFailure(exception);

                // A lost node cancels the exchange, and is logged elsewhere.
                if (failure != _failure && exception is not OperationCanceledException) LogFailed(failure);
                _failure = failure;
            }
            await Task.Delay(backoff.Next(), time, stoppingToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // The connection is separate, because a resource alarm blocks every connection that publishes.
    private async Task ExchangeAsync(NodeSession node, int turn, CancellationToken stopping)
    {
        membership.MarkConnected();
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(node.Ended, stopping);
        var connection = await node.Address.ConnectAsync("millrace members", ended.Token);
        try
        {
            var channel = await connection.CreateChannelAsync(cancellationToken: ended.Token);
            var isBlocked = false;
            connection.ConnectionBlockedAsync += (_, _) => Task.FromResult(isBlocked = true);
            connection.ConnectionUnblockedAsync += (_, _) => Task.FromResult(isBlocked = false);
            await SubscribeAsync(channel, $"{_exchange}.{membership.Instance:N}.{turn}", ended.Token);
            await AnnounceAsync(channel, () => isBlocked, ended.Token);
        }
        finally
        {
            await NodeSession.CloseAsync(connection, time);
        }
    }

    private async Task SubscribeAsync(IChannel channel, string queue, CancellationToken cancellationToken)
    {
        var arguments = new Dictionary<string, object?> { ["x-queue-type"] = "classic", ["x-max-length"] = BacklogMax };
        await channel.ExchangeDeclareAsync(
            _exchange, ExchangeType.Fanout, durable: true, autoDelete: true, cancellationToken: cancellationToken);
        await channel.QueueDeclareAsync(
            queue, durable: false, exclusive: true, autoDelete: true, arguments, cancellationToken: cancellationToken);
        await channel.QueueBindAsync(queue, _exchange, "", cancellationToken: cancellationToken);
        var consumer = new AsyncEventingBasicConsumer(channel);
        consumer.ReceivedAsync += (_, delivery) =>
        {
            Volatile.Write(ref _heardAt, time.GetTimestamp());
            _failure = null;
            if (Member.Parse(delivery.Body.Span) is { } member) membership.Receive(member);
            else if (RegionNotice.Parse(delivery.Body.Span) is { } notice) notices.Receive(notice);
            return Task.CompletedTask;
        };
        await channel.BasicConsumeAsync(queue, autoAck: true, consumer, cancellationToken);
    }

    // A process receives its own announcements, so silence means that the subscription is broken.
    private async Task AnnounceAsync(IChannel channel, Func<bool> isBlocked, CancellationToken cancellationToken)
    {
        Volatile.Write(ref _heardAt, time.GetTimestamp());
        while (time.GetElapsedTime(Volatile.Read(ref _heardAt)) < membership.Interval * SilentIntervalsMax)
        {
            if (isBlocked()) Volatile.Write(ref _heardAt, time.GetTimestamp());
            else await PublishDueAsync(channel, cancellationToken);
            await Task.Delay(PollInterval, time, cancellationToken);
        }
        throw new IOException("the node delivers no announcements");
    }

    private async Task PublishDueAsync(IChannel channel, CancellationToken cancellationToken)
    {
        if (membership.TakeAnnouncement() is { } self) await PublishAsync(self.Serialize());
        foreach (var notice in notices.TakeDue()) await PublishAsync(notice.Serialize());

        Task PublishAsync(byte[] body) => channel.BasicPublishAsync(_exchange, "", body, cancellationToken)
            .AsTask().WaitAsync(options.Value.CallTimeout, time, cancellationToken);
    }

    [LoggerMessage(4143, LogLevel.Warning,
        "Cannot compare this process's object store and cells with the region's: {Reason}; retrying")]
    private partial void LogFailed(string reason);
}
