using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;
using Microsoft.OpenApi;

namespace Millrace.Web.OpenApi;

/// <summary>Factory methods for OpenAPI schemas, parameters and responses.</summary>
[SuppressMessage("Naming", "CA1720", Justification = "The methods are named after JSON Schema types.")]
public static class Schemas
{
    public static OpenApiSchema Text(string? description = null, params IEnumerable<string> choices)
    {
        var allowed = choices.Select(choice => (JsonNode)choice).ToList();
        return new()
        {
            Type = JsonSchemaType.String,
            Description = description,
            Enum = allowed.Count == 0 ? null : allowed,
        };
    }

    /// <summary>Creates the schema for an RFC 3339 timestamp.</summary>
    public static OpenApiSchema Time(string? description = null) =>
        new() { Type = JsonSchemaType.String, Format = "date-time", Description = description };

    public static OpenApiSchema Integer(string? description = null) =>
        new() { Type = JsonSchemaType.Integer, Format = "int64", Description = description };

    public static OpenApiSchema Flag(string? description = null) =>
        new() { Type = JsonSchemaType.Boolean, Description = description };

    public static OpenApiSchema Binary(string? description = null) =>
        new() { Type = JsonSchemaType.String, Format = "binary", Description = description };

    public static OpenApiSchema List(IOpenApiSchema items, string? description = null) =>
        new() { Type = JsonSchemaType.Array, Items = items, Description = description };

    public static OpenApiSchema Object(params (string Name, IOpenApiSchema Schema)[] members) => new()
    {
        Type = JsonSchemaType.Object,
        Properties = members.ToDictionary(member => member.Name, member => member.Schema),
    };

    /// <summary>Marks properties of an object schema as required.</summary>
    public static OpenApiSchema WithRequired(this OpenApiSchema schema, params string[] members)
    {
        schema.Required = new HashSet<string>(members);
        return schema;
    }

    public static OpenApiParameter Query(
        string name, string description, IOpenApiSchema? schema = null, bool isRequired = false) =>
        Parameter(ParameterLocation.Query, name, description, schema, isRequired);

    public static OpenApiParameter Header(string name, string description, bool isRequired = false) =>
        Parameter(ParameterLocation.Header, name, description, null, isRequired);

    public static OpenApiParameter InPath(string name, string description) =>
        Parameter(ParameterLocation.Path, name, description, null, isRequired: true);

    /// <summary>Creates a JSON response.</summary>
    public static OpenApiResponse Json(string description, IOpenApiSchema schema) =>
        new() { Description = description, Content = JsonContent(schema) };

    public static Dictionary<string, IOpenApiMediaType> JsonContent(IOpenApiSchema schema) =>
        new() { ["application/json"] = new OpenApiMediaType { Schema = schema } };

    /// <summary>Describes a file that can have any of the given media types.</summary>
    public static Dictionary<string, IOpenApiMediaType> FileContent(params IEnumerable<string> mediaTypes) =>
        mediaTypes.ToDictionary(type => type, IOpenApiMediaType (_) => new OpenApiMediaType { Schema = Binary() });

    public static OpenApiRequestBody JsonRequest(IOpenApiSchema schema) =>
        new() { Required = true, Content = JsonContent(schema) };

    public static OpenApiHeader ResponseHeader(string description) =>
        new() { Description = description, Schema = Text() };

    private static OpenApiParameter Parameter(
        ParameterLocation place, string name, string description, IOpenApiSchema? schema, bool isRequired) => new()
        {
            Name = name,
            In = place,
            Required = isRequired,
            Description = description,
            Schema = schema ?? Text(),
        };
}
