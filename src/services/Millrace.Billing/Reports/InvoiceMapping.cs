using System.Text.Json;
using Millrace.Billing.Periods;
using Millrace.Billing.Rating;
using Millrace.Core.Reports;

namespace Millrace.Billing.Reports;

/// <summary>Converts invoices from their stored format to the format of the management API.</summary>
internal static class InvoiceMapping
{
    public static InvoiceDetails ToDetails(this Invoice invoice) => new(
        invoice.Number, invoice.Period, invoice.Date, invoice.Seller, invoice.Tenant, invoice.TenantName,
        invoice.Currency, invoice.Total, (decimal)invoice.TotalMicros, (decimal)invoice.RoundingMicros,
        [.. invoice.Lines.Select(line => ToItem(line, invoice.Currency))]);

    private static InvoiceItem ToItem(InvoiceLine line, string currency) => new(
        GetName(line.Kind), InvoiceLabels.Version2.GetDescription(line), line.Period, line.Plan, line.PlanVersion,
        line.From, line.Until, line.Unit is { } unit ? GetName(unit) : null, line.Units, line.PerUnits,
        line.PriceMicros, (decimal)line.AmountMicros, Currency.FormatExact(line.AmountMicros, currency));

    private static string GetName(Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());
}
