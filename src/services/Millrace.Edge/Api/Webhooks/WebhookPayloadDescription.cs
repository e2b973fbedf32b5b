using Microsoft.OpenApi;
using Millrace.Core.Webhooks;
using Millrace.Web.OpenApi;
using static Millrace.Web.OpenApi.Schemas;

namespace Millrace.Edge.Api.Webhooks;

/// <summary>Describes the request that a webhook endpoint receives. See <see cref="WebhookBody"/>.</summary>
internal static class WebhookPayloadDescription
{
    public static void AddTo(OpenApiDocument document) => document.Webhooks = new Dictionary<string, IOpenApiPathItem>
    {
        ["jobFinished"] = Describe(
            "jobFinished", "A job has finished", "the job's webhook",
            document.AddSchema("WebhookEvent", DescribeEvent(WebhookEvents.OfJobs, DescribeJob()))),
        ["budgetReached"] = Describe(
            "budgetReached", "80% or 100% of a monthly budget is used", "the endpoints that list the event type",
            document.AddSchema(
                "BudgetEvent", DescribeEvent(WebhookEvents.All.Except(WebhookEvents.OfJobs), DescribeAlert()))),
    };

    public static OpenApiPathItem Describe(string id, string summary, string receiver, IOpenApiSchema body)
    {
        var item = new OpenApiPathItem();
        item.AddOperation(HttpMethod.Post, new OpenApiOperation
        {
            OperationId = id,
            Summary = summary,
            Description = $"Sent to {receiver}, and signed as the Standard Webhooks specification defines. A "
                + "message can arrive more than once.",
            Security = [],
            Parameters =
            [
                Header("webhook-id", "The message ID, which is the same for every attempt.", isRequired: true),
                Header("webhook-timestamp", "The time of this attempt, in Unix seconds.", isRequired: true),
                Header("webhook-signature", "One or two space-separated signatures. Each is `v1,` followed by the "
                    + "HMAC-SHA256 of ID.TIMESTAMP.BODY in Base64.", isRequired: true),
            ],
            RequestBody = new OpenApiRequestBody
            {
                Required = true,
                Content = JsonContent(body),
            },
            Responses = new() { ["2XX"] = new OpenApiResponse { Description = "The endpoint accepted the message." } },
        });
        return item;
    }

    private static OpenApiSchema DescribeEvent(IEnumerable<WebhookEvent> types, OpenApiSchema data) => Object(
        ("type", Text("The event type.", types.Select(each => each.ToTypeName()))),
        ("timestamp", Time("The time at which the event occurred.")),
        ("data", data)).WithRequired("type", "timestamp", "data");

    private static OpenApiSchema DescribeAlert() => Object(
        ("id", Text("The alert ID.")),
        ("tenant", Text("The tenant ID.")),
        ("owner", Text("Who set the budget.", "operator", "tenant")),
        ("conversions", Integer("The budget.")),
        ("hard", Flag("Whether conversions are rejected once the budget is used up.")),
        ("used", Integer("The month's conversions at the time of the event.")))
            .WithRequired("id", "tenant", "owner", "conversions", "hard", "used");

    private static OpenApiSchema DescribeJob() => Object(
        ("id", Text("The job ID.")),
        ("source", Text("The source that the job named, without a URL's query. Omitted if the image was the body.")),
        ("acceptedAt", Time()),
        ("finishedAt", Time()),
        ("expiresAt", Time("The time until which the results are retained.")),
        ("attempts", Integer("The number of times the job was started.")),
        ("state", Text("Included only if the job expired before it was processed.", "expired")),
        ("transforms", List(DescribeTransform(), "The result or the error of each transform.")))
            .WithRequired("id", "acceptedAt", "finishedAt", "expiresAt", "attempts", "transforms");

    private static OpenApiSchema DescribeTransform() => Object(
        ("name", Text("The transform name.")),
        ("result", DescribeResult()),
        ("problem", Object(("type", Text("A stable URI that identifies the error type.")), ("detail", Text()))))
            .WithRequired("name");

    private static OpenApiSchema DescribeResult() => Object(
        ("mediaType", Text()), ("bytes", Integer()), ("sha256", Text()), ("width", Integer()), ("height", Integer()),
        ("frames", Integer()),
        ("damaged", Flag("True if the source image had missing or corrupt pixel data.")),
        ("warnings", Text("Comma-separated codes of the source features that are missing from the result.")))
            .WithRequired("mediaType", "bytes", "sha256", "width", "height", "frames");
}
