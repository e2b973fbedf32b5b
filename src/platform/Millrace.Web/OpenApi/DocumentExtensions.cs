using Microsoft.OpenApi;

namespace Millrace.Web.OpenApi;

/// <summary>Adds operations, schemas and security schemes to an OpenAPI document.</summary>
public static class DocumentExtensions
{
    /// <summary>Adds an operation, and its path if the document does not have the path yet.</summary>
    public static void AddOperation(
        this OpenApiDocument document, string path, HttpMethod method, OpenApiOperation operation)
    {
        if (!document.Paths.TryGetValue(path, out var item)) document.Paths[path] = item = new OpenApiPathItem();
        ((OpenApiPathItem)item).AddOperation(method, operation);
    }

    /// <summary>Adds or replaces a named schema, and returns a reference to it.</summary>
    public static OpenApiSchemaReference AddSchema(this OpenApiDocument document, string name, IOpenApiSchema schema)
    {
        document.Components ??= new();
        document.Components.Schemas ??= new Dictionary<string, IOpenApiSchema>();
        document.Components.Schemas[name] = schema;
        return new(name, document);
    }

    /// <summary>Adds a bearer token scheme, and returns the requirement that selects it.</summary>
    public static OpenApiSecurityRequirement AddBearerScheme(
        this OpenApiDocument document, string name, string description)
    {
        document.AddComponent<IOpenApiSecurityScheme>(
            name,
            new OpenApiSecurityScheme { Type = SecuritySchemeType.Http, Scheme = "bearer", Description = description });
        return new() { [new OpenApiSecuritySchemeReference(name, document)] = [] };
    }
}
