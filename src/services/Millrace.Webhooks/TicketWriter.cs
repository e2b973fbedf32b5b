using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Tickets;
using Millrace.Core.Webhooks;

namespace Millrace.Webhooks;

/// <summary>Enqueues webhook tickets.</summary>
internal sealed class TicketWriter(ITicketQueue queue, IOptions<SenderOptions> options, TimeProvider time)
{
    /// <summary>Enqueues a ticket for a scheduled attempt that is due. Returns false if the queue is full.</summary>
    /// <exception cref="IOException">The queue failed. The ticket might have been stored.</exception>
    /// <exception cref="TimeoutException">The operation timed out. The ticket might have been stored.</exception>
    public Task<bool> TryWriteAsync(WebhookDue due, CancellationToken cancellationToken) =>
        TryWriteAsync(WebhookTickets.Create(due, GetCell(due.Tenant), time.GetUtcNow()), cancellationToken);

    /// <summary>
    /// Enqueues a ticket as a new message at the end of the queue. Returns false if the queue is full.
    /// </summary>
    /// <inheritdoc cref="TryWriteAsync(WebhookDue, CancellationToken)"/>
    public async Task<bool> TryWriteAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(options.Value.EnqueueTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var written = ticket with { Cell = GetCell(ticket.Tenant) };
            return await queue.EnqueueAsync(written, linked.Token) == EnqueueOutcome.Stored;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException(
                "Adding the webhook to the queue timed out. The webhook might still have been queued.");
        }
    }

    private int GetCell(string tenant) => JobTickets.SelectCell(tenant, queue.Health);
}
