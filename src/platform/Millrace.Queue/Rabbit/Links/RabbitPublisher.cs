using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Rabbit.Links;

/// <summary>
/// Publishes a message and waits for its publisher confirm. If the confirm times out or the node is lost, the message
/// is republished through another node, so duplicates are possible.
/// </summary>
internal sealed class RabbitPublisher(RabbitBroker broker, RabbitQueueOptions options, TimeProvider time)
{
    // The confirm timeout doubles up to this limit, so that a long outage does not fill the queues with duplicates.
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Publishes a message. Returns true when it is confirmed, or false if it was not stored because the queue or the
    /// broker is full.
    /// </summary>
    /// <param name="lane">
    /// The monitor of the target queue, which records confirm timeouts and decides whether a negative confirm means
    /// that the queue is full. Null for other queues, where every negative confirm is final.
    /// </param>
    /// <param name="cancellationToken">
    /// Cancels the wait; there is no other overall timeout. The message may still be stored.
    /// </param>
    public async Task<bool> PublishAsync(
        Publication publication, LaneMonitor? lane, CancellationToken cancellationToken)
    {
        try
        {
            return await TryAllAsync(publication, lane, cancellationToken);
        }
        finally
        {
            publication.Over();
        }
    }

    private async Task<bool> TryAllAsync(
        Publication publication, LaneMonitor? lane, CancellationToken cancellationToken)
    {
        var (wait, mayBeStored) = (options.ConfirmTimeout, false);
        NodeSession? node = null;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            node = broker.ToPublish(publication.Queue, publication.Home, not: node);
            if (mayBeStored && node is not null) broker.Metrics.Republished();
            var (end, isLate) = await TryAsync(publication, node, lane, wait, cancellationToken);
            if (Verdict(end, mayBeStored, lane) is { } verdict) return verdict;
            mayBeStored |= end == PublishEnd.Unknown;
            if (isLate) wait = wait * 2 < WaitMax ? wait * 2 : WaitMax;
            if (end == PublishEnd.Unrouted) await DeclareAsync(publication, node!, cancellationToken);
            if (end != PublishEnd.Unknown) await broker.WaitForChangeAsync(LookAgain, cancellationToken);
        }
    }

    // A rejection guarantees that the message is not stored, so it is reported only if no earlier attempt can still
    // succeed.
    private static bool? Verdict(PublishEnd end, bool mayBeStored, LaneMonitor? lane) => end switch
    {
        PublishEnd.Stored => true,
        PublishEnd.Crowded when !mayBeStored => false,
        PublishEnd.Refused when !mayBeStored && lane is not { IsFull: false } => false,
        _ => null,
    };

    private async Task<(PublishEnd End, bool IsLate)> TryAsync(
        Publication publication, NodeSession? node, LaneMonitor? lane, TimeSpan wait,
        CancellationToken cancellationToken)
    {
        var next = publication.Next();
        if (node is null) return (broker.IsBlocked ? PublishEnd.Crowded : Unless(next, PublishEnd.Unsent), false);
        if (!node.TryWrite(next)) return (Unless(next, PublishEnd.Crowded), false);
        try
        {
            return (await next.End.WaitAsync(wait, time, cancellationToken), false);
        }
        catch (TimeoutException) when (!broker.HasPromptNode(publication.Queue))
        {
            // All nodes are slow, so the queue probably has no leader. Keep waiting instead of republishing, because
            // every copy would be stored once a leader is elected.
            lane?.Late();
            return await EndAsync(next, wait * 2, cancellationToken);
        }
        catch (TimeoutException)
        {
            lane?.Late();
            return (PublishEnd.Unknown, true);
        }
    }

    private async Task<(PublishEnd End, bool IsLate)> EndAsync(
        PublishTry written, TimeSpan wait, CancellationToken cancellationToken)
    {
        try
        {
            return (await written.End.WaitAsync(wait, time, cancellationToken), false);
        }
        catch (TimeoutException)
        {
            return (PublishEnd.Unknown, true);
        }
    }

    // An earlier attempt may have been confirmed in the meantime.
    private static PublishEnd Unless(PublishTry next, PublishEnd end) =>
        next.End.IsCompleted ? PublishEnd.Stored : end;

    private async Task DeclareAsync(Publication publication, NodeSession node, CancellationToken cancellationToken)
    {
        try
        {
            await broker.DeclareAgainAsync(publication.Queue, node, cancellationToken);
        }
        catch (Exception exception) when (exception
            is RabbitMQClientException or QueueDiffersException or TimeoutException or IOException)
        {
            // The next attempt shows whether the queue is still missing.
        }
    }
}
