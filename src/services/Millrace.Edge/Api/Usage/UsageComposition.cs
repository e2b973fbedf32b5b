using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Configuration;
using Millrace.Core.Identity;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Serving;

namespace Millrace.Edge.Api.Usage;

/// <summary>Adds usage reporting to an edge.</summary>
public static class UsageComposition
{
    /// <summary>
    /// Registers the usage endpoints for tenants and, on the internal listener, for operators. Requires an
    /// <c>IUsageLedger</c>, its <c>IUsageRows</c> and <see cref="EdgeComposition.AddEdge"/>. Options are read from the
    /// <c>Edge:Usage</c> section.
    /// </summary>
    public static IServiceCollection AddEdgeUsage(this IServiceCollection services)
    {
        services.AddSettings<UsageOptions>();
        services.AddSingleton<FreshnessCache>();
        services.AddSingleton<UsageTotals>();
        services.AddSingleton<RegionUsageClient>();
        services.AddSingleton<UsageEndpoint>();
        services.Configure<OpenApiOptions>("v1", document => document.AddDocumentTransformer<UsageDescription>());
        return services;
    }

    /// <summary>Maps the usage endpoint if usage reporting is enabled.</summary>
    internal static void Map(IEndpointRouteBuilder routes, IServiceProvider services)
    {
        if (services.GetService<UsageEndpoint>() is not { } usage) return;
        routes.MapGet(UsageEndpoint.Path, usage.GetAsync).Requires(KeyScopes.Usage)
            .AcceptsQuery([UsageQuery.ScopeName, .. UsageQuery.Names]);
    }
}
