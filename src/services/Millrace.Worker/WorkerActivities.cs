using System.Diagnostics;
using Millrace.Core.Tickets;

namespace Millrace.Worker;

/// <summary>
/// Spans of a worker, within the trace of the request that a ticket is from; nothing is made while nobody listens. A
/// kernel sees no network, so its span is the worker's.
/// </summary>
internal static class WorkerActivities
{
    private static readonly ActivitySource Source = new("Millrace.Worker");

    /// <summary>From the lease of a ticket to its end.</summary>
    public static Activity? Work(Ticket ticket)
    {
        if (!Source.HasListeners()) return null;
        ActivityContext.TryParse(ticket.Trace, null, isRemote: true, out var request);
        return Source.StartActivity("work", ActivityKind.Consumer, request)?
            .SetTag("millrace.job", ticket.Id.ToString())
            .SetTag("millrace.tenant", ticket.Tenant)
            .SetTag("millrace.lane", ticket.Lane.Name());
    }

    /// <summary>While a kernel has the image.</summary>
    public static Activity? Kernel() => Source.StartActivity("kernel");
}
