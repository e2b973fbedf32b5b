using System.Collections.Concurrent;
using Millrace.Core.Retries;
using RabbitMQ.Client;

namespace Millrace.Queue.Rabbit.Links;

/// <summary>
/// A pair of connections to one node: one for publishing and one for everything else. They are separate because, during
/// a resource alarm, RabbitMQ stops reading from publishing connections, which would also block acknowledgements.
/// </summary>
internal sealed class NodeSession : IAsyncDisposable
{
    private const int ProbesPerTimeout = 5;
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _time;
    private readonly IConnection _publishing;
    private readonly IConnection _consuming;
    private readonly TaskCompletionSource<string> _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _ended = new();
    private readonly ConcurrentDictionary<string, Lazy<ConfirmChannel>> _publishers = new();
    private readonly RabbitQueueOptions _options;
    private readonly Action<TimeSpan> _confirmed;
    private readonly Task _probing;
    private volatile string? _alarm;

    private NodeSession(
        NodeAddress address, IConnection publishing, IConnection consuming, RabbitQueueOptions options,
        TimeProvider time, Action<TimeSpan> confirmed)
    {
        Address = address;
        _options = options;
        _time = time;
        _confirmed = confirmed;
        _publishing = publishing;
        _consuming = consuming;
        Ended = _ended.Token;
        publishing.ConnectionShutdownAsync += (_, reason) => MarkLostAsync(reason.ReplyText);
        consuming.ConnectionShutdownAsync += (_, reason) => MarkLostAsync(reason.ReplyText);
        _probing = ProbeAsync();
    }

    public NodeAddress Address { get; }

    public string Name => Address.Name;

    /// <summary>
    /// Completes with the reason when the node hangs, or when either connection or a publishing channel is lost.
    /// </summary>
    public Task<string> Lost => _lost.Task;

    /// <summary>A token that is cancelled when <see cref="Lost"/> completes.</summary>
    public CancellationToken Ended { get; }

    /// <summary>Whether the broker has blocked publishing because of a memory or disk alarm.</summary>
    public bool IsBlocked => _alarm is not null;

    /// <summary>The resource whose alarm blocks publishing, or null.</summary>
    public string? Alarm => _alarm;

    /// <summary>Opens both connections.</summary>
    public static async Task<NodeSession> OpenAsync(
        NodeAddress address, RabbitQueueOptions options, TimeProvider time, Action changed,
        Action<TimeSpan> confirmed, CancellationToken cancellationToken)
    {
        var publishing = await address.ConnectAsync("millrace publish", cancellationToken);
        try
        {
            var consuming = await address.ConnectAsync("millrace consume", cancellationToken);
            var session = new NodeSession(address, publishing, consuming, options, time, confirmed);
            session.SubscribeToBlockedEvents(changed);
            return session;
        }
        catch
        {
            await CloseAsync(publishing, time);
            throw;
        }
    }

    /// <summary>Opens a channel on the connection that is not used for publishing.</summary>
    public Task<IChannel> OpenChannelAsync(CancellationToken cancellationToken) =>
        _consuming.CreateChannelAsync(cancellationToken: cancellationToken);

    /// <summary>Buffers a publish attempt. Returns false if the in-flight limit for its queue is reached.</summary>
    public bool TryWrite(PublishAttempt next) =>
        _publishers.GetOrAdd(next.Publication.Queue, _ => new Lazy<ConfirmChannel>(OpenPublisher)).Value.TryWrite(next);

    /// <summary>Returns the age of the oldest unconfirmed message for a queue.</summary>
    public TimeSpan GetOldestUnconfirmedAge(string queue) =>
        _publishers.TryGetValue(queue, out var publisher) ? publisher.Value.GetOldestUnconfirmedAge() : TimeSpan.Zero;

    /// <summary>Closes both connections, which requeues all unacknowledged deliveries.</summary>
    public async ValueTask DisposeAsync()
    {
        await MarkLostAsync("closed");
        await Task.WhenAll(_publishers.Values.Select(publisher => publisher.Value.DisposeAsync().AsTask()));
        await Task.WhenAll(CloseAsync(_publishing, _time), CloseAsync(_consuming, _time), _probing);
    }

    // The client library needs two to four heartbeat timeouts to detect a hung node, which is longer than a conversion
    // waits. The probe is a request that the node can answer without its disk, its peers or a queue leader.
    private async Task ProbeAsync()
    {
        try
        {
            var channel = await OpenChannelAsync(Ended);
            channel.ContinuationTimeout = Timeout.InfiniteTimeSpan;
            while (await PeerTimeout.TryWaitAsync(
                channel.BasicQosAsync(0, 0, global: false, Ended), _options.Heartbeat, _time, Ended))
            {
                await Task.Delay(_options.Heartbeat / ProbesPerTimeout, _time, Ended);
            }
            await MarkLostAsync($"the node did not respond for {_options.Heartbeat.TotalSeconds:0} seconds");
        }
        catch (Exception exception) when (BrokerNode.IsExpected(exception))
        {
            await MarkLostAsync(NodeAddress.DescribeFailure(exception));
        }
    }

    private ConfirmChannel OpenPublisher()
    {
        var publisher = new ConfirmChannel(_publishing, _options, _time, _confirmed);
        _ = PropagateChannelLossAsync(publisher);
        return publisher;
    }

    // This task is not awaited. It completes when the channel is lost and cannot fail.
    private async Task PropagateChannelLossAsync(ConfirmChannel publisher) => await MarkLostAsync(await publisher.Lost);

    private void SubscribeToBlockedEvents(Action changed) => BrokerAlarm.Watch(_publishing, resource =>
    {
        _alarm = resource;
        changed();
    });

    private Task MarkLostAsync(string reason) => _lost.TrySetResult(reason) ? _ended.CancelAsync() : Task.CompletedTask;

    /// <summary>
    /// Closes a connection. The socket is closed even if the node does not respond to connection.close.
    /// </summary>
    public static async Task CloseAsync(IConnection connection, TimeProvider time)
    {
        try
        {
            await connection.CloseAsync(
                    Constants.ReplySuccess, "closed", CloseTimeout, abort: true, CancellationToken.None)
                .WaitAsync(CloseTimeout * 2, time);
        }
        catch (Exception exception) when (exception is TimeoutException or OperationCanceledException or IOException)
        {
            // The connection is no longer used, so a failure to close it is harmless.
        }
    }
}
