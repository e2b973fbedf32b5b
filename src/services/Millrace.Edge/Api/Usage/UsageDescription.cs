using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Millrace.Edge.Api.OpenApi;
using Millrace.Edge.Http.Problems;
using static Millrace.Edge.Api.OpenApi.Schemas;

namespace Millrace.Edge.Api.Usage;

/// <summary>Adds the telling of usage to the OpenAPI document.</summary>
internal sealed class UsageDescription : IOpenApiDocumentTransformer
{
    private static readonly int[] Refusals = [400, 401, 403, 503];

    public Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        var operation = new OpenApiOperation
        {
            OperationId = "readUsage",
            Summary = "Read what the tenant has used",
            Description = "Sums by period, lane and class, of UTC. A ledger may be behind: freshness.completeUntil "
                + "says until when nothing of interactive and heavy work is missing.",
            Tags = new HashSet<OpenApiTagReference>(),
            Parameters = Parameters(),
            Responses = new OpenApiResponses { ["200"] = Answer() },
        };
        foreach (var refusal in Refusals)
        {
            var kinds = ProblemKinds.All.Where(kind => kind.Status == refusal).ToArray();
            operation.Responses[$"{refusal}"] = ApiDescription.DescribeProblems(kinds, document);
        }
        var item = new OpenApiPathItem();
        item.AddOperation(HttpMethod.Get, operation);
        document.Paths[UsageEndpoint.Path] = item;
        return Task.CompletedTask;
    }

    private static List<IOpenApiParameter> Parameters() =>
    [
        Query("from", "First time, such as 2026-11-25 or 2026-11-25T12:00:00Z; rounded down to a period."),
        Query("to", "First time that is not wanted, rounded up. Default: now."),
        Query("granularity", "Periods; a minute's range is a day at most, an hour's 31, a day's 366.",
            Text(null, "hour", "minute", "day")),
        Query("format", "Default: as Accept says, JSON otherwise. CSV has no pages.", Text(null, "json", "csv")),
        Query("limit", "Periods of a page, 1 to 1,440; default 1,000.", Whole()),
        Query("cursor", "next of the answer before, with its from and to."),
    ];

    private static OpenApiResponse Answer()
    {
        var answer = Json("As far as it is known now.", Object(
            ("tenant", Text("Whose it is.")), ("from", Time("Beginning of the first period.")),
            ("to", Time("End of the last.")), ("granularity", Text("minute, hour or day.")),
            ("freshness", Object(
                ("completeUntil", Time("Until when nothing is missing.")), ("recorders", Whole()),
                ("behind", List(
                    Object(("completeUntil", Time())), "Recorders that should have delivered more.")))),
            ("usage", List(Sum(), "Of each sum that is not nothing.")), ("next", Next())));
        answer.Content!["text/csv"] = new OpenApiMediaType { Schema = Text("A line for each sum.") };
        return answer;
    }

    private static OpenApiSchema Sum() => Object(
        ("at", Time("Beginning of its period.")), ("lane", Text()), ("class", Text()), ("answers", Whole()),
        ("billable", Whole()), ("bytesIn", Whole()), ("bytesOut", Whole()), ("pixels", Whole()));
}
