using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;
using Millrace.Core.Availability;
using Millrace.Core.Poison;
using Millrace.Core.Status;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Status;

/// <summary>
/// Serves the management API's overview and quarantine routes from the edge's own state. Each list has one page.
/// </summary>
internal sealed partial class LocalOverviewEndpoints(
    EdgeReportFactory reports, ResponseCounters counters, IPoisonLedger ledger, TimeProvider time,
    ILogger<LocalOverviewEndpoints> log)
{
    private const string Operator = "operator";

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/admin/v1/overview", (RequestDelegate)GetOverviewAsync);
        routes.MapGet("/admin/v1/quarantine", (RequestDelegate)ListAsync);
        routes.MapPost("/admin/v1/quarantine/{id}:release", (RequestDelegate)ReleaseAsync);
    }

    private Task GetOverviewAsync(HttpContext context)
    {
        var now = time.GetUtcNow();
        var month = counters.GetCounter(ServiceDefinition.Edge).Read()[^1].Counts;
        var overview = new OverviewBuilder(new("", [new(reports.Create(now), now, IsFinal: false)]), now)
            .Build(new(month.Good, month.Bad, month.Shed), liveEdges: 1);
        return context.Response.WriteAsJsonAsync(
            new OverviewPage([overview], null), LocalOverviewJson.Default.OverviewPage,
            cancellationToken: context.RequestAborted);
    }

    private Task ListAsync(HttpContext context) => context.Response.WriteAsJsonAsync(
        new QuarantinePage(ListImages(), null), LocalOverviewJson.Default.QuarantinePage,
        cancellationToken: context.RequestAborted);

    private async Task ReleaseAsync(HttpContext context)
    {
        var id = context.Request.RouteValues["id"] as string;
        if (ListImages().Find(each => each.Id == id) is not { } image)
        {
            await ProblemWriter.WriteAsync(
                context, new(ProblemKinds.FromStatus(StatusCodes.Status404NotFound)!, "The image is not quarantined."));
            return;
        }
        await ledger.ReleaseAsync(new(image.Fingerprint), Operator, time.GetUtcNow(), context.RequestAborted);
        LogReleased(image.Fingerprint);
        context.Response.StatusCode = StatusCodes.Status202Accepted;
        await context.Response.WriteAsJsonAsync(
            image, LocalOverviewJson.Default.QuarantinedImage, cancellationToken: context.RequestAborted);
    }

    private List<QuarantinedImage> ListImages() =>
        [.. reports.Create(time.GetUtcNow()).Quarantined.Select(QuarantinedImage.From)];

    [LoggerMessage(3173, LogLevel.Information, "Released the image with fingerprint {Fingerprint} from quarantine.")]
    private partial void LogReleased(string fingerprint);
}

internal sealed record OverviewPage(IReadOnlyList<RegionOverview> Items, string? Next);

internal sealed record QuarantinePage(IReadOnlyList<QuarantinedImage> Items, string? Next);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(OverviewPage))]
[JsonSerializable(typeof(QuarantinePage))]
internal sealed partial class LocalOverviewJson : JsonSerializerContext;
