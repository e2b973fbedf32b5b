using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Millrace.Core.Objects;
using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Http.Health;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch;

/// <summary>Adds what hands conversions to workers through a queue.</summary>
public static class DispatchComposition
{
    /// <summary>
    /// Adds the <see cref="IConverter"/> of an edge; needs a <see cref="Core.Tickets.IJobQueue"/>, a
    /// <see cref="IPoisonLedger"/> and <see cref="EdgeComposition.AddEdge"/> beside it. Options come from
    /// the section <c>Edge:Dispatch</c>.
    /// </summary>
    public static IServiceCollection AddEdgeDispatch(this IServiceCollection services)
    {
        services.AddMetrics();
        services.TryAddSingleton(TimeProvider.System);
        services.AddOptions<DispatchOptions>().BindConfiguration("Edge:Dispatch").ValidateOnStart();
        services.AddSingleton<IValidateOptions<DispatchOptions>, DispatchOptionsValidator>();
        services.AddSingleton<EdgeAddress>();
        services.AddSingleton<Fleet>();
        services.AddSingleton<IWorkerBuilds>(provider => provider.GetRequiredService<Fleet>());
        services.TryAddSingleton<IHedgingPolicy, HedgingPolicy>();
        services.AddSingleton<DispatchMetrics>();
        services.AddSingleton<TicketWriter>();
        services.AddSingleton<TicketTrace>();
        services.AddSingleton<FirstSightGate>();
        services.AddSingleton<PoisonCheck>();
        services.AddSingleton<Dispatcher>();
        services.AddSingleton<IReadinessCheck, PoisonLedgerReadiness>();
        services.AddSingleton<IConverter>(provider => provider.GetRequiredService<Dispatcher>());
        return services;
    }

    /// <summary>
    /// Has an edge with durable jobs check that workers on other machines have its object store; needs a
    /// <see cref="StoreIdentity"/>.
    /// </summary>
    public static IServiceCollection AddWorkerStores(this IServiceCollection services) =>
        services.AddSingleton(provider =>
        {
            var fleet = provider.GetRequiredService<Fleet>();
            return new WorkerStores(provider.GetRequiredService<StoreIdentity>(), () => fleet.Stores);
        });

    /// <summary>
    /// Adds the <see cref="IEdgeLink"/> of a worker in this process, whose only edge this is; no conversion is hedged
    /// then, as there is no second worker.
    /// </summary>
    /// <param name="services">With <see cref="AddEdgeDispatch"/>.</param>
    /// <param name="worker">Who the worker is; asked with its first fetch, when its kernels are warm.</param>
    public static IServiceCollection AddInProcessLink(
        this IServiceCollection services, Func<IServiceProvider, WorkerIdentity> worker)
    {
        services.AddSingleton<IHedgingPolicy, NoHedging>();
        services.AddSingleton<IEdgeLink>(provider => new InProcessLink(
            provider.GetRequiredService<Dispatcher>(), () => worker(provider)));
        return services;
    }
}
