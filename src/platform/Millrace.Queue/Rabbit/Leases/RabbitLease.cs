using Millrace.Core.Tickets;

namespace Millrace.Queue.Rabbit.Leases;

/// <summary>A lease backed by an unacknowledged RabbitMQ delivery.</summary>
internal sealed class RabbitLease(
    LaneSubscription subscription, LaneDelivery delivery, Ticket ticket, LeaseDispatcher dispatcher,
    QueueMetrics metrics, TimeProvider time) : ILease
{
    // The broker closes a channel if a delivery stays unacknowledged for 30 minutes (consumer_timeout).
    private static readonly TimeSpan RequeueDelayMax = TimeSpan.FromMinutes(10);

    // Only the delivery tag is retained, because the client library owns the body buffer.
    private readonly ulong _deliveryTag = delivery.Number;
    private int _isSettled;

    public Ticket Ticket { get; } = ticket;

    public int Deliveries { get; } = delivery.Deliveries;

    internal LaneSubscription Subscription { get; } = subscription;

    public async ValueTask<bool> CompleteAsync()
    {
        if (!TrySettle() || !await Subscription.AckAsync(_deliveryTag)) return false;
        metrics.RecordCompleted(Ticket.Lane);
        return true;
    }

    public async ValueTask ReleaseAsync(TimeSpan delay)
    {
        if (!TrySettle()) return;
        metrics.RecordReleased(Ticket.Lane);
        if (delay > TimeSpan.Zero)
            dispatcher.TrackDelayedRelease(RequeueAfterDelayAsync(delay < RequeueDelayMax ? delay : RequeueDelayMax));
        else await Subscription.RequeueAsync(_deliveryTag);
    }

    /// <summary>Requeues a prefetched delivery that was never leased to the worker.</summary>
    internal ValueTask<bool> RequeueUnleasedAsync() => Subscription.RequeueAsync(_deliveryTag);

    private bool TrySettle()
    {
        if (Interlocked.Exchange(ref _isSettled, 1) != 0) return false;
        dispatcher.OnLeaseSettled(Ticket.Lane, Subscription.IsFull);
        return true;
    }

    private async Task RequeueAfterDelayAsync(TimeSpan delay)
    {
        await Task.WhenAny(Task.Delay(delay, time, CancellationToken.None), Subscription.Lost);
        await Subscription.RequeueAsync(_deliveryTag);
    }
}
