using Millrace.Core.Tickets;

namespace Millrace.Queue.Rabbit.Leases;

/// <summary>A lease backed by an unacknowledged RabbitMQ delivery.</summary>
internal sealed class RabbitLease(
    LaneSubscription subscription, LaneDelivery delivery, Ticket ticket, LeaseDispatcher dispatcher,
    QueueMetrics metrics, TimeProvider time) : ILease
{
    // The broker closes a channel if a delivery stays unacknowledged for 30 minutes (consumer_timeout).
    private static readonly TimeSpan HoldMax = TimeSpan.FromMinutes(10);

    // Only the delivery tag is retained, because the client library owns the body buffer.
    private readonly ulong _number = delivery.Number;
    private int _isSettled;

    public Ticket Ticket { get; } = ticket;

    public int Deliveries { get; } = delivery.Deliveries;

    internal LaneSubscription Subscription { get; } = subscription;

    public async ValueTask<bool> CompleteAsync()
    {
        if (!TrySettle() || !await Subscription.TakeOutAsync(_number)) return false;
        metrics.Completed(Ticket.Lane);
        return true;
    }

    public async ValueTask ReleaseAsync(TimeSpan delay)
    {
        if (!TrySettle()) return;
        metrics.Released(Ticket.Lane);
        if (delay > TimeSpan.Zero) dispatcher.Hold(GiveBackAsync(delay < HoldMax ? delay : HoldMax));
        else await Subscription.GiveBackAsync(_number);
    }

    /// <summary>Requeues a prefetched delivery that was never leased to the worker.</summary>
    internal ValueTask<bool> GiveBackUnseenAsync() => Subscription.GiveBackAsync(_number);

    private bool TrySettle()
    {
        if (Interlocked.Exchange(ref _isSettled, 1) != 0) return false;
        dispatcher.Settled(Ticket.Lane, Subscription.IsFull);
        return true;
    }

    private async Task GiveBackAsync(TimeSpan delay)
    {
        await Task.WhenAny(Task.Delay(delay, time, CancellationToken.None), Subscription.Lost);
        await Subscription.GiveBackAsync(_number);
    }
}
