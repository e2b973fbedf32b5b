using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Millrace.Web.OpenApi;

namespace Millrace.Edge.Api.OpenApi;

/// <summary>Maps the routes that serve the API documentation.</summary>
internal static class DescriptionRoutes
{
    /// <summary>Maps the home page, the OpenAPI document and the interactive API reference.</summary>
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/", HomePage.WriteAsync);
        routes.MapOpenApi("/openapi/{documentName}.json");
        routes.MapApiReferencePage("Millrace").ValidatesOwnQuery();
    }
}
