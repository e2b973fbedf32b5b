using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using static Millrace.Web.OpenApi.Schemas;

namespace Millrace.Web.OpenApi;

/// <summary>Describes the error responses that <see cref="ProblemWriter"/> writes.</summary>
public static class ProblemDescription
{
    /// <summary>The name of the error response schema.</summary>
    public const string SchemaName = "Problem";

    /// <summary>
    /// Adds the error response schema, which lists every error type of the service. If the document already has the
    /// schema, the error types are added to its list.
    /// </summary>
    public static void AddProblemSchema(this OpenApiDocument document, IEnumerable<ProblemKind> kinds)
    {
        var types = GetListedTypes(document).Union(kinds.Select(kind => kind.Type));
        var schema = Object(
            ("type", Text("A stable URI that identifies the error type.", types)),
            ("title", Text("A human-readable summary of the error type.")),
            ("status", Integer("The HTTP status code.")),
            ("detail", Text("An explanation of this error and how to resolve it.")),
            ("parameter", Text("The invalid field or query parameter, if any.")),
            ("allowed", Text("The allowed values for that field or parameter.")),
            ("regions", List(Object(
                ("name", Text("The name of a region that can handle the request.")),
                ("url", Text("The public URL of that region."))))),
            ("location", Text("The URL at which to repeat the request, if the response is a redirect.")),
            ("job", Text("The request ID, which is also in the Millrace-Job header.")));
        schema.Description = "An error response in the RFC 9457 problem details format.";
        document.AddSchema(SchemaName, schema.WithRequired("type", "title", "status", "detail", "job"));
    }

    /// <summary>Adds one response for each status code of the given errors, in order of first occurrence.</summary>
    public static OpenApiResponses WithProblems(
        this OpenApiResponses responses, OpenApiDocument document, IEnumerable<ProblemKind> kinds)
    {
        foreach (var group in kinds.GroupBy(kind => kind.Status))
            responses[$"{group.Key}"] = Describe([.. group], document);
        return responses;
    }

    private static IEnumerable<string> GetListedTypes(OpenApiDocument document) =>
        document.Components?.Schemas?.TryGetValue(SchemaName, out var schema) == true
            ? schema!.Properties!["type"].Enum!.Select(type => type.GetValue<string>())
            : [];

    private static OpenApiResponse Describe(ProblemKind[] kinds, OpenApiDocument document) => new()
    {
        Description = string.Join('\n', kinds.Select(kind => $"- `{kind.Code}`: {kind.Title}. {kind.Advice}")),
        Content = new Dictionary<string, IOpenApiMediaType>
        {
            ["application/problem+json"] = new OpenApiMediaType
            {
                Schema = new OpenApiSchemaReference(SchemaName, document),
                Example = CreateExample(kinds[0]),
            },
        },
        Headers = kinds[0].Status is 429 or 503 ? DescribeRetryHeaders() : null,
    };

    private static Dictionary<string, IOpenApiHeader> DescribeRetryHeaders() => new()
    {
        ["Retry-After"] = ResponseHeader(
            "The number of seconds to wait before retrying. If the response has a RateLimit header, this value "
            + "is not less than that header's reset time (the 't' parameter)."),
    };

    private static JsonObject CreateExample(ProblemKind kind) => new()
    {
        ["type"] = kind.Type,
        ["title"] = kind.Title,
        ["status"] = kind.Status,
        ["detail"] = kind.Advice,
        ["job"] = "0192d3b0-6d3f-7c55-a1f4-3c9f4f0a7b11",
    };
}
