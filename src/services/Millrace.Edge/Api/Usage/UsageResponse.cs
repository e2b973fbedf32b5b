using System.Globalization;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;

namespace Millrace.Edge.Api.Usage;

/// <summary>Streams usage to the response as it is read, without buffering the whole response.</summary>
internal static class UsageResponse
{
    /// <summary>The header of a CSV response that gives the time up to which the data is complete.</summary>
    public const string CompleteUntil = "Millrace-Usage-Complete-Until";

    // The number of periods between flushes.
    private const int FlushEvery = 50;

    /// <summary>Writes one page of usage as JSON.</summary>
    public static async Task WriteJsonAsync(
        HttpContext context, UsagePage page, PrefetchedStream<IReadOnlyList<UsageSum>> periods,
        CancellationToken cancellationToken)
    {
        var (tenant, query, freshness, region, combined) = page;
        await BeginAsync(context, "application/json", cancellationToken);
        await using var json = new Utf8JsonWriter(context.Response.BodyWriter);
        json.WriteStartObject();
        json.WriteString("tenant", tenant);
        WriteTime(json, "from", query.From);
        WriteTime(json, "to", query.To);
        json.WriteString("granularity", query.Granularity.ToString().ToLowerInvariant());
        WriteFreshness(json, freshness, query.NamesRecorders);
        json.WriteStartArray("usage");
        var next = combined?.Next;
        var written = 0;
        await foreach (var period in periods.ReadAllAsync())
        {
            if (written == query.Limit)
            {
                next = period[0].Minute;
                break;
            }
            foreach (var sum in period) Write(json, sum);
            if (++written % FlushEvery != 0) continue;
            await json.FlushAsync(cancellationToken);
            await context.Response.BodyWriter.FlushAsync(cancellationToken);
        }
        json.WriteEndArray();
        WriteTime(json, "next", next);
        if (combined is not null) WriteRegions(json, combined);
        else if (query.IsRegional) json.WriteString("region", region);
        json.WriteEndObject();
        await json.FlushAsync(cancellationToken);
    }

    /// <summary>Writes the entire range as CSV (RFC 4180).</summary>
    public static async Task WriteCsvAsync(
        HttpContext context, UsageFreshness freshness, PrefetchedStream<IReadOnlyList<UsageSum>> periods,
        CancellationToken cancellationToken)
    {
        if (freshness.CompleteUntil is { } until) context.Response.Headers[CompleteUntil] = Text(until);
        await BeginAsync(context, "text/csv; charset=utf-8; header=present", cancellationToken);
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
    }

    // After the response has started, a failure can only abort it.
    private static Task BeginAsync(HttpContext context, string type, CancellationToken cancellationToken)
    {
        context.Response.ContentType = type;
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers.Vary = "Accept";
        return context.Response.StartAsync(cancellationToken);
    }

    private static void WriteRegions(Utf8JsonWriter json, CombinedUsage usage)
    {
        json.WriteBoolean("partial", usage.Unavailable.Count > 0);
        json.WriteStartArray("regions");
        foreach (var region in usage.Regions)
        {
            json.WriteStartObject();
            json.WriteString("name", region.Name);
            json.WriteString("status", JsonNamingPolicy.KebabCaseLower.ConvertName(region.Status.ToString()));
            if (region.Freshness is { } freshness)
            {
                WriteFreshness(json, freshness, namesRecorders: false);
                json.WriteStartArray("usage");
                foreach (var sum in region.Sums) Write(json, sum);
                json.WriteEndArray();
            }
            json.WriteEndObject();
        }
        json.WriteEndArray();
    }

    private static void WriteFreshness(Utf8JsonWriter json, UsageFreshness freshness, bool namesRecorders)
    {
        json.WriteStartObject("freshness");
        WriteTime(json, "completeUntil", freshness.CompleteUntil);
        json.WriteNumber("recorders", freshness.Recorders);
        json.WriteStartArray("behind");
        foreach (var behind in freshness.Behind)
        {
            json.WriteStartObject();
            if (namesRecorders) json.WriteString("recorder", behind.Recorder);
            WriteTime(json, "completeUntil", behind.CompleteUntil);
            json.WriteEndObject();
        }
        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, UsageSum sum)
    {
        json.WriteStartObject();
        WriteTime(json, "at", sum.Minute);
        json.WriteString("lane", Name(sum.Lane));
        json.WriteString("class", Name(sum.Class));
        json.WriteNumber("answers", sum.Answers);
        json.WriteNumber("billable", sum.Billable);
        json.WriteNumber("bytesIn", sum.BytesIn);
        json.WriteNumber("bytesOut", sum.BytesOut);
        json.WriteNumber("pixels", sum.Pixels);
        json.WriteEndObject();
    }

    private static void WriteTime(Utf8JsonWriter json, string name, DateTimeOffset? time) =>
        json.WriteString(name, time is { } at ? Text(at) : null);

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
internal sealed record UsagePage(
    string? Tenant, UsageQuery Query, UsageFreshness Freshness, string Region, CombinedUsage? Combined);
