using System.Globalization;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Usage;

/// <summary>Formats the figures of an invoice.</summary>
internal static class InvoiceText
{
    public static string FormatAmount(string amount, string currency) =>
        Format.Money(decimal.Parse(amount, CultureInfo.InvariantCulture), currency);

    public static string FormatTotal(this InvoiceDetails invoice) => FormatAmount(invoice.Total, invoice.Currency);

    public static string FormatQuantity(this InvoiceItem line) =>
        line.Unit is { } unit ? Format.Units(line.Units, unit) : "";

    public static string FormatPrice(this InvoiceItem line, string currency) =>
        line is { Unit: { } unit, PriceMicros: { } micros }
            ? string.Create(CultureInfo.InvariantCulture, $"{micros / 1e6m:0.00####} {currency}")
                + (line.PerUnits > 1 ? $" per {Format.Units(line.PerUnits, unit)}" : " each")
            : "";
}
