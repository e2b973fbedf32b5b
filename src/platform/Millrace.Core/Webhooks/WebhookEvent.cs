using System.Globalization;
using Millrace.Core.Identity;
using Millrace.Core.Jobs;

namespace Millrace.Core.Webhooks;

/// <summary>
/// The event that a webhook reports. Each job produces exactly one event, when it finishes.
/// </summary>
public enum WebhookEvent
{
    /// <summary>All transforms succeeded.</summary>
    Succeeded,

    /// <summary>Some transforms succeeded and some failed.</summary>
    Partial,

    /// <summary>No transform succeeded.</summary>
    Failed,

    /// <summary>The client canceled the job before it started.</summary>
    Cancelled,

    /// <summary>The tenant has used 80% of a monthly budget.</summary>
    BudgetWarning,

    /// <summary>The tenant has used up a monthly budget.</summary>
    BudgetExceeded,
}

/// <summary>Converts between webhook events, event type names and message IDs.</summary>
public static class WebhookEvents
{
    public static IReadOnlyList<WebhookEvent> All { get; } = Enum.GetValues<WebhookEvent>();

    /// <summary>The events of an endpoint that lists no types. Such a receiver expects a job in each message.</summary>
    public static IReadOnlyList<WebhookEvent> OfJobs { get; } =
        [WebhookEvent.Succeeded, WebhookEvent.Partial, WebhookEvent.Failed, WebhookEvent.Cancelled];

    public static WebhookEvent From(BudgetAlert alert) =>
        alert.Percent < TenantBudget.ExceededPercent ? WebhookEvent.BudgetWarning : WebhookEvent.BudgetExceeded;

    public static WebhookEvent From(JobOutcome outcome)
    {
        if (outcome.IsCancelled) return WebhookEvent.Cancelled;
        var results = outcome.Transforms.Count(transform => transform.Result is not null);
        if (results == outcome.Transforms.Count) return WebhookEvent.Succeeded;
        return results == 0 ? WebhookEvent.Failed : WebhookEvent.Partial;
    }

    /// <summary>Returns the <c>type</c> field of a message, for example <c>job.succeeded</c>.</summary>
    public static string ToTypeName(this WebhookEvent kind) =>
        (OfJobs.Contains(kind) ? "job." : "budget.") + GetName(kind);

    /// <summary>Returns the event for a type name, or null if the name is unknown.</summary>
    public static WebhookEvent? FromTypeName(string? type)
    {
        foreach (var each in All)
        {
            if (each.ToTypeName() == type) return each;
        }
        return null;
    }

    /// <summary>
    /// Returns the <c>webhook-id</c> header value. The value is unique to a job's event and is the same for every retry
    /// and replay, so receivers can use it to discard duplicates.
    /// </summary>
    public static string GetMessageId(Guid job, WebhookEvent kind) =>
        string.Create(CultureInfo.InvariantCulture, $"msg_{job:N}_{GetName(kind)}");

    private static string GetName(WebhookEvent kind) => kind switch
    {
        WebhookEvent.Succeeded => "succeeded",
        WebhookEvent.Partial => "partial",
        WebhookEvent.Failed => "failed",
        WebhookEvent.Cancelled => "cancelled",
        WebhookEvent.BudgetWarning => "warning",
        WebhookEvent.BudgetExceeded => "exceeded",
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "Unknown webhook event."),
    };
}
