using System.Globalization;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Usage;

/// <summary>Formats the figures of an invoice.</summary>
internal static class InvoiceText
{
    /// <param name="amount">A total from the API, which has the currency's number of decimal places.</param>
    public static string FormatAmount(string amount, string currency) => FormatAmount(Parse(amount), amount, currency);

    public static string FormatAmounts(IEnumerable<Amount> amounts) =>
        string.Join(" + ", amounts.Select(each => FormatAmount(each.Total, each.Currency)).DefaultIfEmpty("–"));

    public static string FormatTotal(this InvoiceDetails invoice) => FormatAmount(invoice.Total, invoice.Currency);

    /// <summary>Rounds the exact amount of a line like the invoice's total.</summary>
    public static string FormatAmount(this InvoiceDetails invoice, InvoiceItem line) =>
        FormatAmount(Parse(line.Amount), invoice.Total, invoice.Currency);

    /// <summary>Returns whether the rounded lines do not add up to the total.</summary>
    public static bool HasRoundingDifference(this InvoiceDetails invoice) =>
        invoice.Lines.Sum(line => Round(Parse(line.Amount), invoice.Total)) != Parse(invoice.Total);

    public static string FormatQuantity(this InvoiceItem line) =>
        line.Unit is { } unit ? Format.Units(line.Units, unit) : "";

    public static string FormatPrice(this InvoiceItem line, string currency) => line.PriceMicros is not { } micros ? ""
        : Format.Money(micros / 1e6m, currency) + (line.Unit is not { } unit ? " per month"
            : line.PerUnits > 1 ? $" per {Format.ExactUnits(line.PerUnits, unit)}"
            : " each");

    /// <summary>Returns the dates of a line that covers only a part of its month, and otherwise null.</summary>
    public static string? FormatPeriod(this InvoiceItem line)
    {
        var (from, days) = (line.From.UtcDateTime, (line.Until - line.From).TotalDays);
        var whole = DateTime.DaysInMonth(from.Year, from.Month);
        if (days >= whole) return null;
        var dates = string.Create(
            CultureInfo.InvariantCulture, $"{from:MMM d} to {line.Until.UtcDateTime.AddTicks(-1):MMM d}");
        return line.Kind is "monthly" or "included"
            ? string.Create(CultureInfo.InvariantCulture, $"{dates}, prorated for {days:0.##} of {whole} days")
            : dates;
    }

    /// <summary>Formats a period such as <c>2026-11</c> as <c>November 2026</c>.</summary>
    public static string FormatMonth(string period) =>
        DateOnly.ParseExact(period, "yyyy-MM", CultureInfo.InvariantCulture)
            .ToString("MMMM yyyy", CultureInfo.InvariantCulture);

    public static decimal Parse(string amount) => decimal.Parse(amount, CultureInfo.InvariantCulture);

    private static decimal Round(decimal amount, string total) =>
        Math.Round(amount, Parse(total).Scale, MidpointRounding.AwayFromZero);

    private static string FormatAmount(decimal amount, string total, string currency) =>
        Round(amount, total).ToString($"N{Parse(total).Scale}", CultureInfo.InvariantCulture) + " " + currency;
}
