using Microsoft.OpenApi;

namespace Millrace.Edge.Api.Operations;

/// <summary>The definition of an API operation, which drives query validation and the OpenAPI document.</summary>
/// <param name="Name">The unique OpenAPI operation ID.</param>
internal sealed record Operation(string Name, string Summary, params IReadOnlyList<Response> Responses)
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
}

/// <summary>A successful response of an <see cref="Operation"/>.</summary>
/// <param name="Type">The record that <see cref="ApiJson"/> sends, or null for another kind of body.</param>
internal sealed record Response(int Status, string Description, Type? Type = null)
{
    /// <summary>Describes the media types that are not derived from <see cref="Type"/>.</summary>
    public Func<OpenApiDocument, Dictionary<string, OpenApiMediaType>>? Content { get; init; }

    public IReadOnlyList<(string Name, string Description)> Headers { get; init; } = [];
}
