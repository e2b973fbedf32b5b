using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Usage;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;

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

    // An edge that still has the default name predates the region records, so it belongs to the oldest region.
    private string LocalName => regions is { LocalName: RegionNames.Default, Regions: [var oldest, ..] all }
        && all.All(region => region.Name != RegionNames.Default) ? oldest.Name : regions.LocalName;

    /// <summary>Returns the usage of the caller's tenant.</summary>
    public Task GetAsync(HttpContext context) =>
        RespondAsync(context, AuthenticatedCaller.From(context).Caller.Tenant, isOperator: false);

    /// <summary>
    /// Handles <c>GET /internal/v1/usage?tenant=…</c> for operators. Without a tenant, returns the total of all
    /// tenants.
    /// </summary>
    public Task GetForOperatorAsync(HttpContext context)
    {
        var tenant = context.Request.Query["tenant"].ToString();
        return tenant.Length <= TenantLengthMax
            ? RespondAsync(context, tenant.Length == 0 ? null : tenant, isOperator: true)
            : ProblemWriter.WriteAsync(context, Problem.Create(ProblemKinds.BadParameter) with
            {
                Parameter = "tenant",
                Allowed = $"1 to {TenantLengthMax} characters",
            });
    }

    public void Dispose() => _slots.Dispose();

    private async Task RespondAsync(HttpContext context, string? tenant, bool isOperator)
    {
        var (query, problem) = UsageQuery.Read(
            context.Request, time.GetUtcNow(), tenant is null ? UsageTotals.GetMaxRange : UsageQuery.GetMaxRange);
        if (query is null)
        {
            await ProblemWriter.WriteAsync(context, problem!);
            return;
        }
        if (!_slots.Wait(0, CancellationToken.None))
        {
            await ProblemWriter.WriteAsync(
                context, Problem.Create(ProblemKinds.RequestsFull) with { RetryAfter = FaultRetry });
            return;
        }
        try
        {
            await RespondAsync(
                context, tenant, isOperator ? query with { NamesRecorders = true, IsRegional = true } : query);
        }
        finally
        {
            _slots.Release();
        }
    }

    private async Task RespondAsync(HttpContext context, string? tenant, UsageQuery query)
    {
        using var timeout = new CancellationTokenSource(options.Value.ReadTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, context.RequestAborted);
        try
        {
            var others = regions.Regions.Where(region => region.Name != LocalName).ToList();
            await (query.IsRegional || others.Count == 0
                ? WriteAsync(context, tenant, query, linked.Token)
                : WriteCombinedAsync(context, tenant!, query, others, linked.Token));
        }
        catch (Exception e) when (context.RequestAborted.IsCancellationRequested
            && e is OperationCanceledException or IOException)
        {
            // The client has disconnected.
        }
        catch (Exception e) when (e is UsageLedgerException or OperationCanceledException)
        {
            LogAway(context.TraceIdentifier, e);
            if (context.Response.HasStarted)
            {
                // Abort the connection so that the client can tell that the response is incomplete.
                context.Abort();
                return;
            }
            await ProblemWriter.WriteAsync(
                context, Problem.Create(ProblemKinds.LedgerUnavailable) with { RetryAfter = FaultRetry });
        }
    }

    private async Task WriteAsync(
        HttpContext context, string? tenant, UsageQuery query, CancellationToken cancellationToken)
    {
        var freshness = await board.ReadAsync(cancellationToken);
        var periods = tenant is null
            ? totals.ReadAsync(query, cancellationToken)
            : UsagePeriods.AggregateAsync(ReadSumsAsync(tenant, query, cancellationToken), query.Granularity);
        await (query.IsCsv
            ? UsageResponse.WriteCsvAsync(context, freshness, periods, cancellationToken)
            : UsageResponse.WriteJsonAsync(
                context, new(tenant, query, freshness, LocalName, null), periods, cancellationToken));
    }

    private async Task WriteCombinedAsync(
        HttpContext context, string tenant, UsageQuery query, List<RegionInfo> others,
        CancellationToken cancellationToken)
    {
        var limit = query.IsCsv ? int.MaxValue - 1 : query.Limit;
        var allowed = AuthenticatedCaller.From(context).Caller.Extras?.Regions ?? [];
        var authorization = context.Request.Headers.Authorization.ToString();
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
            await ProblemWriter.WriteAsync(
                context, new Problem(ProblemKinds.LedgerUnavailable, detail) { RetryAfter = FaultRetry });
            return;
        }
        var periods = usage.GetTotals(query.Granularity);
        await (query.IsCsv
            ? UsageResponse.WriteCsvAsync(context, usage.GetFreshness(), periods, cancellationToken)
            : UsageResponse.WriteJsonAsync(
                context, new(tenant, query, usage.GetFreshness(), LocalName, usage), periods,
                cancellationToken));
    }

    private async Task<RegionUsage> ReadLocalAsync(
        string tenant, UsageQuery query, int periods, CancellationToken cancellationToken)
    {
        var freshness = await board.ReadAsync(cancellationToken);
        var sums = await UsagePeriods.AggregateAsync(ReadSumsAsync(tenant, query, cancellationToken), query.Granularity)
            .Take(periods).SelectMany(period => period).ToListAsync(cancellationToken);
        return new(LocalName, RegionUsageStatus.Included, freshness, sums);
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
