using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Urls.Inspection;
using Millrace.Web.OpenApi;
using static Millrace.Web.OpenApi.Schemas;

namespace Millrace.Edge.Api.Account;

/// <summary>
/// Adds <see cref="OpenAccountEndpoints"/> to the OpenAPI document, with the operation IDs that the management service
/// uses for the same paths.
/// </summary>
internal sealed class OpenAccountDescription(ICallerSource callers) : IOpenApiDocumentTransformer
{
    public Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        if (callers is not OpenCallerSource) return Task.CompletedTask;
        var json = InspectionJson.Default;
        document.AddOperation(OpenAccountEndpoints.WhoAmIPath, HttpMethod.Get,
            Describe(document, "getOwnIdentity", "Identify the caller", null, DescribeIdentity()));
        document.AddOperation(OpenAccountEndpoints.SignPath, HttpMethod.Post, Describe(
            document, "signOwnUrl", "Sign an image URL", json.SignUrlRequest, document.AddSchema(json.SignedUrl)));
        document.AddOperation(OpenAccountEndpoints.ExplainPath, HttpMethod.Post, Describe(
            document, "explainOwnUrl", "Explain an image URL", json.ExplainUrlRequest,
            document.AddSchema(json.ExplainedUrl)));
        return Task.CompletedTask;
    }

    private static OpenApiOperation Describe(
        OpenApiDocument document, string id, string summary, JsonTypeInfo? body, IOpenApiSchema response) => new()
        {
            OperationId = id,
            Summary = summary,
            Tags = new HashSet<OpenApiTagReference> { new("account", document) },
            RequestBody = body is null
                ? null
                : new OpenApiRequestBody { Required = true, Content = JsonContent(document.AddSchema(body)) },
            Responses = new OpenApiResponses { ["200"] = Json("Success.", response) }
                .WithProblems(document, [ProblemKinds.BadParameter]),
        };

    private static OpenApiSchema DescribeIdentity() => Object(
        ("tenant", Text("The tenant that the Millrace-Tenant header selects.")),
        ("name", Text("Equal to 'tenant'.")),
        ("open", Flag("True, because the server runs without API keys.")),
        ("scopes", List(Text(), "All scopes.")),
        ("publicUrl", Text("The base URL of this server.")),
        ("regions", List(Object(("name", Text()), ("publicUrl", Text())), "Always empty.")),
        ("hosts", List(Text(), "Always empty.")))
            .WithRequired("tenant", "name", "open", "scopes", "publicUrl", "regions", "hosts");
}
