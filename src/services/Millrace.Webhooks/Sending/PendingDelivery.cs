using Millrace.Core.Jobs;
using Millrace.Core.Webhooks;
using Millrace.Webhooks.Endpoints;

namespace Millrace.Webhooks.Sending;

/// <summary>
/// The data needed to process a webhook ticket, loaded from the object store and the endpoint directory.
/// </summary>
/// <param name="Choice">The resolved endpoint and its secrets.</param>
/// <param name="Delivery">The stored delivery, or a new one if there were no earlier attempts.</param>
/// <param name="IsReplay">Whether the tenant requested a replay.</param>
internal sealed record PendingDelivery(
    JobRecord Record, JobOutcome Outcome, EndpointResolution Choice, WebhookDelivery Delivery, bool IsReplay)
{
    /// <summary>The event to report.</summary>
    public WebhookEvent Event { get; } = WebhookEvents.From(Outcome);

    public Message ToMessage() => new(
        Delivery.MessageId, WebhookBody.Write(Record, Outcome), Choice.Webhook.Url!, Choice.Secrets);

    /// <summary>Creates a pending delivery with no attempts.</summary>
    public static WebhookDelivery CreateDelivery(JobRecord record, JobOutcome outcome, WebhookResolution choice)
    {
        var told = WebhookEvents.From(outcome);
        return new WebhookDelivery
        {
            Id = record.Id,
            Tenant = record.Tenant,
            MessageId = WebhookEvents.GetMessageId(record.Id, told),
            Type = told.ToTypeName(),
            Endpoint = choice.Endpoint?.Name ?? "",
            State = DeliveryState.Pending,
            BegunAt = outcome.FinishedAt,
        };
    }
}
