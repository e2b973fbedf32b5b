using System.Collections.Concurrent;
using Millrace.Billing.Regions;
using Millrace.Core.Reports;
using Millrace.Core.Usage;

namespace Millrace.Billing.Reports;

/// <summary>One call of <see cref="IBillingReports.CountConversionsAsync"/>.</summary>
internal sealed class ConversionCounter(SourceReader reader, IReadOnlyCollection<string> tenants, DateTimeOffset month)
{
    private const int QueriesPerRegion = 16;

    private readonly ConcurrentDictionary<string, long> _counts = new(StringComparer.Ordinal);

    public async Task<ConversionCounts> CountAsync(CancellationToken cancellationToken)
    {
        var regions = reader.SelectLedgers(await reader.ListRegionsAsync(cancellationToken), month);
        var failures = await Task.WhenAll(regions.Select(region => AddRegionAsync(region, cancellationToken)));
        return new(_counts, [.. failures.OfType<BillingReportException>()]);
    }

    // The first failure ends a region, so that an unreachable ledger costs one timeout instead of one per tenant.
    private async Task<BillingReportException?> AddRegionAsync(NamedLedger region, CancellationToken cancellationToken)
    {
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = QueriesPerRegion,
            CancellationToken = cancellationToken,
        };
        try
        {
            var ledger = SourceReader.GetLedger(region);
            await Parallel.ForEachAsync(tenants, options, async (tenant, stopped) =>
            {
                var count = await reader.ReadAsync(
                    $"The usage ledger of region {region.Region}", token => SumAsync(ledger, tenant, token), stopped);
                if (count > 0) _counts.AddOrUpdate(tenant, count, (_, known) => known + count);
            });
            return null;
        }
        catch (BillingReportException exception)
        {
            return exception;
        }
    }

    private async Task<long> SumAsync(IUsageLedger ledger, string tenant, CancellationToken cancellationToken) =>
        await ledger.ReadDaysAsync(tenant, month, month.AddMonths(1), cancellationToken)
            .Select(day => day.Billable).SumAsync(cancellationToken);
}
