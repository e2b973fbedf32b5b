using System.Collections.Concurrent;
using System.Text;
using System.Threading.RateLimiting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Membership;
using Millrace.Core.Retries;
using Millrace.Core.Tickets;
using Millrace.Core.Webhooks;
using Millrace.Webhooks.Endpoints;

namespace Millrace.Webhooks.Sending;

/// <summary>
/// Processes webhook tickets. A ticket leaves the queue only after the result (delivered, failed or retry scheduled) is
/// stored, so a crash at any step causes the message to be sent again with the same ID. Thread-safe.
/// </summary>
internal sealed partial class DeliveryHandler(
    JobRepository jobs, WebhookObjects objects, EndpointDirectory book, CircuitBreakers circuits,
    WebhookPoster post, SenderMetrics metrics, Jitter jitter, IOptions<SenderOptions> options, TimeProvider time,
    ILogger<DeliveryHandler> logger, StoreConfirmation? store = null) : IDisposable
{
    // Tolerated clock skew between senders. A message that arrives early by up to this time is not rescheduled.
    private static readonly TimeSpan EarlyMax = TimeSpan.FromSeconds(2);

    private readonly SenderOptions _options = options.Value;
    private readonly ConcurrentDictionary<(string, Guid), bool> _inFlight = new();

    private readonly PartitionedRateLimiter<string> _tenantSlots = PartitionedRateLimiter.Create<string, string>(
        tenant => RateLimitPartition.GetConcurrencyLimiter(
            tenant,
            _ => new() { PermitLimit = options.Value.TenantConcurrency, QueueLimit = options.Value.TenantWaitingMax }));

    public void Dispose() => _tenantSlots.Dispose();

    /// <summary>Processes a ticket from the webhook lane.</summary>
    /// <param name="cancellationToken">
    /// Cancels processing. The receiver might already have received the message.
    /// </param>
    /// <returns>True if the ticket is complete; false if the caller must requeue it.</returns>
    /// <exception cref="IOException">
    /// The object store failed. Nothing is lost, and the caller must requeue the ticket.
    /// </exception>
    public async Task<bool> HandleAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        var key = (ticket.Tenant, ticket.Id);
        // The queue can contain two tickets for the same webhook, for example if the tenant requested a replay. Process
        // them one at a time.
        if (!_inFlight.TryAdd(key, true)) return false;
        try
        {
            if (await ReadAsync(ticket, cancellationToken) is { } pending)
                await ProcessAsync(pending, cancellationToken);
            return true;
        }
        finally
        {
            _inFlight.TryRemove(key, out _);
        }
    }

    private async Task<PendingDelivery?> ReadAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        var known = await objects.GetDeliveryAsync(ticket.Tenant, ticket.Id, cancellationToken);

        // A sender can have crashed between writing an erased event and noticing that.
        if (known is not null && await objects.DeleteIfErasedAsync(known, cancellationToken)) return null;
        var isReplay = WebhookTickets.IsReplay(ticket);
        if (isReplay && known is { State: not DeliveryState.Pending }) known = Restart(known);
        if (known?.Body is not { } body) return await ReadJobAsync(ticket, known, cancellationToken);
        var choice = book.Find(known.Tenant, known.Endpoint, known.BegunAt);
        return new(Encoding.UTF8.GetBytes(body), choice, known, isReplay, Trace: null);
    }

    private async Task<PendingDelivery?> ReadJobAsync(
        Ticket ticket, WebhookDelivery? known, CancellationToken cancellationToken)
    {
        var (tenant, id) = (ticket.Tenant, ticket.Id);
        var record = await jobs.GetRecordAsync(tenant, id, cancellationToken);
        if (record is null) store?.Require();
        var outcome = record is null ? null : await jobs.GetOutcomeAsync(tenant, id, cancellationToken);
        if (record?.Webhook is not { } webhook || outcome is null)
        {
            // The job's data was never stored or has been deleted, so the webhook payload cannot be built.
            LogNothingToTell(id, record is null ? "record" : outcome is null ? "outcome" : "webhook");
            metrics.RecordOutcome("nothing");
            return null;
        }
        var choice = book.Find(tenant, webhook, record.AcceptedAt);
        var delivery = known ?? PendingDelivery.CreateDelivery(record, outcome, choice.Webhook);
        return new(WebhookBody.Write(record, outcome), choice, delivery, WebhookTickets.IsReplay(ticket), record.Trace);
    }

    private WebhookDelivery Restart(WebhookDelivery known) => known with
    {
        State = DeliveryState.Pending,
        Reason = "",
        Tries = 0,
        BegunAt = time.GetUtcNow(),
        NextAt = null,
    };

    private async Task ProcessAsync(PendingDelivery pending, CancellationToken cancellationToken)
    {
        // Ignore a duplicate ticket for a delivery that has already finished.
        if (pending.Delivery.State != DeliveryState.Pending) return;
        if (pending.Choice.Webhook.Endpoint is not { } endpoint)
        {
            await FailOrDeferAsync(pending, cancellationToken);
            return;
        }
        if (!endpoint.Accepts(pending.Delivery))
        {
            // No delivery is stored, so an edge would otherwise consider the webhook lost.
            await jobs.MarkClosedAsync(pending.Delivery.Tenant, pending.Delivery.Id, cancellationToken);
            metrics.RecordOutcome("unwanted");
            return;
        }
        if (!pending.IsReplay && await TrySkipAsync(pending, endpoint, cancellationToken)) return;
        await SendAsync(pending, endpoint, cancellationToken);
    }

    // A new endpoint might have reached the edge but not yet this process. Retry later, unless the tenant data is
    // recent enough to be sure that the endpoint is invalid.
    private Task FailOrDeferAsync(PendingDelivery pending, CancellationToken cancellationToken) =>
        pending.Choice.IsSettled || time.GetUtcNow() - pending.Delivery.BegunAt > _options.MessageAgeMax
            ? FinishAsync(pending.Delivery, pending.Choice.Webhook.Refusal, cancellationToken)
            : DeferAsync(pending, "endpoint", jitter.Around(_options.PutOff), cancellationToken);

    /// <returns>True if the message must not be sent now. It has then been rescheduled or marked as failed.</returns>
    private async Task<bool> TrySkipAsync(
        PendingDelivery pending, WebhookEndpoint endpoint, CancellationToken cancellationToken)
    {
        var delivery = pending.Delivery;
        var now = time.GetUtcNow();
        if (delivery.NextAt is { } next && next - now > EarlyMax)
        {
            // The ticket is early because it is a duplicate or the clocks differ. Storing the scheduled attempt again
            // is idempotent and ensures that the attempt is not lost.
            await objects.PutAsync(CreateDue(pending, next, isReplay: false), cancellationToken);
            return true;
        }
        if (now - delivery.BegunAt > _options.MessageAgeMax)
        {
            await FinishAsync(delivery, "The message exceeded the maximum age for delivery.", cancellationToken);
            return true;
        }
        var state = await objects.GetEndpointStateAsync(endpoint, cancellationToken);
        if (state.IsOn) return false;
        await FinishAsync(delivery, "The endpoint is disabled. " + state.OffReason, cancellationToken);
        return true;
    }

    private async Task SendAsync(PendingDelivery pending, WebhookEndpoint endpoint, CancellationToken cancellationToken)
    {
        using var slot = await _tenantSlots.AcquireAsync(endpoint.Tenant, 1, cancellationToken);
        if (!slot.IsAcquired)
        {
            await DeferAsync(pending, "tenant", jitter.Around(_options.PutOff), cancellationToken);
            return;
        }
        if (!circuits.TryEnter(endpoint, out var wait))
        {
            // Jitter spreads out the deferred messages. The first message that is retried tests whether the endpoint
            // has recovered.
            var spread = wait + jitter.Around(_options.PutOff);
            await DeferAsync(pending, "circuit", spread, cancellationToken);
            return;
        }
        var hasEnded = false;
        try
        {
            var (verdict, one) = await AttemptDeliveryAsync(pending, cancellationToken);
            circuits.RecordResult(endpoint, verdict.Result == WebhookResult.Delivered);
            hasEnded = true;
            var tried = pending with { Delivery = pending.Delivery.WithAttempt(one) };
            if (!await IsErasedAsync(tried.Delivery, cancellationToken))
                await StoreResultAsync(tried, endpoint, verdict, cancellationToken);
        }
        finally
        {
            if (!hasEnded) circuits.RecordAborted(endpoint);
        }
    }

    // Storing the result would bring back the body, which has the path and the context of an erased upload.
    private async Task<bool> IsErasedAsync(WebhookDelivery delivery, CancellationToken cancellationToken) =>
        delivery.IsOriginalEvent
        && await objects.GetDeliveryAsync(delivery.Tenant, delivery.Id, cancellationToken) is null;

    private async Task<(WebhookVerdict Verdict, WebhookAttempt Try)> AttemptDeliveryAsync(
        PendingDelivery pending, CancellationToken cancellationToken)
    {
        using var span = SenderActivities.StartDelivery(pending.Delivery, pending.Trace);
        var made = await post.SendAsync(pending.ToMessage(), cancellationToken);
        SenderActivities.SetResult(span, made.Verdict.Result, made.Try.Status);
        return made;
    }

    private async Task StoreResultAsync(
        PendingDelivery pending, WebhookEndpoint endpoint, WebhookVerdict verdict, CancellationToken cancellationToken)
    {
        var wait = verdict.Result == WebhookResult.Failed
            ? WebhookRetries.GetDelay(pending.Delivery.Tries, verdict, jitter.Next())
            : null;
        if (wait is { } later) await ScheduleRetryAsync(pending, later, cancellationToken);
        else await FinishAsync(pending.Delivery, GetFailureReason(verdict), cancellationToken);
        await UpdateEndpointStateAsync(endpoint, verdict, cancellationToken);
    }

    // Store the scheduled attempt before updating the log. In the reverse order, a crash in between could lose the
    // retry.
    private async Task ScheduleRetryAsync(PendingDelivery pending, TimeSpan wait, CancellationToken cancellationToken)
    {
        var due = CreateDue(pending, time.GetUtcNow() + wait, isReplay: false);
        await objects.PutAsync(due, cancellationToken);
        await objects.PutAsync(pending.Delivery with { NextAt = due.At }, cancellationToken);
        metrics.RecordOutcome("later");
    }

    private async Task DeferAsync(
        PendingDelivery pending, string reason, TimeSpan wait, CancellationToken cancellationToken)
    {
        await objects.PutAsync(CreateDue(pending, time.GetUtcNow() + wait, pending.IsReplay), cancellationToken);
        metrics.RecordDeferred(reason);
    }

    private async Task FinishAsync(WebhookDelivery delivery, string reason, CancellationToken cancellationToken)
    {
        var isDelivered = reason.Length == 0;
        await objects.PutAsync(
            delivery with
            {
                State = isDelivered ? DeliveryState.Delivered : DeliveryState.Failed,
                Reason = reason,
                NextAt = null,
            },
            cancellationToken);
        metrics.RecordOutcome(isDelivered ? "delivered" : "failed");
        if (!isDelivered) LogGivenUp(delivery.Id, delivery.EndpointLabel, reason);
    }

    private async Task UpdateEndpointStateAsync(
        WebhookEndpoint endpoint, WebhookVerdict verdict, CancellationToken cancellationToken)
    {
        var state = await objects.GetEndpointStateAsync(endpoint, cancellationToken);
        var next = state.WithResult(verdict.Result, time.GetUtcNow(), _options.EndpointOffAfter);
        if (next == state) return;
        await objects.PutAsync(endpoint, next, cancellationToken);
        if (!state.IsOn || next.IsOn) return;
        metrics.RecordEndpointDisabled();
        LogTurnedOff(endpoint.Tenant, endpoint.Name, next.OffReason);
    }

    // Truncate to milliseconds to match the precision of the object key.
    private static WebhookDue CreateDue(PendingDelivery pending, DateTimeOffset at, bool isReplay) => new(
        pending.Delivery.Tenant, pending.Delivery.Id,
        DateTimeOffset.FromUnixTimeMilliseconds(at.ToUnixTimeMilliseconds()), isReplay);

    private static string GetFailureReason(WebhookVerdict verdict) => verdict.Result switch
    {
        WebhookResult.Delivered => "",
        WebhookResult.Gone => "The endpoint returned 410 Gone.",
        _ => "All delivery attempts failed.",
    };

    [LoggerMessage(6010, LogLevel.Warning,
        "Discarding the queued webhook for job {Job}: the job has no {Missing}, which is expected after an erasure")]
    private partial void LogNothingToTell(Guid job, string missing);

    [LoggerMessage(6011, LogLevel.Warning,
        "Webhook delivery for job {Job} to endpoint {Endpoint} failed permanently: {Reason}")]
    private partial void LogGivenUp(Guid job, string endpoint, string reason);

    [LoggerMessage(6012, LogLevel.Warning, "Webhook endpoint {Tenant}/{Endpoint} was disabled: {Reason}")]
    private partial void LogTurnedOff(string tenant, string endpoint, string reason);
}
