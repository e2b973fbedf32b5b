using System.ComponentModel;

namespace Millrace.Core.Reports;

/// <summary>A tenant's usage in all regions. The management API returns this type as JSON.</summary>
public sealed record UsageReport(
    [property: Description("Tenant ID.")] string Tenant,
    [property: Description("First day, in UTC.")] DateOnly From,
    [property: Description("The day after the last day.")] DateOnly To,
    [property: Description("Whether the usage of a region or the stored bytes are missing from the report.")]
    bool Partial,
    [property: Description("The regions, and whether the report includes their usage.")]
    IReadOnlyList<UsageRegion> Regions,
    [property: Description("One entry for each day, region and class that had responses.")]
    IReadOnlyList<DailyUsage> Usage,
    [property: Description("The sum of all entries. Null unless every region is included.")] UsageTotal? Total,
    [property: Description("The size of the tenant's stored originals.")] StorageUsage Storage);

/// <summary>A region in a usage report.</summary>
public sealed record UsageRegion(
    [property: Description("Region name. The names of regions that share a ledger are joined with '+'.")] string Name,
    [property: Description(SourceStatus.Description)] string Status,
    [property: Description("Why the region is not included.")] string? Detail,
    [property: Description("Time up to which the region's usage is complete. Null if it is unknown.")]
    DateTimeOffset? CompleteUntil);

/// <summary>The usage of one class in one region on one day.</summary>
public sealed record DailyUsage(
    [property: Description("Day, in UTC.")] DateOnly Day,
    [property: Description("Region name.")] string Region,
    [property: Description("Usage class: standard, avif, animation or hit.")] string Class,
    [property: Description("Number of responses and finished jobs, including errors and cache hits.")] long Responses,
    [property: Description("Number of converted images.")] long Results,
    [property: Description("Number of images that were served without a conversion.")] long CacheHits,
    [property: Description("Bytes of source images.")] long BytesIn,
    [property: Description("Bytes of results, including cache hits.")] long BytesOut,
    [property: Description("Pixels of source images.")] long Pixels);

/// <summary>The sum of a report's <see cref="DailyUsage"/> entries.</summary>
public sealed record UsageTotal(
    long Responses, long Results, long CacheHits, long BytesIn, long BytesOut, long Pixels)
{
    public static UsageTotal Sum(IReadOnlyCollection<DailyUsage> usage) => new(
        usage.Sum(each => each.Responses), usage.Sum(each => each.Results), usage.Sum(each => each.CacheHits),
        usage.Sum(each => each.BytesIn), usage.Sum(each => each.BytesOut), usage.Sum(each => each.Pixels));

    /// <summary>The fraction of delivered images that came from the cache, or null if none was delivered.</summary>
    public double? GetHitRate() => CacheHits + Results == 0 ? null : (double)CacheHits / (CacheHits + Results);
}

/// <summary>The size of a tenant's stored originals.</summary>
public sealed record StorageUsage(
    [property: Description(SourceStatus.Description)] string Status,
    [property: Description("Why the stored bytes are not included.")] string? Detail,
    [property: Description("Bytes stored now. Null unless the status is 'included'.")] long? Bytes,
    [property: Description("The tenant's limit. Null if there is no limit.")] long? BytesMax,
    [property: Description("One entry for each day up to today. Empty unless the status is 'included'.")]
    IReadOnlyList<DailyStorage> Days);

/// <summary>The size of a tenant's stored originals on one day.</summary>
public sealed record DailyStorage(
    [property: Description("Day, in UTC.")] DateOnly Day,
    [property: Description("Highest number of bytes stored during the day.")] long PeakBytes);

/// <summary>The values that show whether a report includes the data of a ledger or store.</summary>
public static class SourceStatus
{
    public const string Included = "included";
    public const string Unavailable = "unavailable";
    public const string NotConfigured = "not-configured";

    internal const string Description = $"One of {Included}, {Unavailable} and {NotConfigured}.";

    /// <summary>Returns the status of a source that could not be read.</summary>
    public static string From(BillingReportException failure) => failure.IsNotConfigured ? NotConfigured : Unavailable;
}
