using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;
using Millrace.Management.Callers;
using Millrace.Management.Routes;
using Millrace.Web.OpenApi;

namespace Millrace.Management.OpenApi;

/// <summary>Serves the OpenAPI document and the interactive API reference.</summary>
internal static class DescriptionRoutes
{
    /// <summary>
    /// The path of the OpenAPI document for <c>/v1/account</c> on the public port. The default path is already used
    /// there by the image API's document.
    /// </summary>
    public const string AccountPath = "/openapi/account.json";

    /// <summary>Maps the OpenAPI document and the interactive API reference.</summary>
    public static void Map(RouteTable routes)
    {
        MapDocument(routes, ApiReferencePage.DocumentPath);
        routes.MapExternal(AccessPolicy.Everybody, host => host.MapApiReferencePage("Millrace management"));
    }

    /// <summary>Maps only the OpenAPI document.</summary>
    public static void MapDocument(RouteTable routes, string path) =>
        routes.Map([HttpMethods.Get], path, AccessPolicy.Everybody, QueryNames.None, WriteAsync);

    // The document describes all operations that are mapped on this host.
    private static Task WriteAsync(HttpContext context)
    {
        var endpoints = context.RequestServices.GetRequiredService<EndpointDataSource>().Endpoints;
        context.Response.ContentType = "application/json";
        var document = ManagementOpenApiBuilder.Build(endpoints.OfType<RouteEndpoint>(), context.Request.PathBase);
        using var text = new StringWriter(CultureInfo.InvariantCulture);
        document.SerializeAsV31(new OpenApiJsonWriter(text));
        var json = JsonNode.Parse(text.ToString())!;
        // The OpenAPI library always writes version 3.1.1. Keep the previously published value, 3.1.0, which has the
        // same features.
        json["openapi"] = "3.1.0";
        return context.Response.WriteAsync(json.ToJsonString(), context.RequestAborted);
    }
}
