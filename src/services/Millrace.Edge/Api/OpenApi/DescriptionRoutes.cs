using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Millrace.Edge.Http.Serving;
using Millrace.Web.OpenApi;

namespace Millrace.Edge.Api.OpenApi;

/// <summary>Maps the routes that serve the API documentation.</summary>
internal static class DescriptionRoutes
{
    private const string Welcome = """
        Millrace converts images.

          curl --data-binary @photo.jpg 'http://HOST/v1/images:convert?width=300&format=webp' -o small.webp

        /docs              Interactive API reference
        /openapi/v1.json   OpenAPI document
        /health/ready      Readiness check
        /metrics           Prometheus metrics

        """;

    /// <summary>Maps the home page, the OpenAPI document and the interactive API reference.</summary>
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/", WelcomeAsync);
        routes.MapOpenApi("/openapi/{documentName}.json");
        routes.MapApiReferencePage("Millrace").ValidatesOwnQuery();
    }

    private static Task WelcomeAsync(HttpContext context)
    {
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(
            Welcome.Replace("HOST", context.Request.Host.Value, StringComparison.Ordinal), context.RequestAborted);
    }
}
