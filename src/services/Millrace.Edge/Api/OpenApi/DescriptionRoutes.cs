using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Millrace.Edge.Http.Serving;
using Scalar.AspNetCore;

namespace Millrace.Edge.Api.OpenApi;

/// <summary>Maps the routes that serve the API documentation.</summary>
internal static class DescriptionRoutes
{
    /// <summary>The path of the interactive API reference.</summary>
    public const string PagePath = "/docs";

    private const string DocumentName = "v1";

    private const string Welcome = """
        Millrace converts images.

          curl --data-binary @photo.jpg 'http://HOST/v1/images:convert?width=300&format=webp' -o small.webp

        /docs              Interactive API reference
        /openapi/v1.json   OpenAPI document
        /health/ready      Readiness check
        /metrics           Prometheus metrics

        """;

    /// <summary>
    /// A Content Security Policy that makes the browser block any remaining third-party requests from the page.
    /// </summary>
    private const string SameOriginPolicy = """
        <meta http-equiv="Content-Security-Policy" content="default-src 'self' 'unsafe-inline' data: blob:">
        """;

    /// <summary>Maps the home page, the OpenAPI document and the interactive API reference.</summary>
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/", WelcomeAsync);
        routes.MapOpenApi("/openapi/{documentName}.json");
        routes.MapScalarApiReference(PagePath, Configure).ValidatesOwnQuery();
    }

    private static Task WelcomeAsync(HttpContext context)
    {
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(
            Welcome.Replace("HOST", context.Request.Host.Value, StringComparison.Ordinal), context.RequestAborted);
    }

    /// <summary>
    /// Disables all features that load external resources, so that the page works without internet access.
    /// </summary>
    private static void Configure(ScalarOptions page)
    {
        page.Title = "Millrace";
        page.OpenApiRoutePattern = $"/openapi/{DocumentName}.json";
        page.DefaultFonts = false;
        page.Telemetry = false;
        page.HideClientButton = true;
        page.ShowDeveloperTools = DeveloperToolsVisibility.Never;
        page.DisableAgent();
        page.DisableMcp();
        page.HeadContent = SameOriginPolicy;
    }
}
