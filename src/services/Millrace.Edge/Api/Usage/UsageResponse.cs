using System.Globalization;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Api;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;

namespace Millrace.Edge.Api.Usage;

/// <summary>Writes usage as a page of JSON, or as CSV, which has no page limit and is streamed.</summary>
internal static class UsageResponse
{
    /// <summary>The header of a CSV response that gives the time up to which the data is complete.</summary>
    public const string CompleteUntil = "Millrace-Usage-Complete-Until";

    /// <summary>Returns one page of usage as JSON.</summary>
    public static async Task<ApiResponse> ToJsonAsync(
        HttpContext context, UsageHead head, IAsyncEnumerable<IReadOnlyList<UsageSum>> periods,
        CancellationToken cancellationToken)
    {
        var (tenant, query, freshness, region, combined) = head;
        var read = await periods.Take(query.Limit + 1).ToListAsync(cancellationToken);
        var next = read.Count > query.Limit ? read[^1][0].Minute : combined?.Next;
        context.Response.Headers.Vary = "Accept";
        return ApiResponse.Json(new UsagePage(
            tenant, ToUtc(query.From), ToUtc(query.To), query.Granularity.ToString().ToLowerInvariant(),
            ToDto(freshness, query.NamesRecorders), ToDto(read.Take(query.Limit).SelectMany(period => period)),
            next?.UtcDateTime)
        {
            Region = combined is null && query.IsRegional ? region : null,
            Partial = combined is null ? null : combined.Unavailable.Count > 0,
            Regions = combined?.Regions.Select(ToDto).ToList(),
        });
    }

    /// <summary>Writes the entire range as CSV (RFC 4180).</summary>
    public static async Task<ApiResponse> WriteCsvAsync(
        HttpContext context, UsageFreshness freshness, IAsyncEnumerable<IReadOnlyList<UsageSum>> stream,
        CancellationToken cancellationToken)
    {
        // After the response has started, a failure can only abort it.
        await using var periods = await PrefetchedStream<IReadOnlyList<UsageSum>>.CreateAsync(
            stream, cancellationToken);
        if (freshness.CompleteUntil is { } until) context.Response.Headers[CompleteUntil] = Text(until);
        context.Response.ContentType = "text/csv; charset=utf-8; header=present";
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers.Vary = "Accept";
        await context.Response.WriteAsync(
            "at,lane,class,answers,billable,bytes_in,bytes_out,pixels\r\n", cancellationToken);
        var lines = new StringBuilder();
        await foreach (var period in periods.ReadAllAsync())
        {
            foreach (var sum in period)
            {
                lines.Append(CultureInfo.InvariantCulture, $"{Text(sum.Minute)},{Name(sum.Lane)},{Name(sum.Class)},")
                    .Append(CultureInfo.InvariantCulture, $"{sum.Answers},{sum.Billable},{sum.BytesIn},")
                    .Append(CultureInfo.InvariantCulture, $"{sum.BytesOut},{sum.Pixels}\r\n");
            }
            await context.Response.WriteAsync(lines.ToString(), cancellationToken);
            lines.Clear();
        }
        return ApiResponse.Written;
    }

    private static UsageOfRegion ToDto(RegionUsage region) =>
        new(region.Name, JsonNamingPolicy.KebabCaseLower.ConvertName(region.Status.ToString()))
        {
            Freshness = region.Freshness is { } freshness ? ToDto(freshness, namesRecorders: false) : null,
            Usage = region.Freshness is null ? null : ToDto(region.Sums),
        };

    private static UsageFreshnessDto ToDto(UsageFreshness freshness, bool namesRecorders) => new(
        freshness.CompleteUntil is { } until ? ToUtc(until) : null, freshness.Recorders,
        [
            .. freshness.Behind.Select(each =>
                new DelayedRecorderDto(ToUtc(each.CompleteUntil)) { Recorder = namesRecorders ? each.Recorder : null }),
        ]);

    private static List<PeriodUsageDto> ToDto(IEnumerable<UsageSum> sums) =>
    [
        .. sums.Select(sum => new PeriodUsageDto(
            sum.Minute.UtcDateTime, Name(sum.Lane), Name(sum.Class), sum.Answers, sum.Billable, sum.BytesIn,
            sum.BytesOut, sum.Pixels)),
    ];

    private static DateTime ToUtc(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds()).UtcDateTime;

    private static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.FFF'Z'", CultureInfo.InvariantCulture);

    // A newer build may have written values that this build does not define.
    private static string Name(Lane lane) => Enum.IsDefined(lane) ? lane.Name() : $"{lane:D}";

    private static string Name(UsageClass kind) =>
        Enum.IsDefined(kind) ? kind.ToString().ToLowerInvariant() : $"{kind:D}";
}

/// <summary>The parts of a JSON usage response other than its totals.</summary>
/// <param name="Tenant">The tenant, or null for the total of all tenants.</param>
/// <param name="Region">The name of the region that responds.</param>
/// <param name="Combined">Each region's part, or null if the response covers only one region.</param>
internal sealed record UsageHead(
    string? Tenant, UsageQuery Query, UsageFreshness Freshness, string Region, CombinedUsage? Combined);
