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
/// <param name="Trace">The <c>traceparent</c> of the request that submitted the job, or null.</param>
internal sealed record PendingDelivery(
    byte[] Body, EndpointResolution Choice, WebhookDelivery Delivery, bool IsReplay, string? Trace)
{
    public Message ToMessage() => new(Delivery.MessageId, Body, Choice.Webhook.Url!, Choice.Secrets);

    /// <summary>Creates a pending delivery with no attempts.</summary>
    public static WebhookDelivery CreateDelivery(JobRecord record, JobOutcome outcome, WebhookResolution choice)
    {
        var kind = WebhookEvents.From(outcome);
        return new WebhookDelivery
        {
            Id = record.Id,
            Tenant = record.Tenant,
            MessageId = WebhookEvents.GetMessageId(record.Id, kind),
            Type = kind.ToTypeName(),
            Endpoint = choice.Endpoint?.Name ?? "",
            State = DeliveryState.Pending,
            BegunAt = outcome.FinishedAt,
        };
    }
}
