using System.ComponentModel;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using Microsoft.OpenApi;
using Microsoft.OpenApi.Reader;

namespace Millrace.Web.OpenApi;

/// <summary>Generates schemas from request and response types. A schema has the name of its .NET type.</summary>
public static class TypeSchemas
{
    /// <summary>Adds or replaces the schema of a type, and returns a reference to it.</summary>
    public static OpenApiSchemaReference AddSchema(this OpenApiDocument document, JsonTypeInfo type) =>
        document.AddSchema(GetSchemaName(type.Type), document.CreateSchema(type, (_, schema) => schema));

    /// <summary>Creates the schema of a type without adding it to the document.</summary>
    /// <param name="refine">Adjusts the schema of the type and of each of its parts.</param>
    public static OpenApiSchema CreateSchema(
        this OpenApiDocument document, JsonTypeInfo type, Func<JsonSchemaExporterContext, JsonNode, JsonNode> refine)
    {
        var json = type.GetJsonSchemaAsNode(new()
        {
            TreatNullObliviousAsNonNullable = true,
            TransformSchemaNode = (context, schema) => Describe(context, refine(context, schema)),
        });
        return OpenApiModelFactory.Parse<OpenApiSchema>(
            json.ToJsonString(), OpenApiSpecVersion.OpenApi3_1, document, out _, OpenApiConstants.Json)!;
    }

    private static string GetSchemaName(Type type) => type.IsGenericType
        ? string.Concat(type.GetGenericArguments().Select(GetSchemaName)) + type.Name.Split('`')[0]
        : type.Name;

    // Copies a property's Description attribute into its schema.
    private static JsonNode Describe(JsonSchemaExporterContext context, JsonNode schema)
    {
        var words = context.PropertyInfo?.AttributeProvider?
            .GetCustomAttributes(typeof(DescriptionAttribute), inherit: false).OfType<DescriptionAttribute>()
            .FirstOrDefault();
        if (words is not null && schema is JsonObject described) described["description"] = words.Description;
        return schema;
    }
}
