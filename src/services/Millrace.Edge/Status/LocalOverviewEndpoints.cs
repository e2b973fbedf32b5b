using System.Text.Json.Serialization;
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
        routes.Map("GET", "/admin/v1/overview", GetOverviewAsync);
        routes.Map("GET", "/admin/v1/quarantine", ListAsync);
        routes.Map("POST", "/admin/v1/quarantine/{id}:release", ReleaseAsync);
    }

    private Task<ApiResponse> GetOverviewAsync(ApiRequest call)
    {
        var now = time.GetUtcNow();
        var month = counters.GetCounter(ServiceDefinition.Edge).Read()[^1].Counts;
        var overview = new OverviewBuilder(new("", [new(reports.Create(now), now, IsFinal: false)]), now)
            .Build(new(month.Good, month.Bad, month.Shed), liveEdges: 1);
        return Task.FromResult(ApiResponse.Json(new([overview], null), LocalOverviewJson.Default.OverviewPage));
    }

    private Task<ApiResponse> ListAsync(ApiRequest call) =>
        Task.FromResult(ApiResponse.Json(new(ListImages(), null), LocalOverviewJson.Default.QuarantinePage));

    private async Task<ApiResponse> ReleaseAsync(ApiRequest call)
    {
        if (ListImages().Find(each => each.Id == call.GetRouteValue("id")) is not { } image)
            return new Problem(ProblemKinds.NotFound, "The image is not quarantined.");
        await ledger.ReleaseAsync(new(image.Fingerprint), Operator, time.GetUtcNow(), call.RequestAborted);
        LogReleased(image.Fingerprint);
        return ApiResponse.Json(
            image, LocalOverviewJson.Default.QuarantinedImage, status: StatusCodes.Status202Accepted);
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
