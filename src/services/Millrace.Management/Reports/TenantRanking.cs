using System.Collections.Concurrent;
using System.Globalization;
using Millrace.Core.Reports;
using Millrace.Management.Tenants;

namespace Millrace.Management.Reports;

/// <summary>Orders tenants by their usage or their cost in the current month, with the highest first.</summary>
internal static class TenantRanking
{
    /// <summary>The maximum number of tenants to order. The usage ledger is queried for each one.</summary>
    public const int TenantsMax = 1_000;

    private const int ConcurrencyMax = 8;

    /// <exception cref="BillingReportException">The usage or the plans cannot be read.</exception>
    public static async Task<List<TenantForm>> RankAsync(
        IReadOnlyList<TenantView> tenants, bool byCost, IBillingReports reports, DateTimeOffset now,
        CancellationToken cancellationToken)
    {
        var month = new DateTimeOffset(now.UtcDateTime.Year, now.UtcDateTime.Month, 1, 0, 0, 0, TimeSpan.Zero);
        var counts = await reports.CountConversionsAsync(
            [.. tenants.Select(tenant => tenant.Id)], month, cancellationToken);
        if (counts.Failures is [var failure, ..]) throw failure;
        ConcurrentBag<TenantForm> forms = [];
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = ConcurrencyMax,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForEachAsync(tenants, options, async (tenant, stopped) =>
        {
            var invoices = (await reports.PreviewAsync(tenant.Id, stopped)).Invoices;
            List<Amount> cost = [.. invoices.Select(invoice => new Amount(invoice.Currency, invoice.Total))];
            forms.Add(TenantForm.From(tenant) with { Month = new(counts.ByTenant.GetValueOrDefault(tenant.Id), cost) });
        });
        var ranked = byCost ? OrderByCost(forms) : forms.OrderByDescending(form => form.Month!.Conversions);
        return
        [
            .. ranked.ThenBy(form => form.Name, StringComparer.OrdinalIgnoreCase)
                .ThenBy(form => form.Id, StringComparer.Ordinal),
        ];
    }

    // No exchange rates are known, so each currency has its own ranking. The tenants that owe nothing come last.
    private static IOrderedEnumerable<TenantForm> OrderByCost(IEnumerable<TenantForm> forms) => forms
        .OrderBy(form => FindCost(form) is null)
        .ThenBy(form => FindCost(form)?.Currency, StringComparer.Ordinal)
        .ThenByDescending(form => FindCost(form) is { } cost ? GetTotal(cost) : 0);

    // After a change of plan, a tenant can have costs in several currencies.
    private static Amount? FindCost(TenantForm form) => form.Month!.Cost.FirstOrDefault(cost => GetTotal(cost) > 0);

    private static decimal GetTotal(Amount cost) => decimal.Parse(cost.Total, CultureInfo.InvariantCulture);
}
