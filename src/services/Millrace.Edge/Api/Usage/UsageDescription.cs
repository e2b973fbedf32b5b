using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Millrace.Edge.Api.OpenApi;
using Millrace.Web.OpenApi;
using static Millrace.Web.OpenApi.Schemas;

namespace Millrace.Edge.Api.Usage;

/// <summary>Adds the usage endpoint to the OpenAPI document.</summary>
internal sealed class UsageDescription : IOpenApiDocumentTransformer
{
    public Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        var operation = new OpenApiOperation
        {
            OperationId = "readUsage",
            Summary = "Get the tenant's usage",
            Description = "Returns usage totals by period (in UTC), request type (lane) and class. Recent usage "
                + "may be delayed. Usage in the interactive and heavy lanes is complete up to the time given in the "
                + "freshness.completeUntil field.",
            Tags = new HashSet<OpenApiTagReference>(),
            Parameters = Parameters(),
            Responses = new OpenApiResponses { ["200"] = DescribeResponse() }
                .WithProblems(document, ApiDescription.GetProblems(400, 401, 403, 503)),
        };
        document.AddOperation(UsageEndpoint.Path, HttpMethod.Get, operation);
        return Task.CompletedTask;
    }

    private static List<IOpenApiParameter> Parameters() =>
    [
        Query("from",
            "Start of the range, such as 2026-11-25 or 2026-11-25T12:00:00Z. Rounded down to a whole minute, hour "
            + "or day, depending on 'granularity'."),
        Query("to",
            "Exclusive end of the range. Rounded up to a whole minute, hour or day, depending on 'granularity'. "
            + "Default: now."),
        Query("granularity", "Length of each period. The range is limited to 1 day for minute, 31 days for hour and "
            + "366 days for day.", Text(null, "hour", "minute", "day")),
        Query("format", "Response format. If omitted, the Accept header determines the format, and the default "
            + "is JSON. CSV responses are not paginated.",
            Text(null, "json", "csv")),
        Query("scope", "Whether to return the usage in all regions, or only in the region that responds. Default: all.",
            Text(null, "all", "region")),
        Query("limit", "Maximum number of periods per page. Range: 1 to 1,440. Default: 1,000.", Integer()),
        Query("cursor", "The value of 'next' from the previous response. Also pass that response's 'from' and 'to'."),
    ];

    private static OpenApiResponse DescribeResponse()
    {
        var answer = Json("The usage recorded so far.", Object(
            ("tenant", Text("The tenant.")), ("from", Time("The start of the first period.")),
            ("to", Time("The end of the last period.")), ("granularity", Text("Period length: minute, hour or day.")),
            ("freshness", DescribeFreshness()),
            ("usage", List(DescribeTotal(), "The totals for each period, request type (lane) and class.")),
            ("next", NextCursor()), ("region", Text("The region that responded. Present if scope is region.")),
            ("partial", Flag("Whether the totals omit a region that could not be read. Present with 'regions'.")),
            ("regions", List(DescribeRegion(), "Each region's part. Present if the usage covers several regions."))));
        answer.Content!["text/csv"] = new OpenApiMediaType { Schema = Text("One row per period, lane and class.") };
        return answer;
    }

    private static OpenApiSchema DescribeFreshness() => Object(
        ("completeUntil", Time("The time up to which the data is complete.")), ("recorders", Integer()),
        ("behind", List(Object(("completeUntil", Time())), "The server processes whose usage records are delayed.")));

    private static OpenApiSchema DescribeRegion() => Object(
        ("name", Text()),
        ("status", Text(
            "Only an included region has 'freshness' and 'usage'.", "included", "unavailable", "not-allowed")),
        ("freshness", DescribeFreshness()), ("usage", List(DescribeTotal())));

    private static OpenApiSchema DescribeTotal() => Object(
        ("at", Time("The start of the period.")), ("lane", Text()), ("class", Text()), ("answers", Integer()),
        ("billable", Integer()), ("bytesIn", Integer()), ("bytesOut", Integer()), ("pixels", Integer()));
}
