using System.ComponentModel.DataAnnotations;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using Microsoft.OpenApi;

namespace Millrace.Web.OpenApi;

/// <summary>
/// Generates the schemas of the records that follow <see cref="ApiJson"/>. A record such as <c>JobDto</c> becomes the
/// named schema <c>Job</c>, so renaming it changes the published API. Records without that suffix are described inline.
/// </summary>
public static class RecordSchemas
{
    private const string NamedSuffix = "Dto";

    /// <summary>Describes a request body. Its schema has the name of the record.</summary>
    public static OpenApiRequestBody Request<T>(OpenApiDocument document) =>
        Schemas.JsonRequest(document.AddSchema(typeof(T).Name, GetSchema(document, typeof(T))));

    /// <summary>Returns the schema of a record. A named schema is added, unless the document already has it.</summary>
    public static IOpenApiSchema GetSchema(OpenApiDocument document, Type type)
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
        if (!context.Path.IsEmpty && CreateReference(document, type) is { } reference) return reference;
        if (context.TypeInfo.Kind == JsonTypeInfoKind.Dictionary) RefineValues(document, context.TypeInfo, schema);
        if (type == typeof(long) || type == typeof(int)) schema["format"] = "int64";
        if (context.PropertyInfo is { } property) RefineProperty(property, schema);
        return schema;
    }

    // Returns null for a type that is described inline.
    private static JsonObject? CreateReference(OpenApiDocument document, Type type)
    {
        if (GetName(type) is not { } name) return null;
        GetSchema(document, type);
        return new() { ["$ref"] = "#/components/schemas/" + name };
    }

    // The exporter omits the schema of a dictionary's values if they have a converter.
    private static void RefineValues(OpenApiDocument document, JsonTypeInfo dictionary, JsonNode schema)
    {
        if (CreateReference(document, dictionary.ElementType!) is { } values) schema["additionalProperties"] = values;
    }

    private static void RefineProperty(JsonPropertyInfo property, JsonNode schema)
    {
        // An optional property is omitted instead of null.
        if (property.AssociatedParameter is null && schema["type"] is JsonArray types)
            schema["type"] = types[0]!.DeepClone();
        var attributes = property.AttributeProvider!.GetCustomAttributes(inherit: false);
        if (attributes.OfType<AllowedValuesAttribute>().FirstOrDefault() is { } allowed)
            schema["enum"] = new JsonArray([.. allowed.Values.Select(value => (JsonNode?)(string?)value)]);
        if (attributes.OfType<SchemaAttribute>().FirstOrDefault() is not { } details) return;
        if (details.Format is { } format) schema["format"] = format;
        if (details.ItemDescription is { } description) schema["items"]!["description"] = description;
    }
}

/// <summary>Adds details to the schema of a property that its type does not give.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class SchemaAttribute : Attribute
{
    /// <summary>The format of a string, such as <c>date-time</c>.</summary>
    public string? Format { get; init; }

    /// <summary>The description of each item of a list.</summary>
    public string? ItemDescription { get; init; }
}
