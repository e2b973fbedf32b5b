using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Scalar.AspNetCore;

namespace Millrace.Web.OpenApi;

/// <summary>The interactive API reference.</summary>
public static class ApiReferencePage
{
    public const string Path = "/docs";

    /// <summary>The path of the OpenAPI document that the page displays.</summary>
    public const string DocumentPath = "/openapi/v1.json";

    /// <summary>
    /// A Content Security Policy that makes the browser block any remaining third-party requests from the page.
    /// </summary>
    private const string SameOriginPolicy = """
        <meta http-equiv="Content-Security-Policy" content="default-src 'self' 'unsafe-inline' data: blob:">
        """;

    /// <summary>
    /// Maps the page. All features that load external resources are disabled, so the page works without internet
    /// access.
    /// </summary>
    public static IEndpointConventionBuilder MapApiReferencePage(this IEndpointRouteBuilder routes, string title) =>
        routes.MapScalarApiReference(Path, page =>
        {
            page.Title = title;
            page.OpenApiRoutePattern = DocumentPath;
            page.DefaultFonts = false;
            page.Telemetry = false;
            page.HideClientButton = true;
            page.ShowDeveloperTools = DeveloperToolsVisibility.Never;
            page.DisableAgent();
            page.DisableMcp();
            page.HeadContent = SameOriginPolicy;
        });
}
