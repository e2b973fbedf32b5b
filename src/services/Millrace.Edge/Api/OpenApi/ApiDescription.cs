using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Web.OpenApi;

namespace Millrace.Edge.Api.OpenApi;

/// <summary>Adds the edge's operations to the OpenAPI document, and the parts that they share.</summary>
internal sealed class ApiDescription(ICallerSource callers, EndpointDataSource routes) : IOpenApiDocumentTransformer
{
    public Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        document.Info = new()
        {
            Title = "Millrace",
            Version = "v1",
            Description = "Resizes and converts images. Every response includes a request ID in the Millrace-Job "
                + "header. Errors use application/problem+json (RFC 9457) with a stable type.",
            License = new() { Name = "Apache-2.0", Identifier = "Apache-2.0" },
        };
        // Remove the trailing slash, because paths already start with one.
        foreach (var server in document.Servers ?? []) server.Url = server.Url?.TrimEnd('/');
        document.AddProblemSchema(ProblemKinds.All);
        // An empty security requirement means that no authentication is required.
        document.Security = callers is ApiKeyCallerSource
            ? [document.AddBearerScheme("key", "An API key, which starts with mr_.")]
            : [new()];
        document.AddOperations(routes.Endpoints.Where(IsOwn));
        return Task.CompletedTask;
    }

    // A single server also has management's account operations, which management adds itself.
    private static bool IsOwn(Endpoint endpoint) =>
        endpoint.Metadata.GetMetadata<IAccessPolicy>() is null or RequiredScope;
}
