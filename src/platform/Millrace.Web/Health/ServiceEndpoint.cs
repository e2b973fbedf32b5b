using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Availability;

namespace Millrace.Web.Health;

/// <summary>Handles <c>GET /v1/service</c>, which returns a role's service definition and current status.</summary>
public static class ServiceEndpoint
{
    /// <summary>Maps <see cref="ServiceDefinition.Path"/>.</summary>
    /// <param name="writeStatus">Writes additional JSON properties with the role's current state.</param>
    public static void MapService(
        this IEndpointRouteBuilder routes, ServiceDefinition definition, Action<Utf8JsonWriter>? writeStatus = null) =>
        routes.MapGet(ServiceDefinition.Path, CreateHandler(routes.ServiceProvider, definition, writeStatus));

    /// <summary>Creates the handler, for a service that maps the route itself.</summary>
    public static RequestDelegate CreateHandler(
        IServiceProvider services, ServiceDefinition definition, Action<Utf8JsonWriter>? writeStatus = null)
    {
        var counters = services.GetRequiredService<ResponseCounters>();
        return context => HealthEndpoints.WriteAsync(
            context, ServiceInfoSerializer.MediaType,
            ServiceInfoSerializer.Serialize(definition, counters, writeStatus));
    }
}
