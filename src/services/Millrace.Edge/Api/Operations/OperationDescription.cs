using System.ComponentModel.DataAnnotations;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using Millrace.Web.OpenApi;

namespace Millrace.Edge.Api.Operations;

/// <summary>
/// Adds every mapped <see cref="Operation"/> to the OpenAPI document. A record such as <c>JobDto</c> becomes the named
/// schema <c>Job</c>, so renaming it changes the published API. Records without that suffix are described inline.
/// </summary>
internal sealed class OperationDescription(EndpointDataSource routes) : IOpenApiDocumentTransformer
{
    private const string NamedSuffix = "Dto";

    public Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        foreach (var route in routes.Endpoints.OfType<RouteEndpoint>())
        {
            if (route.Metadata.GetMetadata<Operation>() is not { } operation) continue;
            var described = Describe(document, operation);
            if (route.Metadata.GetMetadata<IAllowAnonymous>() is not null) described.Security = [new()];
            document.AddOperation(
                operation.Path ?? route.RoutePattern.RawText!.Replace("{**", "{", StringComparison.Ordinal),
                HttpMethod.Parse(route.Metadata.GetRequiredMetadata<HttpMethodMetadata>().HttpMethods[0]), described);
        }
        return Task.CompletedTask;
    }

    private static OpenApiOperation Describe(OpenApiDocument document, Operation operation)
    {
        var responses = new OpenApiResponses();
        foreach (var response in operation.Responses) responses[$"{response.Status}"] = Describe(document, response);
        return new()
        {
            OperationId = operation.Name,
            Summary = operation.Summary,
            Description = operation.Description,
            Tags = new HashSet<OpenApiTagReference>(operation.Tag is { } tag ? [new(tag, document)] : []),
            Parameters = [.. operation.Parameters],
            RequestBody = operation.Body?.Invoke(document),
            Responses = responses.WithProblems(document, operation.Problems.OrderBy(kind => kind.Status)),
        };
    }

    private static OpenApiResponse Describe(OpenApiDocument document, Response response)
    {
        var json = response.Type is { } type ? Schemas.JsonContent(GetSchema(document, type)) : [];
        return new()
        {
            Description = response.Description,
            Content = json.Concat(response.Content?.Invoke(document) ?? []).ToDictionary(),
            Headers = response.Headers.ToDictionary(
                header => header.Name, IOpenApiHeader (header) => Schemas.ResponseHeader(header.Description)),
        };
    }

    private static IOpenApiSchema GetSchema(OpenApiDocument document, Type type)
    {
        var name = GetName(type);
        if (name is not null && document.Components!.Schemas!.ContainsKey(name))
            return new OpenApiSchemaReference(name, document);
        var schema = document.CreateSchema(
            ApiJson.Options.GetTypeInfo(type), (context, node) => Refine(document, context, node));
        return name is null ? schema : document.AddSchema(name, schema);
    }

    private static string? GetName(Type type) =>
        type.Name.EndsWith(NamedSuffix, StringComparison.Ordinal) ? type.Name[..^NamedSuffix.Length] : null;

    private static JsonNode Refine(OpenApiDocument document, JsonSchemaExporterContext context, JsonNode schema)
    {
        var type = Nullable.GetUnderlyingType(context.TypeInfo.Type) ?? context.TypeInfo.Type;
        if (!context.Path.IsEmpty && GetName(type) is { } name)
        {
            GetSchema(document, type);
            return new JsonObject { ["$ref"] = "#/components/schemas/" + name };
        }
        if (type == typeof(long) || type == typeof(int)) schema["format"] = "int64";
        if (context.PropertyInfo is { } property) RefineProperty(property, schema);
        return schema;
    }

    private static void RefineProperty(JsonPropertyInfo property, JsonNode schema)
    {
        // An optional property is omitted instead of null.
        if (property.AssociatedParameter is null && schema["type"] is JsonArray types)
            schema["type"] = types[0]!.DeepClone();
        var attributes = property.AttributeProvider!.GetCustomAttributes(inherit: false);
        if (attributes.OfType<AllowedValuesAttribute>().FirstOrDefault() is { } allowed)
            schema["enum"] = new JsonArray([.. allowed.Values.Select(value => (JsonNode?)(string?)value)]);
    }
}
