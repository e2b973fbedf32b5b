using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Millrace.Core.Availability;

namespace Millrace.Edge.Http.Health;

/// <summary>Adds the <c>/v1/service</c> endpoint to the OpenAPI document.</summary>
internal sealed class ServiceDescription : IOpenApiDocumentTransformer
{
    public Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        var item = new OpenApiPathItem();
        item.AddOperation(HttpMethod.Get, new OpenApiOperation
        {
            OperationId = "readService",
            Summary = "Get this server's guarantees and measured availability",
            Description = "Describes only the server that handles the request, not the whole region. "
                + "No API key is required.",
            Tags = new HashSet<OpenApiTagReference>(),
            Security = [],
            Responses = new OpenApiResponses { ["200"] = CreateResponse() },
        });
        document.Paths[ServiceDefinition.Path] = item;
        return Task.CompletedTask;
    }

    private static OpenApiResponse CreateResponse() => new()
    {
        Description = "The current service information.",
        Content = new Dictionary<string, OpenApiMediaType>
        {
            [ServiceInfoSerializer.MediaType] = new OpenApiMediaType
            {
                Schema = CreateSchema(
                    "Information about the service.", ("role", "The role of this process.", JsonSchemaType.String),
                    ("version", "The build version.", JsonSchemaType.String),
                    ("scope", "Either regional or global.", JsonSchemaType.String),
                    ("tenancy", "Describes which tenants share one instance of the service.", JsonSchemaType.String),
                    ("guarantees",
                        "Descriptions of the availability, latency, throughput, consistency and durability guarantees.",
                        JsonSchemaType.Object),
                    ("availability",
                        "Measured availability. The fields `counted`, `bad` and `apart` describe which responses "
                        + "are counted, which are failures and which are excluded. `objective` is the target "
                        + "fraction of successful responses. `windows` covers the last 5 minutes, 1 hour and 30 "
                        + "days. Each window has its start time (`since`), whether it is complete (`whole`), and the "
                        + "number of responses that succeeded (`good`), failed (`bad`), were rejected because of "
                        + "overload (`shed`) or were lost because the client disconnected (`unheard`). "
                        + "`availability` is `good / (good + bad)`. `budgetLeft` is the remaining error budget: 1 if "
                        + "nothing failed, 0 if the budget is used up, and negative if it is exceeded. Both are "
                        + "omitted if `good` and `bad` are 0.",
                        JsonSchemaType.Object),
                    ("identity",
                        "The age and state of this server's copy of the tenants and API keys. This field is "
                        + "included only if the server uses API keys.",
                        JsonSchemaType.Object),
                    ("formats", "The input and output formats that all workers support. "
                        + "This field is included only if the server is a worker, or an edge with at "
                        + "least one connected worker.", JsonSchemaType.Object),
                    ("workerStores", "Whether the workers use the same object store as the edge. The value is "
                        + "'same', 'differs' or 'unverified' (a worker runs an older build). This field is included "
                        + "only if the server is an edge with durable jobs enabled.",
                        JsonSchemaType.String)),
            },
        },
    };

    private static OpenApiSchema CreateSchema(
        string description, params (string Name, string Description, JsonSchemaType Type)[] members)
    {
        var properties = new Dictionary<string, IOpenApiSchema>();
        foreach (var (name, text, type) in members)
            properties[name] = new OpenApiSchema { Type = type, Description = text };
        return new() { Type = JsonSchemaType.Object, Description = description, Properties = properties };
    }
}
