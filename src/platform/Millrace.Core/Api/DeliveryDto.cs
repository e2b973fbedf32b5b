using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using Millrace.Core.Webhooks;

namespace Millrace.Core.Api;

/// <summary>The API representation of a webhook delivery.</summary>
public sealed record DeliveryDto(
    [property: Description("The ID of the job or the event.")] string Id,
    [property: Description("The value of the webhook-id header, which is the same for every attempt.")]
    string MessageId,
    [property: EventTypes] string Type,
    [property: Description("The name of the webhook endpoint, or the URL that an upload named.")] string Endpoint,
    [property: AllowedValues("pending", "delivered", "failed")] string State,
    [property: Description("The most recent delivery attempts.")] IReadOnlyList<DeliveryAttempt> Tries)
{
    [Description("The reason that the delivery failed.")]
    public string? Reason { get; init; }

    [Description("The time of the next attempt.")]
    public DateTime? NextAt { get; init; }

    public static DeliveryDto From(WebhookDelivery delivery) => new(
        delivery.Id.ToString(), delivery.MessageId, delivery.EventType, delivery.EndpointLabel,
        delivery.State.ToString().ToLowerInvariant(), [.. delivery.Log.Select(ToAttempt)])
    {
        Reason = NullIfEmpty(delivery.Reason),
        NextAt = delivery.NextAt?.UtcDateTime,
    };

    private static DeliveryAttempt ToAttempt(WebhookAttempt attempt) => new(attempt.At.UtcDateTime, attempt.DurationMs)
    {
        Status = attempt.Status,
        Reason = NullIfEmpty(attempt.Reason),
    };

    private static string? NullIfEmpty(string text) => text.Length > 0 ? text : null;
}

public sealed record DeliveryAttempt(DateTime At, long DurationMs)
{
    public int? Status { get; init; }

    public string? Reason { get; init; }
}

public sealed record DeliveryPage(
    IReadOnlyList<DeliveryDto> Deliveries,
    [property: Description("The cursor for the next page, or null on the last page.")] string? Next);

[AttributeUsage(AttributeTargets.Property)]
internal sealed class EventTypesAttribute()
    : AllowedValuesAttribute([.. WebhookEvents.All.Select(each => each.ToTypeName()), OriginalEvent.TypeName]);
