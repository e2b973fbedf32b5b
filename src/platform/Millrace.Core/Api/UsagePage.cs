using System.ComponentModel;
using System.ComponentModel.DataAnnotations;

namespace Millrace.Core.Api;

/// <summary>One page of a tenant's usage, as the edge reports it. All times are in UTC.</summary>
public sealed record UsagePage(
    [property: Description("The tenant.")] string? Tenant,
    [property: Description("The start of the first period.")] DateTime From,
    [property: Description("The end of the last period.")] DateTime To,
    [property: Description("Period length: minute, hour or day.")] string Granularity,
    UsageFreshnessDto Freshness,
    [property: Description("The totals for each period, request type (lane) and class.")]
    IReadOnlyList<PeriodUsageDto> Usage,
    [property: Description("The cursor for the next page, or null on the last page.")] DateTime? Next)
{
    [Description("The region that responded. Present if scope is region.")]
    public string? Region { get; init; }

    [Description("Whether the totals omit a region that could not be read. Present with 'regions'.")]
    public bool? Partial { get; init; }

    [Description("Each region's part. Present if the usage covers several regions.")]
    public IReadOnlyList<UsageOfRegion>? Regions { get; init; }
}

public sealed record UsageFreshnessDto(
    [property: Description("The time up to which the data is complete.")] DateTime? CompleteUntil,
    int Recorders,
    [property: Description("The server processes whose usage records are delayed.")]
    IReadOnlyList<DelayedRecorderDto> Behind);

public sealed record DelayedRecorderDto(DateTime CompleteUntil)
{
    [Description("The name of the process. Present only for operators.")]
    public string? Recorder { get; init; }
}

public sealed record PeriodUsageDto(
    [property: Description("The start of the period.")] DateTime At,
    string Lane, string Class, long Answers, long Billable, long BytesIn, long BytesOut, long Pixels);

public sealed record UsageOfRegion(
    string Name,
    [property: Description("Only an included region has 'freshness' and 'usage'.")]
    [property: AllowedValues("included", "unavailable", "not-allowed")]
    string Status)
{
    public UsageFreshnessDto? Freshness { get; init; }

    public IReadOnlyList<PeriodUsageDto>? Usage { get; init; }
}
