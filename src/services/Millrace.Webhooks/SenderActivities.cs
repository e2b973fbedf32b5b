using System.Diagnostics;
using Millrace.Core.Webhooks;

namespace Millrace.Webhooks;

/// <summary>
/// Creates the sender's tracing spans within the trace of the request that submitted the job. No span is created if
/// there are no listeners. The trace context is not sent to receivers.
/// </summary>
internal static class SenderActivities
{
    private static readonly ActivitySource Source = new("Millrace.Webhooks");

    /// <summary>Starts the span for a delivery attempt.</summary>
    public static Activity? StartDelivery(WebhookDelivery delivery, string? trace)
    {
        if (!Source.HasListeners()) return null;
        ActivityContext.TryParse(trace, null, isRemote: true, out var request);
        return Source.StartActivity("deliver", ActivityKind.Client, request)?
            .SetTag("millrace.job", delivery.Id.ToString())
            .SetTag("millrace.tenant", delivery.Tenant);
    }

    /// <summary>Records the result of a delivery attempt on its span.</summary>
    public static void SetResult(Activity? span, WebhookResult result, int? status)
    {
        span?.SetTag("millrace.result", result.ToString().ToLowerInvariant());
        span?.SetTag("http.response.status_code", status);
        if (result != WebhookResult.Delivered) span?.SetStatus(ActivityStatusCode.Error);
    }
}
