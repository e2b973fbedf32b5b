using Millrace.Billing.Plans;
using Millrace.Billing.Rating;

namespace Millrace.Billing.Periods;

/// <summary>A rated line that has not been assigned to an invoice yet.</summary>
/// <param name="TenantName">The tenant's name in the month of the usage, or null if it had none.</param>
internal sealed record InvoiceRow(string Currency, string? TenantName, RatedLine Rated, InvoiceLine Line)
{
    /// <summary>Rates the fee, the requests and the stored bytes of a plan period.</summary>
    public static IEnumerable<InvoiceRow> Rate(
        Period month, FrozenPlanPeriod planPeriod, PlanPrices prices, UsedUnits used) =>
        Create(month, planPeriod, prices, share => Rater.Rate(
            prices, share, used.WithStoredBytes(planPeriod.StoredBytes ?? 0)));

    /// <summary>Rates usage that arrived after its month was billed.</summary>
    public static IEnumerable<InvoiceRow> RateLate(
        Period month, FrozenPlanPeriod planPeriod, PlanPrices prices, UsedUnits billed, UsedUnits late) =>
        Create(month, planPeriod, prices, share => Rater.RateLate(prices, share, billed, billed.Add(late)));

    /// <summary>Builds a tenant's invoices, one for each currency, in order of currency.</summary>
    /// <param name="rows">The rows of the billed month, followed by those of late usage.</param>
    public static IEnumerable<Invoice> BuildInvoices(
        Period month, string seller, string tenant, IReadOnlyList<InvoiceRow> rows, Func<string> nextNumber)
    {
        var name = rows.Select(row => row.TenantName).FirstOrDefault(each => each is not null);
        return rows.GroupBy(row => row.Currency).OrderBy(currency => currency.Key, StringComparer.Ordinal)
            .Select(currency => InvoiceBuilder.Build(
                nextNumber(), month, seller, tenant, currency.Key, currency.Select(row => (row.Rated, row.Line))))
            .Select(invoice => invoice with { TenantName = name });
    }

    private static IEnumerable<InvoiceRow> Create(
        Period month, FrozenPlanPeriod planPeriod, PlanPrices prices, Func<MonthFraction, IEnumerable<RatedLine>> rate)
    {
        var share = new MonthFraction(
            (long)(planPeriod.Until - planPeriod.From).TotalMilliseconds,
            (long)(month.Until - month.From).TotalMilliseconds);
        return rate(share).Select(rated => new InvoiceRow(prices.Currency, planPeriod.TenantName, rated, new InvoiceLine
        {
            Kind = rated.Kind,
            Period = month.ToString(),
            Plan = planPeriod.Plan,
            PlanVersion = planPeriod.Version,
            From = planPeriod.From,
            Until = planPeriod.Until,
            Unit = rated.Unit,
            Units = rated.Units,
            PerUnits = rated.PerUnits,
            PriceMicros = rated.PriceMicros,
            AmountMicros = 0,
        }));
    }
}
