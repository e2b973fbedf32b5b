using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using Millrace.Web.OpenApi;

namespace Millrace.Web.Operations;

/// <summary>Describes mapped operations in an OpenAPI document.</summary>
public static class OperationDescription
{
    /// <summary>Adds those of the endpoints that have an <see cref="Operation"/>.</summary>
    public static void AddOperations(this OpenApiDocument document, IEnumerable<Endpoint> endpoints)
    {
        foreach (var route in endpoints.OfType<RouteEndpoint>())
        {
            if (route.Metadata.GetMetadata<Operation>() is not { } operation) continue;
            var described = Describe(document, operation);
            if (operation.SecurityScheme is { } scheme) described.Security = [new() { [new(scheme, document)] = [] }];
            if (route.Metadata.GetMetadata<IAllowAnonymous>() is not null) described.Security = [new()];
            document.AddOperation(
                operation.Path ?? route.RoutePattern.RawText!.Replace("{**", "{", StringComparison.Ordinal),
                HttpMethod.Parse(route.Metadata.GetRequiredMetadata<HttpMethodMetadata>().HttpMethods[0]), described);
        }
    }

    private static OpenApiOperation Describe(OpenApiDocument document, Operation operation)
    {
        // Schemas are listed in the order in which they are added, so the request comes first.
        var body = operation.Body?.Invoke(document);
        var responses = new OpenApiResponses();
        foreach (var response in operation.Responses) responses[$"{response.Status}"] = Describe(document, response);
        return new()
        {
            OperationId = operation.Name,
            Summary = operation.Summary,
            Description = operation.Description,
            Tags = new HashSet<OpenApiTagReference>(operation.Tag is { } tag ? [new(tag, document)] : []),
            Parameters = [.. operation.Parameters],
            RequestBody = body,
            Responses = responses.WithProblems(document, operation.Problems.OrderBy(kind => kind.Status)),
        };
    }

    private static OpenApiResponse Describe(OpenApiDocument document, Response response)
    {
        var json = response.Type is { } type ? Schemas.JsonContent(RecordSchemas.GetSchema(document, type)) : [];
        return new()
        {
            Description = response.Description,
            Content = json.Concat(response.Content?.Invoke(document) ?? []).ToDictionary(),
            Headers = response.Headers.ToDictionary(
                header => header.Name, IOpenApiHeader (header) => Schemas.ResponseHeader(header.Description)),
        };
    }
}
