using Microsoft.Extensions.Logging;
using Millrace.Core.Jobs;
using Millrace.Core.Tickets;
using Millrace.Queue.Rabbit.Links;

namespace Millrace.Queue.Rabbit.Leases;

/// <summary>
/// Deserializes deliveries. A message that is not a valid ticket or exceeds the delivery limit is published to the
/// dead-letter queue with the reason. The original is acknowledged only after that publish is confirmed.
/// </summary>
internal sealed partial class TicketReader(
    RabbitBroker broker, RabbitPublisher publisher, RabbitQueueOptions options, TicketTrace trace, JobRepository? jobs,
    TimeProvider time, ILogger logger)
{
    /// <summary>Returns the ticket, or null if the message was dead-lettered or requeued instead.</summary>
    public async Task<Ticket?> ReadAsync(int cell, Lane lane, LaneSubscription subscription, LaneDelivery delivery)
    {
        var reading = TicketSerializer.Read(delivery.Body.Span);
        var reason = reading.IsSuccess ? GetRejectionReason(reading.Value, cell, lane, delivery) : reading.Error;
        if (reason is null)
        {
            trace.Leased(reading.Value!, delivery.Deliveries);
            return reading.Value;
        }
        var isMoved = await DeadLetterAsync(cell, lane, reason, subscription, delivery);
        if (isMoved && lane.IsDurable() && reading.Value is { } dead) await MarkAsync(dead);
        return null;
    }

    private async Task MarkAsync(Ticket dead)
    {
        if (jobs is null) return;
        using var limit = new CancellationTokenSource(options.CallTimeout, time);
        try
        {
            await jobs.MarkDeadLetterAsync(dead, limit.Token);
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            LogNotMarked(dead.Id, exception.Message);
        }
    }

    private string? GetRejectionReason(Ticket ticket, int cell, Lane lane, LaneDelivery delivery)
    {
        if (ticket.Cell != cell || ticket.Lane != lane)
            return $"The message is in the wrong queue: it belongs in the {ticket.Lane} queue of cell {ticket.Cell}.";
        return delivery.Deliveries > options.DeliveryLimit
            ? $"The ticket reached the limit of {options.DeliveryLimit} deliveries without being completed."
            : null;
    }

    private async Task<bool> DeadLetterAsync(
        int cell, Lane lane, string reason, LaneSubscription subscription, LaneDelivery delivery)
    {
        var queue = broker.Topology.GetQueueName(cell, lane);
        // The body is copied because the client library reuses the buffer after the handler returns, when a late
        // publish attempt may still need it.
        var home = RabbitTopology.GetPreferredNode(cell, lane);
        var parked = new Publication(
            broker.Topology.DeadLetterQueue, home, delivery.Id ?? queue, delivery.Body.ToArray())
        {
            Reason = $"{queue}: {reason}",
        };
        using var limit = new CancellationTokenSource(options.CallTimeout, time);
        var isStored = false;
        try
        {
            isStored = await publisher.PublishAsync(parked, lane: null, limit.Token);
        }
        catch (OperationCanceledException)
        {
            // The message is requeued below and will be redelivered.
        }
        if (isStored) await subscription.AckAsync(delivery.Number);
        else await subscription.RequeueAsync(delivery.Number);
        if (isStored) broker.Metrics.RecordDeadLetter();
        LogParked(
            queue, isStored ? "moved to the dead-letter queue" : "requeued because dead-lettering failed", reason);
        return isStored;
    }

    [LoggerMessage(4114, LogLevel.Warning,
        "The dead letter of job {Job} could not be recorded in the object store, so an edge may enqueue the job "
        + "again: {Reason}")]
    private partial void LogNotMarked(Guid job, string reason);

    [LoggerMessage(4112, LogLevel.Warning, "A message in queue {Queue} was {Fate}: {Reason}")]
    private partial void LogParked(string queue, string fate, string reason);
}
