using Millrace.Core.Tickets;

namespace Millrace.Top;

/// <summary>What all members do at one time, and each of them. Pure.</summary>
internal sealed record Overview
{
    /// <summary>When it was.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>Requests a second by status, of clients alone; null until two pages of a member are there.</summary>
    public required IReadOnlyDictionary<string, double>? Requests { get; init; }

    /// <summary>Half of the requests were answered within so many seconds; null when there were none.</summary>
    public required double? P50 { get; init; }

    /// <summary>As the other, 99 of 100.</summary>
    public required double? P99 { get; init; }

    /// <summary>What waits in the queue; empty when no member tells of one.</summary>
    public required IReadOnlyList<LaneState> Queue { get; init; }

    /// <summary>Deaths of kernels by cause, since their processes began; without those replaced as usual.</summary>
    public required IReadOnlyDictionary<string, double> Deaths { get; init; }

    /// <summary>Each of them, in the order in which they were named.</summary>
    public required IReadOnlyList<MemberState> Members { get; init; }

    private const string NamePrefix = "millrace-";
    private const string Status = "http_response_status_code";
    private const string Cause = "cause";
    private const string Retired = "retired";

    /// <summary>Made of what members answered now, and of what they had answered before.</summary>
    /// <param name="before">Empty at the first time; otherwise of the same members, in the same order.</param>
    /// <param name="now">A page of each member.</param>
    /// <param name="time">By which both were read.</param>
    public static Overview Of(IReadOnlyList<MemberPage> before, IReadOnlyList<MemberPage> now, TimeProvider time)
    {
        var rises = now.Select((page, member) => CounterDeltas.Between(before.ElementAtOrDefault(member), page, time))
            .ToList();
        var known = rises.OfType<CounterDeltas>().ToList();
        var buckets = Sums(known.SelectMany(rise => ForClients(rise, MetricNames.RequestBuckets)), "le");
        return new Overview
        {
            At = time.GetUtcNow(),
            Requests = known.Count == 0
                ? null
                : Sums(known.SelectMany(rise => ForClients(rise, MetricNames.Requests)), Status),
            P50 = Quantile.Of(0.5, buckets),
            P99 = Quantile.Of(0.99, buckets),
            Queue = [.. Lanes.All.Select(lane => LaneOf(lane.Name(), now)).OfType<LaneState>()],
            Deaths = Sums(now.SelectMany(DeathsOf), Cause),
            Members = [.. now.Zip(rises, StateOf)],
        };
    }

    private static MemberState StateOf(MemberPage page, CounterDeltas? rise) => new()
    {
        Address = page.Address,
        Role = RoleOf(page),
        Failure = page.Failure,
        Requests = rise is null ? null : ForClients(rise, MetricNames.Requests).Sum(each => each.Amount),
        InFlight = page.Sum(MetricNames.InFlight),
        Kernels = page.Sum(MetricNames.Kernels),
        Deaths = page.Sum(MetricNames.Kernels) is null ? null : DeathsOf(page).Sum(each => each.Amount),
        Processors = rise?.Of(MetricNames.Processor).Sum(each => each.PerSecond),
        MemoryBytes = page.Sum(MetricNames.Memory) + (page.Sum(MetricNames.KernelMemory) ?? 0),
    };

    private static string? RoleOf(MemberPage page)
    {
        var name = page.Samples.FirstOrDefault(sample => sample.Name == MetricNames.Info) is { Labels: not null } info
            ? info["service_name"]
            : "";
        return name.Length == 0 ? null : name.StartsWith(NamePrefix, StringComparison.Ordinal)
            ? name[NamePrefix.Length..]
            : name;
    }

    // Members ask one another too, and supervisors ask them all.
    private static IEnumerable<(Sample Series, double Amount)> ForClients(CounterDeltas rise, string name) =>
        from each in rise.Of(name)
        let route = each.Series["http_route"]
        where !route.StartsWith("/internal", StringComparison.Ordinal)
            && !route.StartsWith("/health", StringComparison.Ordinal)
        select each;

    private static IEnumerable<(Sample Series, double Amount)> DeathsOf(MemberPage page) =>
        from sample in page.Samples
        where sample.Name == MetricNames.KernelDeaths && sample[Cause] != Retired && sample.Value > 0
        select (sample, sample.Value);

    // All members look at one queue, each at another moment.
    private static LaneState? LaneOf(string lane, IReadOnlyList<MemberPage> pages)
    {
        double? Longest(string name) => pages.SelectMany(page => page.Samples)
            .Where(sample => sample.Name == name && sample["lane"] == lane).Max(sample => (double?)sample.Value);

        return Longest(MetricNames.QueueDepth) is { } depth
            ? new(lane, depth, Longest(MetricNames.QueueAge) ?? 0)
            : null;
    }

    private static SortedDictionary<string, double> Sums(
        IEnumerable<(Sample Series, double Amount)> amounts, string label)
    {
        var sums = new SortedDictionary<string, double>(StringComparer.Ordinal);
        foreach (var (series, amount) in amounts)
            sums[series[label]] = sums.GetValueOrDefault(series[label]) + amount;
        return sums;
    }
}

/// <summary>What waits in a lane of the queue.</summary>
/// <param name="Lane">Its name.</param>
/// <param name="Waiting">Tickets.</param>
/// <param name="OldestSeconds">How long the oldest of them has waited.</param>
internal sealed record LaneState(string Lane, double Waiting, double OldestSeconds);

/// <summary>What one member does; null where it does nothing of the kind, or has been asked only once.</summary>
internal sealed record MemberState
{
    /// <summary>Where it was asked.</summary>
    public required Uri Address { get; init; }

    /// <summary>As <c>edge</c>.</summary>
    public string? Role { get; init; }

    /// <summary>Why it told nothing, after its address; null when it did.</summary>
    public string? Failure { get; init; }

    /// <summary>Of clients, a second.</summary>
    public double? Requests { get; init; }

    /// <summary>Images that were let in and are not answered.</summary>
    public double? InFlight { get; init; }

    /// <summary>Alive.</summary>
    public double? Kernels { get; init; }

    /// <summary>Kernels that died since it began.</summary>
    public double? Deaths { get; init; }

    /// <summary>Processors that it keeps busy, without its kernels.</summary>
    public double? Processors { get; init; }

    /// <summary>Resident, with its kernels.</summary>
    public double? MemoryBytes { get; init; }
}
