using Microsoft.Extensions.Options;
using Millrace.Core.Tickets;
using Millrace.Edge.Dispatch.State;

namespace Millrace.Edge.Dispatch;

/// <summary>The services that the dispatcher and all of its open conversions use.</summary>
internal sealed record DispatchServices(
    ITicketQueue Queue, TicketWriter Tickets, HedgingPolicy Hedging, Fleet Fleet, PoisonCheck Poison,
    DispatchMetrics Metrics, TicketTrace Trace, IOptions<DispatchOptions> Settings, TimeProvider Time)
{
    public DispatchTimeouts Timeouts { get; } =
        new(Settings.Value.QueueTimeout, Settings.Value.HedgeMin, Settings.Value.AftermathMax);

    /// <summary>
    /// A hook that the simulation uses to inject bugs. It receives the previous state and the computed step, and
    /// returns the step to apply. The default returns the step unchanged.
    /// </summary>
    public Func<DispatchState, DispatchStep, DispatchStep> FaultHook { get; init; } = static (_, step) => step;
}
