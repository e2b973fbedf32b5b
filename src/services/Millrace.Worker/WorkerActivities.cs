using System.Diagnostics;
using Millrace.Core.Tickets;

namespace Millrace.Worker;

/// <summary>
/// Creates the worker's tracing spans within the trace of the originating request. No spans are created if there is no
/// listener. The worker also creates the kernel's span, because kernels have no network access.
/// </summary>
internal static class WorkerActivities
{
    private static readonly ActivitySource Source = new("Millrace.Worker");

    /// <summary>Starts the span that covers the lease of a ticket.</summary>
    public static Activity? StartLeaseActivity(Ticket ticket)
    {
        if (!Source.HasListeners()) return null;
        ActivityContext.TryParse(ticket.Trace, null, isRemote: true, out var request);
        return Source.StartActivity("work", ActivityKind.Consumer, request)?
            .SetTag("millrace.job", ticket.Id.ToString())
            .SetTag("millrace.tenant", ticket.Tenant)
            .SetTag("millrace.lane", ticket.Lane.Name());
    }

    /// <summary>Starts the span that covers a conversion in a kernel.</summary>
    public static Activity? StartKernelActivity() => Source.StartActivity("kernel");
}
