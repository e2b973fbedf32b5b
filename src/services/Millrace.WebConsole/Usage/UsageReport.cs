namespace Millrace.WebConsole.Usage;

/// <summary>The response of the management API's <c>usage-report</c> route.</summary>
/// <param name="Total">The sum of all rows, or null if a region could not be read.</param>
/// <param name="Storage">The stored originals, or null if the API does not report them.</param>
internal sealed record UsageReport(
    IReadOnlyList<RegionStatus> Regions, IReadOnlyList<UsageRow> Usage, UsageTotal? Total, StorageUsage? Storage)
{
    /// <summary>Converts the edge's daily usage, for a server without a management service.</summary>
    public static UsageReport From(Core.Api.UsagePage page)
    {
        List<UsageRow> rows =
        [
            .. page.Usage.Select(row => new UsageRow(
                DateOnly.FromDateTime(row.At), "local", row.Class, row.Answers, row.Billable,
                row.Class == "hit" ? row.Answers : 0, row.BytesOut)),
        ];
        return new([], rows, UsageTotal.Sum(rows), null);
    }
}

internal sealed record RegionStatus(string Name, string Status, string? Detail);

internal sealed record UsageRow(
    DateOnly Day, string Region, string Class, long Responses, long Results, long CacheHits, long BytesOut);

internal sealed record UsageTotal(long Responses, long Results, long CacheHits, long BytesOut)
{
    /// <summary>The fraction of delivered images that came from the cache, or null if none was delivered.</summary>
    public double? GetHitRate() => CacheHits + Results == 0 ? null : (double)CacheHits / (CacheHits + Results);

    public static UsageTotal Sum(IEnumerable<UsageRow> rows) => rows.Aggregate(
        new UsageTotal(0, 0, 0, 0),
        (sum, row) => new(
            sum.Responses + row.Responses, sum.Results + row.Results, sum.CacheHits + row.CacheHits,
            sum.BytesOut + row.BytesOut));
}

/// <param name="Bytes">The bytes stored now, or null if the store could not be read.</param>
internal sealed record StorageUsage(string? Detail, long? Bytes, long? BytesMax);
