using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;
using Millrace.Management.Callers;
using Millrace.Management.Responses;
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
        routes.Map(HttpMethods.Get, path, AccessPolicy.Everybody, WriteAsync);

    /// <summary>
    /// Adds the management operations of a host to a document that has their security schemes. Schemas have the names
    /// of their .NET types, so renaming a request or response type changes the published API.
    /// </summary>
    public static void AddOperations(OpenApiDocument document, IServiceProvider services)
    {
        var endpoints = services.GetRequiredService<EndpointDataSource>().Endpoints;
        document.AddProblemSchema(ProblemKinds.All);
        document.AddOperations(endpoints.Where(endpoint => endpoint.Metadata.GetMetadata<AccessPolicy>() is not null));
    }

    private static OpenApiDocument CreateDocument(HttpContext context)
    {
        var root = context.Request.PathBase;
        var document = new OpenApiDocument
        {
            Info = new()
            {
                Title = "Millrace management",
                Version = "v1",
                Description = "Manages tenants, API keys, plans and regions. To fetch the next page of a list, pass "
                    + "the previous page's `next` value as the `after` parameter. Updates require the resource's ETag "
                    + "in the If-Match header. All errors use application/problem+json.",
            },
            Servers = [new() { Url = root.HasValue ? root.Value : "/" }],
        };
        document.AddBearerScheme(
            OperationDefaults.OperatorScheme, "An operator token, or a JWT from the configured OIDC issuer.");
        document.AddBearerScheme(OperationDefaults.KeyScheme, "A tenant's API key.");
        AddOperations(document, context.RequestServices);
        return document;
    }

    private static Task WriteAsync(HttpContext context)
    {
        context.Response.ContentType = "application/json";
        using var text = new StringWriter(CultureInfo.InvariantCulture);
        CreateDocument(context).SerializeAsV31(new OpenApiJsonWriter(text));
        var json = JsonNode.Parse(text.ToString())!;
        // The OpenAPI library always writes version 3.1.1. Keep the previously published value, 3.1.0, which has the
        // same features.
        json["openapi"] = "3.1.0";
        return context.Response.WriteAsync(json.ToJsonString(), context.RequestAborted);
    }
}
