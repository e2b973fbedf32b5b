using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;
using Microsoft.OpenApi;

namespace Millrace.Web.OpenApi;

/// <summary>Factory methods for OpenAPI schemas, parameters and responses.</summary>
[SuppressMessage("Naming", "CA1720", Justification = "The methods are named after JSON Schema types.")]
public static class Schemas
{
    private const JsonSchemaType Nothing = JsonSchemaType.Null;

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

    /// <summary>Creates the schema for a pagination cursor.</summary>
    public static OpenApiSchema NextCursor() =>
        new()
        {
            Type = JsonSchemaType.String | Nothing,
            Description = "The cursor for the next page, or null on the last page."
        };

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

    public static OpenApiParameter Query(string name, string description, IOpenApiSchema? schema = null) =>
        Parameter(ParameterLocation.Query, name, description, schema);

    public static OpenApiParameter Header(string name, string description, bool isRequired = false)
    {
        var header = Parameter(ParameterLocation.Header, name, description, null);
        header.Required = isRequired;
        return header;
    }

    public static OpenApiParameter InPath(string name, string description) =>
        Parameter(ParameterLocation.Path, name, description, null);

    /// <summary>Creates a JSON response.</summary>
    public static OpenApiResponse Json(string description, IOpenApiSchema schema) =>
        new() { Description = description, Content = JsonContent(schema) };

    public static Dictionary<string, OpenApiMediaType> JsonContent(IOpenApiSchema schema) =>
        new() { ["application/json"] = new OpenApiMediaType { Schema = schema } };

    public static OpenApiHeader ResponseHeader(string description) =>
        new() { Description = description, Schema = Text() };

    private static OpenApiParameter Parameter(
        ParameterLocation place, string name, string description, IOpenApiSchema? schema) => new()
        {
            Name = name,
            In = place,
            Required = place == ParameterLocation.Path,
            Description = description,
            Schema = schema ?? Text(),
        };
}
