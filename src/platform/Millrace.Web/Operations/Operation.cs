using System.Text.Json.Serialization.Metadata;
using Microsoft.OpenApi;
using Millrace.Web.OpenApi;

namespace Millrace.Web.Operations;

/// <summary>The definition of an API operation, which drives query validation and the OpenAPI document.</summary>
/// <param name="Name">The unique OpenAPI operation ID.</param>
public sealed record Operation(string Name, string Summary, params IReadOnlyList<Response> Responses)
{
    public string? Description { get; init; }

    public string? Tag { get; init; }

    /// <summary>The documented path, if it differs from the route pattern.</summary>
    public string? Path { get; init; }

    /// <summary>The parameters. Other query parameters are rejected, unless <see cref="ValidatesOwnQuery"/>.</summary>
    public IEnumerable<OpenApiParameter> Parameters { get; init; } = [];

    public bool ValidatesOwnQuery { get; init; }

    /// <summary>Describes the request body, and adds the schemas that it refers to.</summary>
    public Func<OpenApiDocument, OpenApiRequestBody>? Body { get; init; }

    public IEnumerable<ProblemKind> Problems { get; init; } = [];

    /// <summary>The name of the security scheme, or null for the document's default.</summary>
    public string? SecurityScheme { get; init; }

    public IEnumerable<string> QueryNames =>
        Parameters.Where(parameter => parameter.In == ParameterLocation.Query).Select(parameter => parameter.Name!);
}

/// <summary>A successful response of an <see cref="Operation"/>.</summary>
/// <param name="Type">A record that follows <see cref="ApiJson"/>, or null for another kind of body.</param>
public sealed record Response(int Status, string Description, Type? Type = null)
{
    public static Response NoContent { get; } = new(204, "Success.");

    /// <summary>Describes the media types that are not derived from <see cref="Type"/>.</summary>
    public Func<OpenApiDocument, Dictionary<string, IOpenApiMediaType>>? Content { get; init; }

    public IReadOnlyList<(string Name, string Description)> Headers { get; init; } = [];

    /// <summary>Creates a response whose JSON has a serializer context. The schema is named after the type.</summary>
    /// <param name="otherMediaTypes">The text formats in which the response is also available.</param>
    public static Response Success(JsonTypeInfo type, int status = 200, params IEnumerable<string> otherMediaTypes) =>
        new(status, "Success.") { Content = document => DescribeContent(document.AddSchema(type), otherMediaTypes) };

    private static Dictionary<string, IOpenApiMediaType> DescribeContent(
        IOpenApiSchema json, IEnumerable<string> others)
    {
        var content = Schemas.JsonContent(json);
        foreach (var mediaType in others) content[mediaType] = new OpenApiMediaType { Schema = Schemas.Text() };
        return content;
    }
}
