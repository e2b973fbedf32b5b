using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Millrace.Core.Api;
using Millrace.Core.Identity;
using Millrace.Core.Webhooks;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using static Millrace.Web.OpenApi.Schemas;

namespace Millrace.Edge.Api.Webhooks;

/// <summary>Adds the webhook delivery log to an edge.</summary>
public static class WebhooksComposition
{
    private const string Status = "The current delivery status.";

    /// <summary>
    /// Registers the delivery log endpoints. Requires <c>AddEdgeJobs</c>. The webhook sender is
    /// a separate component that shares data with the edge through the object store.
    /// </summary>
    public static IServiceCollection AddEdgeWebhooks(this IServiceCollection services)
    {
        services.TryAddSingleton<WebhookObjects>();
        services.AddSingleton<DeliveryEndpoint>().AddSingleton<DisabledEndpoints>();
        services.Configure<OpenApiOptions>("v1", options => options.AddDocumentTransformer((document, _, _) =>
        {
            WebhookPayloadDescription.AddTo(document);
            return Task.CompletedTask;
        }));
        return services;
    }

    /// <summary>Maps the delivery log endpoints if they are enabled.</summary>
    internal static void Map(IEndpointRouteBuilder routes, IServiceProvider services)
    {
        if (services.GetService<DeliveryEndpoint>() is not { } deliveries) return;
        const string one = DeliveryEndpoint.Path + "/{id}";
        var api = new ApiRoutes(routes.MapGroup("").Requires(KeyScopes.Jobs), ApiCall.Webhooks);
        api.Map("GET HEAD", DeliveryEndpoint.Path, new(
            "listDeliveries", "List webhook deliveries, newest jobs first",
            new Response(200, Status, typeof(DeliveryPage)))
        {
            Parameters =
            [
                .. TimeRange.Describe("the job's submission or the upload"),
                .. DeliveryEndpoint.Pages.Describe("deliveries"),
            ],
            Problems = ProblemKinds.WithStatus(400, 503),
        }, deliveries.ListAsync);
        api.Map("GET HEAD", one, ForOne("getDelivery", "Get a delivery and its attempts", 200), deliveries.GetAsync);
        var replay = ForOne("replayDelivery", "Resend a message with the same webhook-id", 202);
        replay = replay with { Path = one + ":replay", Problems = [.. replay.Problems, ProblemKinds.NotReplayable] };
        api.Map("POST", one, replay, deliveries.ReplayAsync);
        api.Map("GET HEAD", DisabledEndpoints.Path, new(
            "listDisabledEndpoints", "List the endpoints that get no messages until a replay succeeds",
            new Response(200, "The disabled endpoints.", typeof(DisabledEndpointsDto)))
        {
            Problems = ProblemKinds.WithStatus(503),
        }, services.GetRequiredService<DisabledEndpoints>().ListAsync);
    }

    private static Operation ForOne(string name, string summary, int status) =>
        new(name, summary, new Response(status, Status, typeof(DeliveryDto)))
        {
            Parameters = [InPath("id", "The ID of the job or the event.")],
            Problems = ProblemKinds.WithStatus(404, 503),
        };
}
