using Millrace.Core.Tickets;

namespace Millrace.Queue.Rabbit.Leases;

/// <summary>A lease backed by an unacknowledged RabbitMQ delivery.</summary>
internal sealed class RabbitLease(
    LaneSubscription subscription, LaneDelivery delivery, Ticket ticket, LeaseDispatcher dispatcher,
    QueueMetrics metrics, TimeProvider time) : ILease
{
    // The broker closes a channel if a delivery stays unacknowledged for 30 minutes (consumer_timeout).
    private static readonly TimeSpan RequeueDelayMax = TimeSpan.FromMinutes(10);

    private readonly ulong _deliveryTag = delivery.Number;
    private int _isSettled;

    public Ticket Ticket { get; } = ticket;

    public int Deliveries { get; } = delivery.Deliveries;

    internal LaneSubscription Subscription { get; } = subscription;

    /// <summary>A copy of the message body, because the client library reuses its buffer.</summary>
    internal ReadOnlyMemory<byte> Body { get; } = delivery.Body.ToArray();

    /// <summary>The <see cref="TimeProvider"/> timestamp of the delivery.</summary>
    internal long ArrivedAt { get; } = time.GetTimestamp();

    /// <summary>Whether a copy of the ticket was published but not confirmed, so that it may be stored.</summary>
    internal bool HasUnconfirmedCopy { get; set; }

    public async ValueTask<bool> CompleteAsync()
    {
        if (!TrySettle()) return false;
        var acknowledging = Subscription.AckLaterAsync(_deliveryTag);
        dispatcher.OnLeaseSettled(Ticket.Lane, opensWindow: false);
        if (!await acknowledging) return false;
        metrics.RecordCompleted(Ticket.Lane);
        return true;
    }

    public async ValueTask ReleaseAsync(TimeSpan delay)
    {
        if (!TrySettle()) return;
        dispatcher.OnLeaseSettled(Ticket.Lane, opensWindow: Subscription.IsFull);
        metrics.RecordReleased(Ticket.Lane);
        if (delay > TimeSpan.Zero)
            dispatcher.TrackDelayedRelease(RequeueAfterDelayAsync(delay < RequeueDelayMax ? delay : RequeueDelayMax));
        else await Subscription.RequeueAsync(_deliveryTag);
    }

    /// <summary>Requeues a prefetched delivery that was never leased to the worker.</summary>
    internal ValueTask<bool> RequeueUnleasedAsync() => Subscription.RequeueAsync(_deliveryTag);

    /// <summary>
    /// Acknowledges a prefetched delivery whose ticket has been published again. The acknowledgement of a job is never
    /// deferred, because a crash would then duplicate a job that has no outcome yet.
    /// </summary>
    internal ValueTask<bool> AckUnleasedAsync() =>
        Ticket.Lane.IsDurable() ? Subscription.AckAsync(_deliveryTag) : Subscription.AckLaterAsync(_deliveryTag);

    private bool TrySettle() => Interlocked.Exchange(ref _isSettled, 1) == 0;

    private async Task RequeueAfterDelayAsync(TimeSpan delay)
    {
        await Task.WhenAny(Task.Delay(delay, time, CancellationToken.None), Subscription.Lost);
        await Subscription.RequeueAsync(_deliveryTag);
    }
}
