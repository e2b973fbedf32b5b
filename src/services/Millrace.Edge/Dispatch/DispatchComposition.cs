using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Admission;
using Millrace.Edge.Http.Health;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch;

/// <summary>Registers the services that dispatch conversions to workers through a queue.</summary>
public static class DispatchComposition
{
    /// <summary>
    /// Registers the edge's <see cref="IConverter"/>. Requires a <see cref="Core.Tickets.ITicketQueue"/>, an
    /// <see cref="IPoisonLedger"/> and <see cref="EdgeComposition.AddEdge"/>. Options are read from the
    /// <c>Edge:Dispatch</c> section.
    /// </summary>
    public static IServiceCollection AddEdgeDispatch(this IServiceCollection services)
    {
        services.AddMetrics();
        services.TryAddSingleton(TimeProvider.System);
        services.AddSettings<DispatchOptions>();
        services.AddSingleton<EdgeAddress>();
        services.AddSingleton<Fleet>();
        services.AddSingleton<IWorkerBuilds>(provider => provider.GetRequiredService<Fleet>());
        services.AddSingleton<AnnouncedKernels>(provider =>
        {
            var fleet = provider.GetRequiredService<Fleet>();
            return () => fleet.SettledKernels;
        });
        services.TryAddSingleton(
            provider => new HedgingPolicy(provider.GetRequiredService<IOptions<DispatchOptions>>().Value));
        services.AddSingleton<DispatchMetrics>();
        services.AddSingleton<TicketWriter>();
        services.AddSingleton<TicketTrace>();
        services.AddSingleton<FirstSightGate>();
        services.AddSingleton<PoisonCheck>();
        services.AddSingleton<DispatchServices>();
        services.AddSingleton<Dispatcher>();
        services.AddSingleton<IReadinessCheck, PoisonLedgerReadiness>();
        services.AddSingleton<IConverter>(provider => provider.GetRequiredService<Dispatcher>());
        return services;
    }

    /// <summary>
    /// Registers the <see cref="IEdgeLink"/> for an in-process worker that serves only this edge. Disables hedging,
    /// because there is no second worker. Requires <see cref="AddEdgeDispatch"/>.
    /// </summary>
    /// <param name="worker">
    /// Returns the worker's identity. Called on the first fetch, after the kernels have warmed up.
    /// </param>
    public static IServiceCollection AddInProcessLink(
        this IServiceCollection services, Func<IServiceProvider, WorkerIdentity> worker)
    {
        services.AddSingleton(new HedgingPolicy(new DispatchOptions { HedgeShare = 0, RepeatShare = 0 }));
        services.AddSingleton<AnnouncedKernels>(provider =>
        {
            var fleet = provider.GetRequiredService<Fleet>();
            return () => fleet.Kernels;
        });
        services.AddSingleton<IEdgeLink>(provider => new InProcessLink(
            provider.GetRequiredService<Dispatcher>(), () => worker(provider)));
        return services;
    }
}
