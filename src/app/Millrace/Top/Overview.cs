using Millrace.Core.Tickets;

namespace Millrace.Top;

/// <summary>A snapshot of the activity of all monitored processes, in total and per process.</summary>
internal sealed record Overview
{
    /// <summary>The time of the snapshot.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>Client requests per second by status code. Null until a process has been scraped twice.</summary>
    public required IReadOnlyDictionary<string, double>? Requests { get; init; }

    /// <summary>The median response time in seconds, or null if there were no requests.</summary>
    public required double? P50 { get; init; }

    /// <summary>The 99th percentile response time in seconds, or null if there were no requests.</summary>
    public required double? P99 { get; init; }

    /// <summary>The backlog of each queue lane. Empty if no process reports queue metrics.</summary>
    public required IReadOnlyList<LaneState> Queue { get; init; }

    /// <summary>Kernel crashes by cause since each process started. Routine kernel replacements are excluded.</summary>
    public required IReadOnlyDictionary<string, double> Crashes { get; init; }

    /// <summary>The state of each process, in the order given on the command line.</summary>
    public required IReadOnlyList<MemberState> Members { get; init; }

    private const string NamePrefix = "millrace-";
    private const string Status = "http_response_status_code";
    private const string Cause = "cause";
    private const string Retired = "retired";

    /// <summary>Computes an overview from two consecutive scrapes.</summary>
    /// <param name="before">
    /// The previous scrapes, in the same order as <paramref name="now"/>. Empty on the first call.
    /// </param>
    /// <param name="now">The current scrape of each process.</param>
    /// <param name="time">The time provider that produced the scrape timestamps.</param>
    public static Overview Create(
        IReadOnlyList<MetricsScrape> before, IReadOnlyList<MetricsScrape> now, TimeProvider time)
    {
        var rises = now.Select((page, member) => CounterDeltas.Between(before.ElementAtOrDefault(member), page, time))
            .ToList();
        var known = rises.OfType<CounterDeltas>().ToList();
        var buckets = SumByLabel(known.SelectMany(rise => GetClientRates(rise, MetricNames.RequestBuckets)), "le");
        return new Overview
        {
            At = time.GetUtcNow(),
            Requests = known.Count == 0
                ? null
                : SumByLabel(known.SelectMany(rise => GetClientRates(rise, MetricNames.Requests)), Status),
            P50 = Quantile.Estimate(0.5, buckets),
            P99 = Quantile.Estimate(0.99, buckets),
            Queue = [.. Lanes.All.Select(lane => GetLaneState(lane.Name(), now)).OfType<LaneState>()],
            Crashes = SumByLabel(now.SelectMany(GetCrashes), Cause),
            Members = [.. now.Zip(rises, GetMemberState)],
        };
    }

    private static MemberState GetMemberState(MetricsScrape page, CounterDeltas? rise) => new()
    {
        Address = page.Address,
        Role = GetRole(page),
        Failure = page.Failure,
        Requests = rise is null ? null : GetClientRates(rise, MetricNames.Requests).Sum(each => each.Amount),
        InFlight = page.Sum(MetricNames.InFlight),
        Kernels = page.Sum(MetricNames.Kernels),
        Crashes = page.Sum(MetricNames.Kernels) is null ? null : GetCrashes(page).Sum(each => each.Amount),
        Processors = rise?.GetRates(MetricNames.Processor).Sum(each => each.PerSecond),
        MemoryBytes = page.Sum(MetricNames.Memory) + (page.Sum(MetricNames.KernelMemory) ?? 0),
    };

    private static string? GetRole(MetricsScrape page)
    {
        var name = page.Samples.FirstOrDefault(sample => sample.Name == MetricNames.Info) is { Labels: not null } info
            ? info["service_name"]
            : "";
        return name.Length == 0 ? null : name.StartsWith(NamePrefix, StringComparison.Ordinal)
            ? name[NamePrefix.Length..]
            : name;
    }

    // Excludes internal traffic between processes and health checks.
    private static IEnumerable<(Sample Series, double Amount)> GetClientRates(CounterDeltas rise, string name) =>
        from each in rise.GetRates(name)
        let route = each.Series["http_route"]
        where !route.StartsWith("/internal", StringComparison.Ordinal)
            && !route.StartsWith("/health", StringComparison.Ordinal)
        select each;

    private static IEnumerable<(Sample Series, double Amount)> GetCrashes(MetricsScrape page) =>
        from sample in page.Samples
        where sample.Name == MetricNames.KernelDeaths && sample[Cause] != Retired && sample.Value > 0
        select (sample, sample.Value);

    // All processes report the same queue at slightly different times, so use the maximum rather than the sum.
    private static LaneState? GetLaneState(string lane, IReadOnlyList<MetricsScrape> pages)
    {
        double? Longest(string name) => pages.SelectMany(page => page.Samples)
            .Where(sample => sample.Name == name && sample["lane"] == lane).Max(sample => (double?)sample.Value);

        return Longest(MetricNames.QueueDepth) is { } depth
            ? new(lane, depth, Longest(MetricNames.QueueAge) ?? 0)
            : null;
    }

    private static SortedDictionary<string, double> SumByLabel(
        IEnumerable<(Sample Series, double Amount)> amounts, string label)
    {
        var sums = new SortedDictionary<string, double>(StringComparer.Ordinal);
        foreach (var (series, amount) in amounts)
            sums[series[label]] = sums.GetValueOrDefault(series[label]) + amount;
        return sums;
    }
}

/// <summary>The backlog of a queue lane.</summary>
/// <param name="Waiting">The number of waiting tickets.</param>
/// <param name="OldestSeconds">The age of the oldest waiting ticket.</param>
internal sealed record LaneState(string Lane, double Waiting, double OldestSeconds);

/// <summary>
/// The state of one process. A value is null if it does not apply to the role or requires a second scrape.
/// </summary>
internal sealed record MemberState
{
    /// <summary>The URL that was scraped.</summary>
    public required Uri Address { get; init; }

    /// <summary>The role name, for example <c>edge</c>.</summary>
    public string? Role { get; init; }

    /// <summary>The error text, which is displayed after the URL, or null if the scrape succeeded.</summary>
    public string? Failure { get; init; }

    /// <summary>Client requests per second.</summary>
    public double? Requests { get; init; }

    /// <summary>The number of admitted requests that are awaiting a response.</summary>
    public double? InFlight { get; init; }

    /// <summary>The number of running kernels.</summary>
    public double? Kernels { get; init; }

    /// <summary>The number of kernel crashes since the process started.</summary>
    public double? Crashes { get; init; }

    /// <summary>CPU usage in cores, excluding kernels.</summary>
    public double? Processors { get; init; }

    /// <summary>Resident memory, including kernels.</summary>
    public double? MemoryBytes { get; init; }
}
