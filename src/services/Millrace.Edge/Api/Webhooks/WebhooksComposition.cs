using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Millrace.Core.Identity;
using Millrace.Core.Webhooks;
using Millrace.Edge.Api.Jobs;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Serving;

namespace Millrace.Edge.Api.Webhooks;

/// <summary>Adds the webhook delivery log to an edge.</summary>
public static class WebhooksComposition
{
    /// <summary>
    /// Registers the delivery log endpoints. Requires <see cref="JobsComposition.AddEdgeJobs"/>. The webhook sender is
    /// a separate component that shares data with the edge through the object store.
    /// </summary>
    public static IServiceCollection AddEdgeWebhooks(this IServiceCollection services)
    {
        services.TryAddSingleton<WebhookObjects>();
        services.AddSingleton<DeliveryEndpoint>();
        services.Configure<OpenApiOptions>("v1", document => document.AddDocumentTransformer<WebhooksDescription>());
        return services;
    }

    /// <summary>Maps the delivery log endpoints if they are enabled.</summary>
    internal static void Map(IEndpointRouteBuilder routes, IServiceProvider services)
    {
        if (services.GetService<DeliveryEndpoint>() is not { } deliveries) return;
        string[] reading = [HttpMethods.Get, HttpMethods.Head];
        routes.MapMethods(DeliveryEndpoint.Path, reading, deliveries.ListAsync)
            .Requires(KeyScopes.Jobs).AcceptsQuery("limit", "cursor");
        routes.MapMethods(DeliveryEndpoint.Path + "/{id}", reading, deliveries.GetAsync).Requires(KeyScopes.Jobs);
        routes.MapPost(DeliveryEndpoint.Path + "/{id}", deliveries.ReplayAsync).Requires(KeyScopes.Jobs);
    }
}
