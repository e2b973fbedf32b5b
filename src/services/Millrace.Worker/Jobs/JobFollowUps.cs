using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Retries;
using Millrace.Core.Tickets;
using Millrace.Worker.Leases;

namespace Millrace.Worker.Jobs;

/// <summary>Schedules the work that follows a job attempt: either the webhook ticket or a retry.</summary>
internal sealed class JobFollowUps(ITicketQueue queue, Jitter jitter, IOptions<JobOptions> options, TimeProvider time)
{
    private readonly JobOptions _options = options.Value;

    /// <summary>Enqueues the job's webhook ticket and waits until it is stored.</summary>
    /// <exception cref="TimeoutException">The enqueue timed out. The ticket may still be stored.</exception>
    /// <exception cref="IOException">The queue is full or unreachable.</exception>
    public async Task EnqueueWebhookAsync(JobRecord record, CancellationToken cancellationToken)
    {
        var ticket = JobTickets.CreateWebhook(record, SelectCell(record.Tenant), time.GetUtcNow());
        if (await EnqueueAsync(ticket, cancellationToken) != EnqueueOutcome.Stored)
            throw new IOException("The webhook could not be enqueued because the queue is full.");
    }

    /// <summary>
    /// Decides how to end the lease of a job that must be retried. A ticket with many deliveries is replaced by a new
    /// ticket, so that it does not reach the delivery limit and get dead-lettered.
    /// </summary>
    /// <param name="faults">The number of failures so far, including this one.</param>
    public async Task<LeaseResult> ScheduleRetryAsync(ILease lease, int faults, CancellationToken cancellationToken)
    {
        if (lease.Deliveries >= _options.RenewAfter
            && await TryEnqueueReplacementAsync(lease.Ticket, cancellationToken))
        {
            return LeaseResult.Complete(LeaseOutcome.Released);
        }
        return ReleaseWithBackoff(faults);
    }

    /// <summary>Returns a lease result that requeues the same ticket after a backoff delay.</summary>
    /// <param name="faults">The number of failures so far, including this one.</param>
    public LeaseResult ReleaseWithBackoff(int faults) => LeaseResult.Release(
        LeaseOutcome.Released,
        jitter.Around(Backoff.ComputeDelay(_options.FirstBackoff, faults, _options.LastBackoff)));

    private async Task<bool> TryEnqueueReplacementAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        try
        {
            var renewed = ticket with { Attempt = ticket.Attempt + 1, Hedge = false };
            return await EnqueueAsync(renewed, cancellationToken) == EnqueueOutcome.Stored;
        }
        catch (Exception exception) when (exception is IOException or TimeoutException or OperationCanceledException)
        {
            // The new ticket may have been stored anyway. That is safe, because duplicate tickets produce one outcome.
            return false;
        }
    }

    private async Task<EnqueueOutcome> EnqueueAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(_options.EnqueueTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await queue.EnqueueAsync(ticket, linked.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException(
                "Adding the message to the queue timed out. The message might still have been queued.");
        }
    }

    private int SelectCell(string tenant) => JobTickets.SelectCell(tenant, queue.Health);
}
