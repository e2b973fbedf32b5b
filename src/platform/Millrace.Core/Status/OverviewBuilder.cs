using Millrace.Core.Availability;

namespace Millrace.Core.Status;

/// <summary>
/// Combines the reports of a region's edges. Past responses include those of edges that have stopped, whereas current
/// values come only from edges that are still reporting.
/// </summary>
public sealed class OverviewBuilder(RegionReports region, DateTimeOffset now)
{
    private const int ShortWindowMinutes = 5;

    private static readonly double Objective = ServiceDefinition.Edge.Measure!.Objective!.Value;
    private static readonly TimeSpan MissingEdgeRetention = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan ErrorRetention = TimeSpan.FromHours(1);

    private readonly List<EdgeReport> _current = region.GetCurrent(now);

    /// <summary>Builds the overview.</summary>
    /// <param name="month">The region's responses in the last 30 days.</param>
    /// <param name="liveEdges">The number of edges that read the feed, whether or not they report.</param>
    public RegionOverview Build(TrafficCounts month, int liveEdges)
    {
        var overview = new RegionOverview
        {
            Region = region.Region.Length == 0 ? null : region.Region,
            State = region.Reports.Count == 0 ? "unknown" : "silent",
            ReportedAt = region.Reports.Count == 0 ? null : region.Reports[0].At,
            Objective = Objective,
            LiveEdges = liveEdges,
            Availability = region.Reports.Count == 0 ? [] : [ToWindow("30d", month)],
            Edges = [.. GetEdges()],
            Errors = [.. GetErrors()],
        };
        return _current.Count == 0 ? overview : AddCurrentValues(overview);
    }

    private RegionOverview AddCurrentValues(RegionOverview overview)
    {
        var minutes = SumMinutes();
        var recent = ToWindow("5m", Sum(minutes.Take(ShortWindowMinutes + 1)));
        var blocked = new BlockedImages(
            _current.Max(report => report.Blocked?.Held ?? 0),
            _current.Max(report => report.Blocked?.Quarantined ?? report.Quarantined.Count));
        List<string> warnings = [.. GetWarnings(recent, overview.Edges)];
        if (blocked.Held > 0)
        {
            warnings.Add("Images are on hold because workers or kernels keep failing. "
                + "Run 'millrace quarantine list --strikes'.");
        }
        return overview with
        {
            State = warnings.Count == 0 ? "healthy" : "degraded",
            Warnings = warnings,
            Availability = [recent, ToWindow("1h", Sum(minutes)), .. overview.Availability],
            Traffic = GetTraffic(minutes),
            Queue = [.. GetLanes()],
            Workers = [.. GetWorkers()],
            BlockedImages = blocked,
        };
    }

    // Minutes are aligned by the time of receipt, so an edge's clock does not matter.
    private TrafficCounts[] SumMinutes()
    {
        var sums = new TrafficCounts[TrafficReport.MinutesMax];
        foreach (var (report, at, _) in region.Reports)
        {
            var age = (int)Math.Clamp(GetMinute(now) - GetMinute(at), 0, sums.Length);
            foreach (var counts in report.Traffic.Minutes.Take(sums.Length - age))
            {
                sums[age] = sums[age].Plus(counts);
                age++;
            }
        }
        return sums;
    }

    private RegionTraffic GetTraffic(TrafficCounts[] minutes)
    {
        long[] latencies = [.. Enumerable.Range(0, LatencyHistogram.Length)
            .Select(bucket => _current.Sum(report => report.Traffic.Latencies[bucket]))];
        var history = minutes.Select((counts, age) => new TrafficMinute(
            new((GetMinute(now) - age) * TimeSpan.TicksPerMinute, TimeSpan.Zero), counts.GetTotal(),
            counts.Bad + counts.Shed));
        return new RegionTraffic(
            _current.Sum(report => report.Traffic.RequestsPerSecond), LatencyHistogram.Estimate(latencies, 0.5),
            LatencyHistogram.Estimate(latencies, 0.99), [.. history.Reverse()]);
    }

    // All edges see the same queue at slightly different times, so use the maximum rather than the sum.
    private IEnumerable<RegionLane> GetLanes() =>
        _current.SelectMany(report => report.Lanes).GroupBy(lane => lane.Lane).Select(same => new RegionLane(
            same.Key, same.Max(lane => lane.Depth), same.Max(lane => lane.OldestSeconds)));

    private IEnumerable<RegionWorker> GetWorkers() =>
        _current.SelectMany(report => report.Workers).GroupBy(worker => worker.Instance)
            .Select(same => new RegionWorker(same.First().Name, same.First().Kernels, same.Any(each => each.IsSlow)))
            .OrderBy(worker => worker.Name, StringComparer.Ordinal);

    private IEnumerable<RegionEdge> GetEdges() => region.Reports
        .Where(each => each.IsCurrent(now) || IsMissing(each))
        .Select(each => new RegionEdge(
            each.Report.Name, each.Report.Version, each.Report.StartedAt, each.At, each.IsCurrent(now),
            each.IsCurrent(now) ? each.Report.Traffic.RequestsPerSecond : null))
        .OrderBy(edge => edge.Name, StringComparer.Ordinal);

    // An edge that did not shut down normally is listed for a limited time, or until it restarts.
    private bool IsMissing(ReceivedReport last) => !last.IsFinal && now - last.At < MissingEdgeRetention
        && !_current.Exists(report => report.Name == last.Report.Name && report.StartedAt > last.Report.StartedAt);

    private IEnumerable<RegionError> GetErrors() => ErrorReport
        .Merge(region.Reports.SelectMany(each => each.Report.Traffic.Errors)
            .Where(error => now - error.LastAt <= ErrorRetention))
        .Select(error => new RegionError(
            error.Code, error.Status, error.Reason, error.Count, error.LastAt, error.Tenant, error.Job));

    private IEnumerable<string> GetWarnings(AvailabilityWindow recent, IReadOnlyList<RegionEdge> edges)
    {
        if (recent.ClientAvailability < Objective)
            yield return "Availability in the last 5 minutes is below the objective.";
        if (recent.Shed > 0) yield return "Requests were rejected in the last 5 minutes because of overload.";
        foreach (var edge in edges.Where(edge => !edge.Reporting))
            yield return $"The edge '{edge.Name}' has stopped reporting.";
        foreach (var warning in _current.SelectMany(report => report.Warnings).Distinct()) yield return warning;
    }

    private static AvailabilityWindow ToWindow(string name, TrafficCounts sum)
    {
        var counts = new ResponseCounts(sum.Good, sum.Bad, sum.Shed, 0);
        return new(name, sum.Good, sum.Bad, sum.Shed, counts.Availability, counts.GetRemainingBudget(Objective))
        {
            ClientAvailability = counts.ForClients().Availability,
            ClientBudgetRemaining = counts.ForClients().GetRemainingBudget(Objective),
        };
    }

    private static TrafficCounts Sum(IEnumerable<TrafficCounts> minutes) =>
        minutes.Aggregate(default(TrafficCounts), (sum, counts) => sum.Plus(counts));

    private static long GetMinute(DateTimeOffset at) => at.UtcTicks / TimeSpan.TicksPerMinute;
}
