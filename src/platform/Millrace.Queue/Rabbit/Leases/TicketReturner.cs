using Millrace.Core.Tickets;
using Millrace.Queue.Rabbit.Health;
using Millrace.Queue.Rabbit.Links;

namespace Millrace.Queue.Rabbit.Leases;

/// <summary>
/// Returns prefetched tickets that a busy worker cannot start, so that an idle worker receives them. A ticket is
/// published again instead of being requeued, because the broker counts every requeue toward the delivery limit. The
/// copy goes to the back of the queue, so tickets are returned only while the queue is empty. A queue that is not empty
/// also shows that no worker is idle.
/// </summary>
internal sealed class TicketReturner(
    RabbitBroker broker, RabbitPublisher publisher, RabbitQueueOptions options, TimeProvider time)
{
    /// <summary>How long a ticket waits in the buffer before it is returned.</summary>
    public static readonly TimeSpan BufferTimeout = TimeSpan.FromMilliseconds(200);

    // Returning a job does not narrow the worker's window, so a job can circulate while all workers are full.
    private static readonly TimeSpan JobBufferTimeout = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns the overdue tickets of one cell until cancelled.</summary>
    public async Task RunAsync(
        CellMonitor cell, IReadOnlyList<Lane> lanes, LeaseDispatcher dispatcher, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(CheckInterval, time);
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                dispatcher.UpdateWindows();
                foreach (var lane in lanes) await ReturnOverdueAsync(cell, lane, dispatcher, cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            // The lease stream is ending, and requeues the buffered tickets.
        }
    }

    private async Task ReturnOverdueAsync(
        CellMonitor cell, Lane lane, LeaseDispatcher dispatcher, CancellationToken cancellationToken)
    {
        // A requeue keeps the ticket's position, and restarts the broker's timeout for the acknowledgement.
        foreach (var lease in dispatcher.RemoveOverdue(cell.Number, lane, options.BufferMax))
        {
            await lease.RequeueUnleasedAsync();
            broker.Metrics.RecordReturn();
        }
        var (queue, timeout) = (cell.GetLaneMonitor(lane), lane.IsDurable() ? JobBufferTimeout : BufferTimeout);
        if (!dispatcher.IsOverdue(cell.Number, lane, timeout) || !MayHaveIdleConsumer(queue)) return;
        // The periodic poll may predate the burst that filled the buffer.
        if (!await cell.TryPollAsync([lane], cancellationToken) || !MayHaveIdleConsumer(queue)) return;

        var overdue = dispatcher.RemoveOverdue(cell.Number, lane, timeout);
        var isReturned = await Task.WhenAll(overdue.Select(lease => TryReturnAsync(lease, queue)));
        dispatcher.Restore([.. overdue.Where((_, index) => !isReturned[index])]);
    }

    private static bool MayHaveIdleConsumer(LaneMonitor queue) => queue is { Depth: 0, Consumers: > 1 };

    private async Task<bool> TryReturnAsync(RabbitLease lease, LaneMonitor queue)
    {
        if (lease.HasUnconfirmedCopy) return false;
        var (cell, lane) = (lease.Ticket.Cell, lease.Ticket.Lane);
        var copy = new Publication(
            broker.Topology.GetQueueName(cell, lane), RabbitTopology.GetPreferredNode(cell, lane),
            lease.Ticket.Id.ToString("N"), lease.Body)
        {
            EarlierDeliveries = lease.Deliveries - 1,
        };
        using var limit = new CancellationTokenSource(options.ConfirmTimeout, time);
        try
        {
            if (!await publisher.PublishAsync(copy, queue, limit.Token)) return false;
        }
        catch (OperationCanceledException)
        {
            // The worker keeps the ticket. If the copy is stored too, it is handled like any other duplicate.
            lease.HasUnconfirmedCopy = true;
            return false;
        }
        broker.Metrics.RecordReturn();
        await lease.AckUnleasedAsync();
        return true;
    }
}
