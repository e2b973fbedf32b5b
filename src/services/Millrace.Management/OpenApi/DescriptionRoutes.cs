using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Management.Callers;
using Millrace.Management.Routes;
using Scalar.AspNetCore;

namespace Millrace.Management.OpenApi;

/// <summary>Serves the OpenAPI document and the interactive API reference.</summary>
internal static class DescriptionRoutes
{
    /// <summary>The path of the interactive API reference.</summary>
    public const string PagePath = "/docs";

    /// <summary>
    /// The path of the OpenAPI document for <c>/v1/account</c> on the public port, which already has its own document.
    /// </summary>
    public const string AccountPath = "/openapi/account.json";

    private const string DocumentPath = "/openapi/v1.json";

    /// <summary>A content security policy that blocks any remaining requests to other origins.</summary>
    private const string OwnOriginOnly = """
        <meta http-equiv="Content-Security-Policy" content="default-src 'self' 'unsafe-inline' data: blob:">
        """;

    /// <summary>Maps the OpenAPI document and the interactive API reference.</summary>
    public static void Map(RouteTable routes)
    {
        MapDocument(routes, DocumentPath);
        routes.MapExternal(AccessPolicy.Everybody, host => host.MapScalarApiReference(PagePath, Configure));
    }

    /// <summary>Maps only the OpenAPI document.</summary>
    public static void MapDocument(RouteTable routes, string path) =>
        routes.Map([HttpMethods.Get], path, AccessPolicy.Everybody, QueryNames.None, WriteAsync);

    // The document describes all operations that are mapped on this host.
    private static Task WriteAsync(HttpContext context)
    {
        var endpoints = context.RequestServices.GetRequiredService<EndpointDataSource>().Endpoints;
        context.Response.ContentType = "application/json";
        var text = ManagementOpenApiBuilder.Build(endpoints.OfType<RouteEndpoint>(), context.Request.PathBase);
        return context.Response.WriteAsync(text.ToJsonString(), context.RequestAborted);
    }

    /// <summary>
    /// Disables all features that load external resources, so that the page works without internet access.
    /// </summary>
    private static void Configure(ScalarOptions page)
    {
        page.Title = "Millrace management";
        page.OpenApiRoutePattern = DocumentPath;
        page.DefaultFonts = false;
        page.Telemetry = false;
        page.HideClientButton = true;
        page.ShowDeveloperTools = DeveloperToolsVisibility.Never;
        page.DisableAgent();
        page.DisableMcp();
        page.HeadContent = OwnOriginOnly;
    }
}
