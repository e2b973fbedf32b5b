using Millrace.Billing.Periods;
using Millrace.Billing.Plans;
using Millrace.Billing.Regions;
using Millrace.Core.Reports;

namespace Millrace.Billing.Reports;

/// <summary>Prices a tenant's current month from the usage ledgers, with the code that generates invoices.</summary>
internal sealed class InvoicePreviewer(
    SourceReader reader, Func<IPlanHistory> openPlans, BillingOptions options, TimeProvider time)
{
    /// <inheritdoc cref="IBillingReports.PreviewAsync"/>
    public async Task<InvoicePreview> PreviewAsync(string tenant, CancellationToken cancellationToken)
    {
        var month = Period.FromTime(time.GetUtcNow());
        var all = await reader.ListRegionsAsync(cancellationToken);
        var lost = await reader.SelectLostAsync(all, cancellationToken);
        List<BillingRegion> regions = [.. all.Except(lost)];
        var ledgers = lost.Count == 0
            ? reader.SelectLedgers(all, month.From)
            : NamedLedger.FromRegions(regions, month.From);
        var usage = new PreviewUsage(await ReadPlansAsync(tenant, month, regions, cancellationToken));
        var freshness = await Task.WhenAll(ledgers.Select(ledger => reader.ReadLedgerAsync(
            ledger, month.From, (source, token) => usage.ReadAsync(source, tenant, token), usage.Add,
            cancellationToken)));
        var rows = usage.Rate();
        List<string> notes = [.. usage.GetNotes(rows)];
        notes.AddRange(lost.Where(region => !(region.RemovedAt <= month.From)).Select(
            region => $"Region {region.Name} is lost, so the preview can omit usage that the invoice will include."));
        if (Array.Exists(freshness, each => each.Behind.Count > 0))
            notes.Add("Some servers are late in reporting usage, so recent requests are missing from the preview.");
        var invoices = InvoiceRow.BuildInvoices(month, options.Seller, tenant, rows, () => "")
            .Select(invoice => invoice.ToDetails() with { Number = null });
        return new InvoicePreview(month.ToString(), freshness.Min(each => each.CompleteUntil), notes, [.. invoices]);
    }

    private async Task<MonthPlans> ReadPlansAsync(
        string tenant, Period month, IReadOnlyList<BillingRegion> regions, CancellationToken cancellationToken)
    {
        var plans = await reader.ReadAsync(
            "The tenant's plans",
            token => MonthPlans.ReadAsync(month, openPlans().ReadTenantAsync(tenant, month.From, month.Until, token)),
            cancellationToken);
        return !plans.PricesStorage ? plans : await reader.ReadOriginalsAsync(
            regions, month.From, (stores, token) => plans.WithStoredBytesAsync(stores, parallelism: 1, token),
            cancellationToken);
    }
}
