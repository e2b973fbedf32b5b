using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Availability;
using Millrace.Core.Membership;
using Millrace.Web.Operations;

namespace Millrace.Web.Health;

/// <summary>Handles <c>GET /v1/service</c>, which returns a role's service definition and current status.</summary>
public static class ServiceEndpoint
{
    /// <summary>Maps <see cref="ServiceDefinition.Path"/>.</summary>
    /// <param name="addStatus">Adds the role's current state.</param>
    public static void MapService(
        this IEndpointRouteBuilder routes, ServiceDefinition definition,
        Func<ServiceInfo, ServiceInfo>? addStatus = null) =>
        routes.MapGet(ServiceDefinition.Path, CreateHandler(routes.ServiceProvider, definition, addStatus));

    /// <summary>Creates the handler, for a service that maps the route itself.</summary>
    public static RequestDelegate CreateHandler(
        IServiceProvider services, ServiceDefinition definition, Func<ServiceInfo, ServiceInfo>? addStatus = null)
    {
        var counters = services.GetRequiredService<ResponseCounters>();
        var acceptance = services.GetService<ProcessAcceptance>();
        var cellsDiffer = services.GetService<CellsMismatchCheck>();
        var certificates = services.GetServices<CertificateExpiry>().ToList();
        addStatus ??= info => info;
        return context => ApiResponse.Json(addStatus(ServiceInfo.Create(definition, counters) with
        {
            RejectedBy = acceptance?.RejectedBy is { Count: > 0 } peers ? peers : null,
            CellsDiffer = cellsDiffer?.Invoke() == true ? true : null,
            Certificates = certificates.Count > 0 ? certificates : null,
        })).WriteAsync(context);
    }
}
