using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Api;
using Millrace.Core.Http;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;

using RegionInfo = Millrace.Core.Identity.RegionInfo;

namespace Millrace.Edge.Api.Usage;

/// <summary>
/// Reads a tenant's usage from another region's public API with the tenant's own key, so that an edge needs no
/// credentials for other regions. Thread-safe.
/// </summary>
internal sealed partial class RegionUsageClient(
    IOptions<UsageOptions> options, TimeProvider time, ILogger<RegionUsageClient> log) : IDisposable
{
    private const int ResponseBytesMax = 16 << 20;

    // The longest range has one period more than the largest page.
    private const int PagesMax = 2;

    // The regions whose last read timed out. The value is true while a read tests whether the region has recovered.
    private readonly ConcurrentDictionary<string, bool> _unresponsive = new(StringComparer.Ordinal);

    private readonly HttpClient _http = new(
        HttpHandlers.CreateExternal(handler => handler.ConnectTimeout = TimeSpan.FromSeconds(5)))
    {
        MaxResponseContentBufferSize = ResponseBytesMax,
        Timeout = Timeout.InfiniteTimeSpan,
    };

    /// <summary>Reads the first periods of a query. A failure is logged and returned as an unavailable part.</summary>
    /// <param name="periods">The number of non-empty periods to read, if there are that many.</param>
    /// <param name="authorization">The Authorization header of the tenant's request.</param>
    public async Task<RegionUsage> ReadAsync(
        RegionInfo region, UsageQuery query, int periods, string authorization, CancellationToken cancellationToken)
    {
        // Only one query at a time waits for an unresponsive region, so that the region cannot occupy all query slots.
        var isProbe = _unresponsive.TryUpdate(region.Name, newValue: true, comparisonValue: false);
        if (!isProbe && _unresponsive.ContainsKey(region.Name)) return CreateUnavailable(region);
        using var timeout = new CancellationTokenSource(options.Value.RegionTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var page = query with { Limit = Math.Min(periods, UsageQuery.LimitMax) };
            var usage = await ReadPagesAsync(region, page, periods, authorization, linked.Token);
            _unresponsive.TryRemove(region.Name, out _);
            return usage;
        }
        catch (Exception e) when (e is HttpRequestException or JsonException or InvalidDataException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            LogUnavailable(region.Name, e is OperationCanceledException ? "The request timed out." : e.Message);
            // An error response may concern only this tenant, such as its rate limit, and occupies no slot for long.
            if (e is OperationCanceledException) _unresponsive.TryAdd(region.Name, false);
            else _unresponsive.TryRemove(region.Name, out _);
            return CreateUnavailable(region);
        }
        finally
        {
            if (isProbe) _unresponsive.TryUpdate(region.Name, newValue: false, comparisonValue: true);
        }
    }

    public void Dispose() => _http.Dispose();

    private static RegionUsage CreateUnavailable(RegionInfo region) =>
        new(region.Name, RegionUsageStatus.Unavailable, null, []);

    // Rounding can make a range longer than the maximum. The other region therefore receives the shortest range that
    // it rounds to the same periods.
    private static Uri CreateUrl(RegionInfo region, UsageQuery query)
    {
        var inset = query.To - query.Begin > UsageQuery.GetMaxRange(query.Granularity)
            ? query.Granularity.Length() - TimeSpan.FromTicks(1)
            : TimeSpan.Zero;
        return new(string.Create(
            CultureInfo.InvariantCulture,
            $"{region.PublicUrl.AbsoluteUri.TrimEnd('/')}{UsageEndpoint.Path}?scope=region&limit={query.Limit}"
            + $"&granularity={query.Granularity.ToString().ToLowerInvariant()}"
            + $"&from={(query.Begin + inset).UtcDateTime:O}&to={(query.To - inset).UtcDateTime:O}"));
    }

    private static T ParseName<T>(string name) where T : struct, Enum => Enum.TryParse<T>(name, true, out var value)
        ? value
        : throw new InvalidDataException($"The response contains the unknown {typeof(T).Name} '{name}'.");

    private static UsageSum ToSum(PeriodUsageDto row) => new()
    {
        Tenant = "",
        Minute = row.At,
        Lane = ParseName<Lane>(row.Lane),
        Class = ParseName<UsageClass>(row.Class),
        Answers = row.Answers,
        Billable = row.Billable,
        BytesIn = row.BytesIn,
        BytesOut = row.BytesOut,
        Pixels = row.Pixels,
    };

    private async Task<RegionUsage> ReadPagesAsync(
        RegionInfo region, UsageQuery query, int periods, string authorization, CancellationToken cancellationToken)
    {
        var (sums, freshness) = (new List<UsageSum>(), (UsageFreshness?)null);
        for (var count = 1; count <= PagesMax; count++)
        {
            var page = await GetAsync(region, query, authorization, cancellationToken);
            freshness ??= new(
                page.Freshness.CompleteUntil, page.Freshness.Recorders,
                [.. page.Freshness.Behind.Select(each => new RecorderBehind("", each.CompleteUntil))]);
            sums.AddRange(page.Usage.Select(ToSum));
            if (page.Next is not { } next || count * query.Limit >= periods)
                return new(region.Name, RegionUsageStatus.Included, freshness, sums);
            query = query with { Begin = next };
        }
        throw new InvalidDataException($"The response has more than {PagesMax} pages.");
    }

    private async Task<UsagePage> GetAsync(
        RegionInfo region, UsageQuery query, string authorization, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, CreateUrl(region, query));
        request.Headers.TryAddWithoutValidation("Authorization", authorization);
        using var response = await _http.SendAsync(request, cancellationToken);
        var body = await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(cancellationToken);
        var page = JsonSerializer.Deserialize<UsagePage>(body, ApiJson.Options);

        // If the URL leads to a different region, that region's usage would be counted twice.
        return page?.Region == region.Name ? page : throw new InvalidDataException(
            $"{region.PublicUrl} responded as region '{page?.Region}'. Check the region's URL and Metering:Region.");
    }

    [LoggerMessage(3081, LogLevel.Warning, "A usage response omits region {Region}, which could not be read: {Reason}")]
    private partial void LogUnavailable(string region, string reason);
}
