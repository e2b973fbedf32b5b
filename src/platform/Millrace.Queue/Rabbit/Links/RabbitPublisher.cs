using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Rabbit.Links;

/// <summary>
/// Publishes a message and waits for its publisher confirm. If the confirm times out or the node is lost, the message
/// is republished through another node, so duplicates are possible.
/// </summary>
internal sealed class RabbitPublisher(RabbitBroker broker, RabbitQueueOptions options, TimeProvider time)
{
    // While no node confirms, the wait doubles up to this limit, so that a long outage does not fill the queues with
    // duplicates.
    private static readonly TimeSpan OutageWaitMax = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan RecoveryCheckInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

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
            return await PublishWithRetriesAsync(publication, lane, cancellationToken);
        }
        finally
        {
            publication.Abandon();
        }
    }

    private async Task<bool> PublishWithRetriesAsync(
        Publication publication, LaneMonitor? lane, CancellationToken cancellationToken)
    {
        var (outageWait, mayBeStored) = (options.ConfirmTimeout * 2, false);
        NodeSession? node = null;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            node = broker.SelectPublishNode(publication.Queue, publication.PreferredNode, not: node);
            if (mayBeStored && node is not null) broker.Metrics.RecordRepublish();
            var (end, isLate) = await AttemptAsync(publication, node, lane, outageWait, cancellationToken);
            if (GetFinalResult(end, mayBeStored, lane) is { } verdict) return verdict;
            mayBeStored |= end == PublishOutcome.Unknown;
            if (isLate) outageWait = outageWait * 2 < OutageWaitMax ? outageWait * 2 : OutageWaitMax;
            if (end == PublishOutcome.Unrouted) await DeclareAsync(publication, node!, cancellationToken);
            if (end != PublishOutcome.Unknown) await broker.WaitForChangeAsync(RetryInterval, cancellationToken);
        }
    }

    // A rejection guarantees that the message is not stored, so it is reported only if no earlier attempt can still
    // succeed.
    private static bool? GetFinalResult(PublishOutcome end, bool mayBeStored, LaneMonitor? lane) => end switch
    {
        PublishOutcome.Stored => true,
        PublishOutcome.Crowded when !mayBeStored => false,
        PublishOutcome.Refused when !mayBeStored && lane is not { IsFull: false } => false,
        _ => null,
    };

    private async Task<(PublishOutcome End, bool IsLate)> AttemptAsync(
        Publication publication, NodeSession? node, LaneMonitor? lane, TimeSpan outageWait,
        CancellationToken cancellationToken)
    {
        var next = publication.BeginAttempt();
        if (node is null)
        {
            return (broker.IsBlocked
                ? PublishOutcome.Crowded
                : GetOutcomeUnlessStored(next, PublishOutcome.Unsent), false);
        }
        if (!node.TryWrite(next)) return (GetOutcomeUnlessStored(next, PublishOutcome.Crowded), false);
        try
        {
            return (await next.End.WaitAsync(options.ConfirmTimeout, time, cancellationToken), false);
        }
        catch (TimeoutException)
        {
            lane?.RecordConfirmTimeout();
            await WaitForRecoveryAsync(next, outageWait, cancellationToken);
            return next.End.IsCompleted ? (await next.End, false) : (PublishOutcome.Unknown, true);
        }
    }

    // While all nodes are slow, the queue probably has no leader. Keep waiting instead of republishing, because every
    // copy would be stored once a leader is elected. This attempt's node may stay stuck when the others recover.
    private async Task WaitForRecoveryAsync(PublishAttempt late, TimeSpan limit, CancellationToken cancellationToken)
    {
        for (var left = limit; left > TimeSpan.Zero; left -= RecoveryCheckInterval)
        {
            if (late.End.IsCompleted || broker.HasResponsiveNode(late.Publication.Queue)) return;
            await await Task.WhenAny(late.End, Task.Delay(RecoveryCheckInterval, time, cancellationToken));
        }
    }

    // An earlier attempt may have been confirmed in the meantime.
    private static PublishOutcome GetOutcomeUnlessStored(PublishAttempt next, PublishOutcome end) =>
        next.End.IsCompleted ? PublishOutcome.Stored : end;

    private async Task DeclareAsync(Publication publication, NodeSession node, CancellationToken cancellationToken)
    {
        try
        {
            await broker.RedeclareAsync(publication.Queue, node, cancellationToken);
        }
        catch (Exception exception) when (exception
            is RabbitMQClientException or QueueMismatchException or TimeoutException or IOException)
        {
            // The next attempt shows whether the queue is still missing.
        }
    }
}
