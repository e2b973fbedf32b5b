using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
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
    JobObjects jobs, WebhookObjects objects, EndpointDirectory book, Circuits circuits, TenantPlaces places, Post post,
    SenderMetrics metrics, Jitter jitter, IOptions<SenderOptions> options, TimeProvider time,
    ILogger<DeliveryHandler> logger)
{
    // Tolerated clock skew between senders. A message that arrives early by up to this time is not rescheduled.
    private static readonly TimeSpan EarlyMax = TimeSpan.FromSeconds(2);

    private readonly SenderOptions _options = options.Value;
    private readonly ConcurrentDictionary<(string, Guid), bool> _underWay = new();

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
        // A message can have two tickets, one of which may be a replay. Process them one at a time.
        if (!_underWay.TryAdd(key, true)) return false;
        try
        {
            if (await ReadAsync(ticket, cancellationToken) is { } pending) await DoAsync(pending, cancellationToken);
            return true;
        }
        finally
        {
            _underWay.TryRemove(key, out _);
        }
    }

    private async Task<PendingDelivery?> ReadAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        var (tenant, id) = (ticket.Tenant, ticket.Id);
        var record = await jobs.RecordAsync(tenant, id, cancellationToken);
        var outcome = record is null ? null : await jobs.OutcomeAsync(tenant, id, cancellationToken);
        if (record?.Webhook is not { } webhook || outcome is null)
        {
            // The job was not stored before its ticket, or has been deleted. The message can never be built.
            LogNothingToTell(id, record is null ? "record" : outcome is null ? "outcome" : "webhook");
            metrics.Ended("nothing");
            return null;
        }
        var choice = book.Find(tenant, webhook, record.AcceptedAt);
        var known = await objects.DeliveryAsync(tenant, id, cancellationToken);
        var isReplay = WebhookTickets.IsReplay(ticket);
        var delivery = known is null ? PendingDelivery.New(record, outcome, choice.Webhook)
            : isReplay && known.State != DeliveryState.Pending ? Anew(known)
            : known;
        return new PendingDelivery(record, outcome, choice, delivery, isReplay);
    }

    private WebhookDelivery Anew(WebhookDelivery known) => known with
    {
        State = DeliveryState.Pending,
        Reason = "",
        Tries = 0,
        BegunAt = time.GetUtcNow(),
        NextAt = null,
    };

    private async Task DoAsync(PendingDelivery pending, CancellationToken cancellationToken)
    {
        // Ignore a duplicate ticket for a delivery that has already finished.
        if (pending.Delivery.State != DeliveryState.Pending) return;
        if (pending.Choice.Webhook.Endpoint is not { } endpoint)
        {
            await RefuseAsync(pending, cancellationToken);
            return;
        }
        if (!endpoint.Events.Contains(pending.Event))
        {
            metrics.Ended("unwanted");
            return;
        }
        if (!pending.IsReplay && await WaitsAsync(pending, endpoint, cancellationToken)) return;
        await SendAsync(pending, endpoint, cancellationToken);
    }

    // The edge might know an endpoint that this process has not received yet, so defer unless the rejection is final.
    private Task RefuseAsync(PendingDelivery pending, CancellationToken cancellationToken) =>
        pending.Choice.IsSettled || time.GetUtcNow() - pending.Delivery.BegunAt > _options.MessageAgeMax
            ? EndAsync(pending.Delivery, pending.Choice.Webhook.Refusal, cancellationToken)
            : PutOffAsync(pending, "endpoint", jitter.Around(_options.PutOff), cancellationToken);

    /// <returns>True if the message must not be sent now. It has then been rescheduled or marked as failed.</returns>
    private async Task<bool> WaitsAsync(
        PendingDelivery pending, WebhookEndpoint endpoint, CancellationToken cancellationToken)
    {
        var delivery = pending.Delivery;
        var now = time.GetUtcNow();
        if (delivery.NextAt is { } next && next - now > EarlyMax)
        {
            // The ticket is early because it is a duplicate or the clocks differ. Storing the scheduled attempt again
            // is idempotent and ensures that the attempt is not lost.
            await objects.PutAsync(Due(pending, next, isReplay: false), cancellationToken);
            return true;
        }
        if (now - delivery.BegunAt > _options.MessageAgeMax)
        {
            await EndAsync(delivery, "The message exceeded the maximum age for delivery.", cancellationToken);
            return true;
        }
        var state = await objects.EndpointAsync(endpoint, cancellationToken);
        if (state.IsOn) return false;
        await EndAsync(delivery, "The endpoint is disabled. " + state.OffReason, cancellationToken);
        return true;
    }

    private async Task SendAsync(PendingDelivery pending, WebhookEndpoint endpoint, CancellationToken cancellationToken)
    {
        using var place = await places.EnterAsync(endpoint.Tenant, cancellationToken);
        if (place is null)
        {
            await PutOffAsync(pending, "tenant", jitter.Around(_options.PutOff), cancellationToken);
            return;
        }
        if (!circuits.MayEnter(endpoint, out var wait))
        {
            // Jitter spreads out the deferred messages. The first one to return serves as the circuit's probe.
            var spread = wait + jitter.Around(_options.PutOff);
            await PutOffAsync(pending, "circuit", spread, cancellationToken);
            return;
        }
        var hasEnded = false;
        try
        {
            var (verdict, one) = await TryAsync(pending, cancellationToken);
            circuits.After(endpoint, verdict.Result == WebhookResult.Delivered);
            hasEnded = true;
            var tried = pending with { Delivery = pending.Delivery.With(one) };
            await StoreAsync(tried, endpoint, verdict, cancellationToken);
        }
        finally
        {
            if (!hasEnded) circuits.Abandoned(endpoint);
        }
    }

    private async Task<(WebhookVerdict Verdict, WebhookTry Try)> TryAsync(
        PendingDelivery pending, CancellationToken cancellationToken)
    {
        using var span = SenderActivities.Deliver(pending.Record);
        var made = await post.SendAsync(pending.ToMessage(), cancellationToken);
        SenderActivities.End(span, made.Verdict.Result, made.Try.Status);
        return made;
    }

    private async Task StoreAsync(
        PendingDelivery pending, WebhookEndpoint endpoint, WebhookVerdict verdict, CancellationToken cancellationToken)
    {
        var wait = verdict.Result == WebhookResult.Failed
            ? WebhookRetries.After(pending.Delivery.Tries, verdict, jitter.Next())
            : null;
        if (wait is { } later) await RetryAsync(pending, later, cancellationToken);
        else await EndAsync(pending.Delivery, Told(verdict), cancellationToken);
        await RememberAsync(endpoint, verdict, cancellationToken);
    }

    // Store the scheduled attempt before updating the log. In the reverse order, a crash in between could lose the
    // retry.
    private async Task RetryAsync(PendingDelivery pending, TimeSpan wait, CancellationToken cancellationToken)
    {
        var due = Due(pending, time.GetUtcNow() + wait, isReplay: false);
        await objects.PutAsync(due, cancellationToken);
        await objects.PutAsync(pending.Delivery with { NextAt = due.At }, cancellationToken);
        metrics.Ended("later");
    }

    private async Task PutOffAsync(
        PendingDelivery pending, string reason, TimeSpan wait, CancellationToken cancellationToken)
    {
        await objects.PutAsync(Due(pending, time.GetUtcNow() + wait, pending.IsReplay), cancellationToken);
        metrics.PutOff(reason);
    }

    private async Task EndAsync(WebhookDelivery delivery, string reason, CancellationToken cancellationToken)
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
        metrics.Ended(isDelivered ? "delivered" : "failed");
        if (!isDelivered) LogGivenUp(delivery.Id, delivery.Endpoint, reason);
    }

    private async Task RememberAsync(
        WebhookEndpoint endpoint, WebhookVerdict verdict, CancellationToken cancellationToken)
    {
        var state = await objects.EndpointAsync(endpoint, cancellationToken);
        var next = state.After(verdict.Result, time.GetUtcNow(), _options.EndpointOffAfter);
        if (next == state) return;
        await objects.PutAsync(endpoint, next, cancellationToken);
        if (!state.IsOn || next.IsOn) return;
        metrics.TurnedOff();
        LogTurnedOff(endpoint.Tenant, endpoint.Name, next.OffReason);
    }

    // Truncate to milliseconds to match the precision of the object key.
    private static WebhookDue Due(PendingDelivery pending, DateTimeOffset at, bool isReplay) => new(
        pending.Record.Tenant, pending.Record.Id,
        DateTimeOffset.FromUnixTimeMilliseconds(at.ToUnixTimeMilliseconds()), isReplay);

    private static string Told(WebhookVerdict verdict) => verdict.Result switch
    {
        WebhookResult.Delivered => "",
        WebhookResult.Gone => "The endpoint returned 410 Gone.",
        _ => "All delivery attempts failed.",
    };

    [LoggerMessage(6010, LogLevel.Error, "Discarding the webhook ticket for job {Job}: the job has no {Missing}")]
    private partial void LogNothingToTell(Guid job, string missing);

    [LoggerMessage(6011, LogLevel.Warning,
        "Webhook delivery for job {Job} to endpoint {Endpoint} failed permanently: {Reason}")]
    private partial void LogGivenUp(Guid job, string endpoint, string reason);

    [LoggerMessage(6012, LogLevel.Warning, "Webhook endpoint {Tenant}/{Endpoint} was disabled: {Reason}")]
    private partial void LogTurnedOff(string tenant, string endpoint, string reason);
}
