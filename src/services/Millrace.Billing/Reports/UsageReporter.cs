using System.Text.Json;
using Millrace.Billing.Regions;
using Millrace.Core.Reports;
using Millrace.Core.Usage;

namespace Millrace.Billing.Reports;

/// <summary>Builds a tenant's usage report from the ledgers and the stores of all regions.</summary>
internal sealed class UsageReporter(SourceReader reader, TimeProvider time)
{
    /// <inheritdoc cref="IBillingReports.GetUsageAsync"/>
    public async Task<UsageReport> ReadAsync(
        string tenant, DateOnly from, DateOnly until, CancellationToken cancellationToken)
    {
        var records = await reader.ListRegionsAsync(cancellationToken);
        var pendingStorage = ReadStorageAsync(records, tenant, from, until, cancellationToken);
        var parts = await Task.WhenAll(reader.SelectLedgers(records, GetStart(from)).Select(
            ledger => ReadRegionAsync(ledger, tenant, from, until, cancellationToken)));
        var storage = await pendingStorage;
        List<DailyUsage> usage = [.. parts.SelectMany(part => part.Usage).OrderBy(each => each.Day)];
        var isComplete = Array.TrueForAll(parts, part => part.Region.Status == SourceStatus.Included);
        return new UsageReport(
            tenant, from, until, !isComplete || storage.Status != SourceStatus.Included,
            [.. parts.Select(part => part.Region)], usage, isComplete ? UsageTotal.Sum(usage) : null, storage);
    }

    private async Task<(UsageRegion Region, List<DailyUsage> Usage)> ReadRegionAsync(
        NamedLedger ledger, string tenant, DateOnly from, DateOnly until, CancellationToken cancellationToken)
    {
        var days = new SortedDictionary<(DateOnly Day, UsageClass Class), UsageSum>();
        try
        {
            var freshness = await reader.ReadLedgerAsync(
                ledger, GetStart(from),
                (source, token) => source.ReadDaysAsync(tenant, GetStart(from), GetStart(until), token), Add,
                cancellationToken);
            return (
                new(ledger.Region, SourceStatus.Included, null, freshness.CompleteUntil),
                [.. days.Values.Select(sum => ToDailyUsage(ledger.Region, sum))]);
        }
        catch (BillingReportException exception)
        {
            return (new(ledger.Region, SourceStatus.From(exception), exception.Message, null), []);
        }

        void Add(UsageSum sum)
        {
            var key = (GetDay(sum.Minute), sum.Class);
            days[key] = days.TryGetValue(key, out var known) ? UsagePeriods.Add(known, sum) : sum;
        }
    }

    private async Task<StorageUsage> ReadStorageAsync(
        IReadOnlyList<BillingRegion> regions, string tenant, DateOnly from, DateOnly until,
        CancellationToken cancellationToken)
    {
        try
        {
            var history = await reader.ReadOriginalsAsync(
                regions, GetStart(from), (stores, token) => stores.ReadAsync(tenant, token), cancellationToken);
            var today = GetDay(time.GetUtcNow());
            var days = Enumerable.Range(0, until.DayNumber - from.DayNumber).Select(from.AddDays)
                .TakeWhile(day => day <= today).Select(day => new DailyStorage(day, history.GetPeak(day)));
            return new(SourceStatus.Included, null, history.Bytes, null, [.. days]);
        }
        catch (BillingReportException exception)
        {
            return new(SourceStatus.From(exception), exception.Message, null, null, []);
        }
    }

    private static DailyUsage ToDailyUsage(string region, UsageSum sum) => new(
        GetDay(sum.Minute), region, JsonNamingPolicy.KebabCaseLower.ConvertName(sum.Class.ToString()), sum.Answers,
        sum.Billable, sum.Class == UsageClass.Hit ? sum.Answers : 0, sum.BytesIn, sum.BytesOut, sum.Pixels);

    private static DateOnly GetDay(DateTimeOffset at) => DateOnly.FromDateTime(at.UtcDateTime);

    private static DateTimeOffset GetStart(DateOnly day) => new(day, TimeOnly.MinValue, TimeSpan.Zero);
}
