using Millrace.Core.Usage;

namespace Millrace.Edge.Api.Usage;

/// <summary>One region's part of a tenant's usage.</summary>
/// <param name="Freshness">The freshness of the region's ledger, or null if the region was not read.</param>
/// <param name="Sums">The totals for each period, lane and class.</param>
internal sealed record RegionUsage(
    string Name, RegionUsageStatus Status, UsageFreshness? Freshness, IReadOnlyList<UsageSum> Sums);

/// <summary>Whether a region's usage is included in a response.</summary>
internal enum RegionUsageStatus
{
    Included,

    /// <summary>The region did not respond, or its response was an error or invalid.</summary>
    Unavailable,

    /// <summary>The tenant may not use the region, so the region was not queried.</summary>
    NotAllowed,
}

/// <summary>One page of a tenant's usage over all regions.</summary>
/// <param name="Regions">Each region's part of this page, ordered by name.</param>
/// <param name="Next">The start of the next page, or null if this is the last page.</param>
internal sealed record CombinedUsage(IReadOnlyList<RegionUsage> Regions, DateTimeOffset? Next)
{
    /// <summary>The names of the regions that are missing from the totals because they could not be read.</summary>
    public IReadOnlyList<string> Unavailable =>
        [.. Regions.Where(region => region.Status == RegionUsageStatus.Unavailable).Select(region => region.Name)];

    /// <summary>Combines parts that each have at least <paramref name="limit"/> + 1 periods, or all periods.</summary>
    /// <param name="limit">The maximum number of periods on the page.</param>
    public static CombinedUsage Create(IReadOnlyList<RegionUsage> parts, int limit)
    {
        var next = parts.SelectMany(part => part.Sums).Select(sum => (DateTimeOffset?)sum.Minute).Distinct().Order()
            .ElementAtOrDefault(limit);
        return new(
            [.. parts.OrderBy(part => part.Name, StringComparer.Ordinal).Select(
                part => part with { Sums = [.. part.Sums.Where(sum => next is null || sum.Minute < next)] })],
            next);
    }

    /// <summary>Returns the totals of all included regions, by period.</summary>
    public IAsyncEnumerable<IReadOnlyList<UsageSum>> GetTotals(UsageGranularity granularity) =>
        UsagePeriods.AggregateAsync(
            Regions.SelectMany(region => region.Sums).OrderBy(sum => sum.Minute).ToAsyncEnumerable(), granularity);

    /// <summary>Returns the freshness of the totals, which are never complete if a region is unavailable.</summary>
    public UsageFreshness GetFreshness()
    {
        var all = Regions.Select(region => region.Freshness).OfType<UsageFreshness>().ToList();
        var isKnown = Unavailable.Count == 0 && all.TrueForAll(each => each.CompleteUntil is not null);
        return new(
            isKnown ? all.Min(each => each.CompleteUntil) : null, all.Sum(each => each.Recorders),
            [.. all.SelectMany(each => each.Behind).OrderBy(each => each.CompleteUntil).Take(UsageFreshness.NamedMax)]);
    }
}
