using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Retries;
using Millrace.Core.Tickets;

namespace Millrace.Webhooks.Sending;

/// <summary>
/// Processes leased queue messages (tickets). Each ticket is acknowledged if it was processed, and returned to the
/// queue otherwise.
/// </summary>
internal sealed partial class LeaseManager(
    DeliveryHandler handler, TicketWriter tickets, SenderMetrics metrics, Jitter jitter,
    IOptions<SenderOptions> options, ILogger<LeaseManager> logger)
{
    /// <summary>Maximum delay before a ticket that was returned to the queue is redelivered.</summary>
    internal static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(30);

    // The broker dead-letters a message after too many deliveries (20 by default). To avoid that, the ticket is
    // enqueued as a new message after this many deliveries.
    private const int RenewAfter = 8;

    /// <summary>Processes a lease from the webhook lane. Never throws.</summary>
    /// <param name="stopping">Cancels processing and releases the ticket.</param>
    [SuppressMessage("Design", "CA1031", Justification = "A failure on one ticket must not stop the other tickets.")]
    public async Task ProcessAsync(ILease lease, CancellationToken stopping)
    {
        try
        {
            if (await TryHandleAsync(lease, stopping)) await lease.CompleteAsync();
            else await RequeueAsync(lease, stopping);
        }
        catch (Exception exception)
        {
            // The lease is lost, so the queue will redeliver the ticket.
            LogLost(lease.Ticket.Id, exception);
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "A failure on one ticket must not stop the other tickets.")]
    private async Task<bool> TryHandleAsync(ILease lease, CancellationToken stopping)
    {
        try
        {
            var isDone = await handler.HandleAsync(lease.Ticket, stopping);
            if (isDone) metrics.RecordProcessed();
            return isDone;
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            return false;
        }
        catch (Exception exception)
        {
            metrics.RecordFault();
            LogFault(lease.Ticket.Id, lease.Deliveries, exception);
            return false;
        }
    }

    private async Task RequeueAsync(ILease lease, CancellationToken stopping)
    {
        if (stopping.IsCancellationRequested)
        {
            await lease.ReleaseAsync(TimeSpan.Zero);
            return;
        }
        if (lease.Deliveries >= RenewAfter && await TryRenewAsync(lease.Ticket, stopping))
        {
            await lease.CompleteAsync();
            return;
        }
        var delay = options.Value.FaultDelay * Math.Pow(2, Math.Min(lease.Deliveries, RenewAfter) - 1);
        await lease.ReleaseAsync(jitter.Around(delay < DelayMax / 2 ? delay : DelayMax / 2));
    }

    private async Task<bool> TryRenewAsync(Ticket ticket, CancellationToken stopping)
    {
        try
        {
            return await tickets.TryWriteAsync(ticket, stopping);
        }
        catch (Exception exception) when (exception is IOException or TimeoutException or OperationCanceledException)
        {
            // The ticket might have been stored anyway. Duplicate tickets for a message are harmless.
            return false;
        }
    }

    [LoggerMessage(6020, LogLevel.Warning,
        "Processing the webhook for job {Job} failed on attempt {Deliveries}; it will be retried")]
    private partial void LogFault(Guid job, int deliveries, Exception exception);

    [LoggerMessage(6021, LogLevel.Warning,
        "This sender lost its reservation of the queued webhook for job {Job}; the webhook will be retried")]
    private partial void LogLost(Guid job, Exception exception);
}
