using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Edge.Delivery.Purges;

namespace Millrace.Edge.Internal;

/// <summary>Registers the internal listener for workers and operators.</summary>
public static class InternalComposition
{
    /// <summary>
    /// Registers the internal listener, which starts before the public listener and stops after it. Requires
    /// <see cref="Dispatch.DispatchComposition.AddEdgeDispatch"/>. Options are read from the <c>Edge:Internal</c>
    /// section. The listener is disabled if no URLs are configured.
    /// </summary>
    public static IServiceCollection AddEdgeInternal(this IServiceCollection services)
    {
        services.AddSettings<InternalOptions>();
        services.AddSingleton<IValidateOptions<InternalOptions>, InternalFiles>();
        services.AddSingleton<SessionEndpoint>();
        services.AddSingleton<SourceEndpoint>();
        services.AddSingleton<ResultEndpoint>();
        services.AddSingleton<StrikeEndpoint>();
        services.AddSingleton<OperatorEndpoints>();
        services.AddSingleton<PurgeEndpoint>();
        services.AddSingleton<InternalAddresses>();
        services.AddSingleton<InternalServer>();
        services.AddHostedService(provider => provider.GetRequiredService<InternalServer>());
        return services;
    }

    /// <summary>
    /// Registers the check that workers reach the advertised address. Call this after <see cref="AddEdgeInternal"/>.
    /// Requires <see cref="Core.Membership.IRegionNotices"/> and <see cref="Core.Membership.ProcessAcceptance"/>.
    /// </summary>
    public static IServiceCollection AddEdgeAnnouncer(this IServiceCollection services) => services
        .AddSingleton<EdgeAnnouncer>().AddHostedService(provider => provider.GetRequiredService<EdgeAnnouncer>());
}
