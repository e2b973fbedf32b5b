using System.ComponentModel;

namespace Millrace.Core.Status;

/// <summary>The status of a region in a response. Unknown values are null.</summary>
public sealed record RegionOverview
{
    [Description("Region name. Null if the installation has no region records.")]
    public required string? Region { get; init; }

    [Description("healthy, degraded (see warnings), silent (all edges have stopped reporting) or unknown (no edge "
        + "has reported).")]
    public required string State { get; init; }

    [Description("The reasons why the region is degraded.")]
    public IReadOnlyList<string> Warnings { get; init; } = [];

    [Description("Time of the latest report from any edge.")]
    public required DateTimeOffset? ReportedAt { get; init; }

    [Description("Target for clientAvailability, as a fraction.")]
    public required double Objective { get; init; }

    [Description("Number of edges that are connected to the management service.")]
    public required int LiveEdges { get; init; }

    [Description("Availability in the last 5 minutes, hour and 30 days. A silent region has only the 30-day window.")]
    public required IReadOnlyList<AvailabilityWindow> Availability { get; init; }

    [Description("Request rate and latency. Null if no edge is reporting.")]
    public RegionTraffic? Traffic { get; init; }

    [Description("Backlog of each lane in the available queue cells. Null if no edge is reporting.")]
    public IReadOnlyList<RegionLane>? Queue { get; init; }

    [Description("Reporting edges, and edges that stopped reporting in the last 10 minutes without shutting down.")]
    public required IReadOnlyList<RegionEdge> Edges { get; init; }

    [Description("Workers that are connected to a reporting edge. A worker connects when it receives its first "
        + "conversion. Null if no edge is reporting.")]
    public IReadOnlyList<RegionWorker>? Workers { get; init; }

    [Description("Images that the region rejects. Null if no edge is reporting.")]
    public BlockedImages? BlockedImages { get; init; }

    [Description("Error responses of about the last hour by error code, newest first.")]
    public required IReadOnlyList<RegionError> Errors { get; init; }
}

public sealed record AvailabilityWindow(
    [property: Description("5m, 1h or 30d.")] string Window,
    [property: Description("Successful responses and client errors.")] long Good,
    [property: Description("Failures of the service.")] long Bad,
    [property: Description("Requests rejected because of overload.")] long Shed,
    [property: Description("good / (good + bad). Null if there were no requests.")] double? Availability,
    [property: Description("Unused fraction of the error budget. Negative if exceeded.")] double? BudgetRemaining)
{
    [Description("good / (good + bad + shed), the availability that clients experience. Null without requests.")]
    public double? ClientAvailability { get; init; }

    [Description("Unused fraction of the error budget if shed requests count as failures.")]
    public double? ClientBudgetRemaining { get; init; }
}

public sealed record BlockedImages(
    [property: Description("Images that get 503 because their conversion was interrupted repeatedly.")] int Held,
    [property: Description("Images that get 422 because they crashed a kernel in isolation.")] int Quarantined);

public sealed record RegionTraffic(
    [property: Description("Request rate in the last one to two minutes.")] double RequestsPerSecond,
    [property: Description("Median response time in the last 5 minutes. Null if idle.")] double? P50Seconds,
    [property: Description("99th percentile of the same response times.")] double? P99Seconds,
    [property: Description("Requests per minute in the last hour, oldest first.")]
    IReadOnlyList<TrafficMinute> History);

public sealed record TrafficMinute(
    [property: Description("Start of the minute.")] DateTimeOffset At,
    [property: Description("Number of responses.")] long Requests,
    [property: Description("Responses that were failures of the service or caused by overload.")] long Failed);

public sealed record RegionLane(
    [property: Description("Lane name.")] string Lane,
    [property: Description("Number of waiting tickets.")] long Depth,
    [property: Description("Age of the oldest waiting ticket.")] double OldestSeconds);

public sealed record RegionEdge(
    [property: Description("Display name.")] string Name,
    [property: Description("Millrace version.")] string Version,
    [property: Description("Start time of the process.")] DateTimeOffset StartedAt,
    [property: Description("Time of the latest report.")] DateTimeOffset ReportedAt,
    [property: Description("False if the edge has missed three reports.")] bool Reporting,
    [property: Description("Request rate. Null if the edge is not reporting.")] double? RequestsPerSecond);

public sealed record RegionWorker(
    [property: Description("Display name.")] string Name,
    [property: Description("Number of concurrent conversions.")] int Kernels,
    [property: Description("Whether an edge skips this worker in favor of faster ones.")] bool Slow);

public sealed record RegionError(
    [property: Description("Error code, or 'interrupted' for an incomplete response.")] string Code,
    [property: Description("HTTP status code.")] int Status,
    [property: Description("Title of the error.")] string Reason,
    [property: Description("Number of responses.")] long Count,
    [property: Description("Time of the latest response.")] DateTimeOffset LastAt,
    [property: Description("Tenant of the latest request, if it had an API key.")] string? Tenant,
    [property: Description("ID of the latest request, as in the edge's log.")] string Job);
