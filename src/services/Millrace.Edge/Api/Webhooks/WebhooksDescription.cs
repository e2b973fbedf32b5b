using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Millrace.Core.Webhooks;
using Millrace.Edge.Api.OpenApi;
using Millrace.Web.OpenApi;
using static Millrace.Web.OpenApi.Schemas;

namespace Millrace.Edge.Api.Webhooks;

/// <summary>Adds the delivery log and the webhook payload to the OpenAPI document.</summary>
internal sealed class WebhooksDescription : IOpenApiDocumentTransformer
{
    private const string DeliverySchema = "Delivery";

    public Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        var delivery = document.AddSchema(DeliverySchema, DescribeDelivery());
        Add(document, "", HttpMethod.Get, "listDeliveries", "List webhook deliveries, newest jobs first", 200,
            Object(("deliveries", List(delivery)), ("next", NextCursor())).WithRequired("deliveries", "next"),
            [Query("limit", "Maximum number of deliveries to return. Range: 1 to 100. Default: 20.", Integer()),
                Query("cursor", "The value of 'next' from the previous response.")]);
        Add(document, "/{id}", HttpMethod.Get, "getDelivery", "Get a delivery and its attempts", 200, delivery,
            [InPath("id", "The job ID.")]);
        Add(document, "/{id}:replay", HttpMethod.Post, "replayDelivery",
            "Resend a message with the same webhook-id", 202, delivery,
            [InPath("id", "The job ID.")]);
        WebhookPayloadDescription.AddTo(document);
        return Task.CompletedTask;
    }

    private static void Add(
        OpenApiDocument document, string path, HttpMethod method, string id, string summary, int status,
        IOpenApiSchema answer, List<IOpenApiParameter> parameters)
    {
        var operation = new OpenApiOperation
        {
            OperationId = id,
            Summary = summary,
            Tags = new HashSet<OpenApiTagReference>(),
            Parameters = parameters,
            Responses = new OpenApiResponses { [$"{status}"] = Json("The current delivery status.", answer) }
                .WithProblems(document, ApiDescription.GetProblems(path.Length == 0 ? 400 : 404, 503)),
        };
        document.AddOperation(DeliveryEndpoint.Path + path, method, operation);
    }

    private static OpenApiSchema DescribeDelivery() => Object(
        ("id", Text("The job ID.")),
        ("messageId", Text("The value of the webhook-id header, which is the same for every attempt.")),
        ("type", Text(null, WebhookEvents.All.Select(told => told.ToTypeName()))),
        ("endpoint", Text("The name of the webhook endpoint.")),
        ("state", Text(null, "pending", "delivered", "failed")),
        ("reason", Text("The reason that the delivery failed.")),
        ("nextAt", Time("The time of the next attempt.")),
        ("tries", List(
            Object(("at", Time()), ("durationMs", Integer()), ("status", Integer()), ("reason", Text())),
            "The most recent delivery attempts.")))
                .WithRequired("id", "messageId", "type", "endpoint", "state", "tries");
}
