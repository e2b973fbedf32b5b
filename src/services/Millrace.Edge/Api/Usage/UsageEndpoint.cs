using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Usage;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Regions;

namespace Millrace.Edge.Api.Usage;

/// <summary>
/// Handles <c>GET /v1/account/usage</c>, which returns the usage of the caller's tenant in all regions, and the
/// operator endpoint that returns this region's usage of any tenant or of all tenants.
/// </summary>
internal sealed partial class UsageEndpoint(
    IUsageLedger ledger, UsageTotals totals, FreshnessCache board, IRegionDirectory regions, RegionUsageClient remote,
    IOptions<UsageOptions> options, TimeProvider time, ILogger<UsageEndpoint> log) : IDisposable
{
    /// <summary>The path of the tenant endpoint.</summary>
    public const string Path = "/v1/account/usage";

    private const int TenantLengthMax = 64;
    private static readonly TimeSpan FaultRetry = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _slots = new(options.Value.ReadsMax);

    /// <summary>Returns the usage of the caller's tenant.</summary>
    public Task<ApiResponse> GetAsync(ApiRequest call) => RespondAsync(call, call.Tenant, isOperator: false);

    /// <summary>
    /// Handles <c>GET /internal/v1/usage?tenant=…</c> for operators. Without a tenant, returns the total of all
    /// tenants.
    /// </summary>
    public async Task<ApiResponse> GetForOperatorAsync(ApiRequest call)
    {
        var tenant = call.GetNonEmptyQueryValue("tenant");
        return tenant?.Length > TenantLengthMax
            ? UsageQuery.InvalidParameter("tenant", $"1 to {TenantLengthMax} characters")
            : await RespondAsync(call, tenant, isOperator: true);
    }

    public void Dispose() => _slots.Dispose();

    private async Task<ApiResponse> RespondAsync(ApiRequest call, string? tenant, bool isOperator)
    {
        var read = UsageQuery.Read(
            call, time.GetUtcNow(), tenant is null ? UsageTotals.GetMaxRange : UsageQuery.GetMaxRange);
        if (!read.IsSuccess) return read.Error;
        var query = isOperator ? read.Value with { NamesRecorders = true, IsRegional = true } : read.Value;
        if (!_slots.Wait(0, CancellationToken.None))
            return Problem.Create(ProblemKinds.RequestsFull) with { RetryAfter = FaultRetry };
        try
        {
            return await RespondAsync(call, tenant, query);
        }
        finally
        {
            _slots.Release();
        }
    }

    private async Task<ApiResponse> RespondAsync(ApiRequest call, string? tenant, UsageQuery query)
    {
        using var timeout = new CancellationTokenSource(options.Value.ReadTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, call.RequestAborted);
        try
        {
            var others = regions.Others;
            return await (query.IsRegional || others.Count == 0
                ? WriteAsync(call, tenant, query, linked.Token)
                : WriteCombinedAsync(call, tenant!, query, others, linked.Token));
        }
        catch (Exception e) when (call.RequestAborted.IsCancellationRequested
            && e is OperationCanceledException or IOException)
        {
            // The client has disconnected.
            return ApiResponse.Written;
        }
        catch (Exception e) when (e is UsageLedgerException or OperationCanceledException)
        {
            LogAway(call.Context.TraceIdentifier, e);
            if (!call.Context.Response.HasStarted)
                return Problem.Create(ProblemKinds.LedgerUnavailable) with { RetryAfter = FaultRetry };

            // Abort the connection so that the client can tell that the response is incomplete.
            call.Context.Abort();
            return ApiResponse.Written;
        }
    }

    private async Task<ApiResponse> WriteAsync(
        ApiRequest call, string? tenant, UsageQuery query, CancellationToken cancellationToken)
    {
        var freshness = await board.ReadAsync(cancellationToken);
        var periods = tenant is null
            ? totals.ReadAsync(query, cancellationToken)
            : UsagePeriods.AggregateAsync(ReadSumsAsync(tenant, query, cancellationToken), query.Granularity);
        return await (query.IsCsv
            ? UsageResponse.WriteCsvAsync(call.Context, freshness, periods, cancellationToken)
            : UsageResponse.ToJsonAsync(
                call.Context, new(tenant, query, freshness, regions.OwnName, null), periods, cancellationToken));
    }

    private async Task<ApiResponse> WriteCombinedAsync(
        ApiRequest call, string tenant, UsageQuery query, List<RegionInfo> others, CancellationToken cancellationToken)
    {
        var limit = query.IsCsv ? int.MaxValue - 1 : query.Limit;
        var allowed = call.Caller.Extras?.Regions ?? [];
        var authorization = call.Http.Headers.Authorization.ToString();
        var parts = await Task.WhenAll(others
            .Select(region => allowed.Count == 0 || allowed.Contains(region.Name)
                ? remote.ReadAsync(region, query, limit + 1, authorization, cancellationToken)
                : Task.FromResult(new RegionUsage(region.Name, RegionUsageStatus.NotAllowed, null, [])))
            .Append(ReadLocalAsync(tenant, query, limit + 1, cancellationToken)));
        var usage = CombinedUsage.Create(parts, limit);
        if (query.IsCsv && usage.Unavailable is { Count: > 0 } names)
        {
            // CSV has no field in which to report that the totals are incomplete.
            var detail = $"The usage in these regions could not be read: {string.Join(", ", names)}. Retry later, or "
                + "request JSON to get the usage in the other regions.";
            return new Problem(ProblemKinds.LedgerUnavailable, detail) { RetryAfter = FaultRetry };
        }
        var periods = usage.GetTotals(query.Granularity);
        return await (query.IsCsv
            ? UsageResponse.WriteCsvAsync(call.Context, usage.GetFreshness(), periods, cancellationToken)
            : UsageResponse.ToJsonAsync(
                call.Context, new(tenant, query, usage.GetFreshness(), regions.OwnName, usage), periods,
                cancellationToken));
    }

    private async Task<RegionUsage> ReadLocalAsync(
        string tenant, UsageQuery query, int periods, CancellationToken cancellationToken)
    {
        var freshness = await board.ReadAsync(cancellationToken);
        var sums = await UsagePeriods.AggregateAsync(ReadSumsAsync(tenant, query, cancellationToken), query.Granularity)
            .Take(periods).SelectMany(period => period).ToListAsync(cancellationToken);
        return new(regions.OwnName, RegionUsageStatus.Included, freshness, sums);
    }

    private async IAsyncEnumerable<UsageSum> ReadSumsAsync(
        string tenant, UsageQuery query, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var (from, until) in query.GetChunks())
        {
            var sums = query.Granularity == UsageGranularity.Day
                ? ledger.ReadDaysAsync(tenant, from, until, cancellationToken)
                : ledger.ReadAsync(tenant, from, until, cancellationToken);
            await foreach (var sum in sums) yield return sum;
        }
    }

    [LoggerMessage(3080, LogLevel.Warning, "Request {Request} failed because the usage ledger could not be read.")]
    private partial void LogAway(string request, Exception exception);
}
