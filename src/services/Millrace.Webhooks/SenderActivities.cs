using System.Diagnostics;
using Millrace.Core.Jobs;
using Millrace.Core.Webhooks;

namespace Millrace.Webhooks;

/// <summary>
/// Spans of a sender, within the trace of the request that brought the job; nothing is made while nobody listens.
/// Receivers hear nothing of them.
/// </summary>
internal static class SenderActivities
{
    private static readonly ActivitySource Source = new("Millrace.Webhooks");

    /// <summary>One try to tell a job's end.</summary>
    public static Activity? Deliver(JobRecord record)
    {
        if (!Source.HasListeners()) return null;
        ActivityContext.TryParse(record.Trace, null, isRemote: true, out var request);
        return Source.StartActivity("deliver", ActivityKind.Client, request)?
            .SetTag("millrace.job", record.Id.ToString())
            .SetTag("millrace.tenant", record.Tenant);
    }

    /// <summary>Notes how a try ended.</summary>
    public static void End(Activity? span, WebhookResult result, int? status)
    {
        span?.SetTag("millrace.result", result.ToString().ToLowerInvariant());
        span?.SetTag("http.response.status_code", status);
        if (result != WebhookResult.Delivered) span?.SetStatus(ActivityStatusCode.Error);
    }
}
