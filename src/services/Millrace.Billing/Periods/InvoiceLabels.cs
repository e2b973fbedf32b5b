using System.Globalization;
using System.Numerics;
using System.Text;
using Millrace.Billing.Rating;
using Millrace.Core.Plans;

namespace Millrace.Billing.Periods;

/// <summary>The labels printed on invoices. The text is part of the invoice format and must not change.</summary>
internal static class InvoiceLabels
{
    public static string GetDescription(InvoiceLine line) => line.Kind switch
    {
        LineKind.Monthly => $"Plan {line.Plan}",
        LineKind.Included => $"{GetUnitLabel(line.Unit)}, included in {line.Plan}",
        LineKind.Use => $"{GetUnitLabel(line.Unit)}, {line.Plan}",
        LineKind.Late => $"{GetUnitLabel(line.Unit)} of {line.Period}, told after that month was billed",
        _ => throw new ArgumentOutOfRangeException(nameof(line), line.Kind, "Unknown invoice line kind."),
    };

    /// <summary>Formats the start and end of a line's plan period, in UTC.</summary>
    public static string FormatDateRange(InvoiceLine line) =>
        FormattableString.Invariant($"{FormatTime(line.From)} to {FormatTime(line.Until)}");

    private static string FormatTime(DateTimeOffset time) => time.UtcDateTime.TimeOfDay == TimeSpan.Zero
        ? FormattableString.Invariant($"{time.UtcDateTime:yyyy-MM-dd}")
        : FormattableString.Invariant($"{time.UtcDateTime:yyyy-MM-dd HH:mm:ss}");

    private static string GetUnitLabel(UsageUnit? unit) => unit switch
    {
        UsageUnit.StandardResults => "Results",
        UsageUnit.AvifResults => "AVIF results",
        UsageUnit.AnimationResults => "Animations",
        UsageUnit.Pixels => "Pixels of sources",
        UsageUnit.BytesIn => "Bytes of sources",
        UsageUnit.BytesOut => "Bytes of results",
        UsageUnit.CacheHits => "Pictures out of the cache",
        _ => "",
    };
}

/// <summary>
/// Renders an invoice as CSV (RFC 4180), with one row per line item followed by the rounding and the total.
/// </summary>
internal static class InvoiceCsv
{
    private const string Header =
        "number,period,tenant,currency,kind,usage_period,plan,plan_version,from,until,unit,units,per_units,price,"
        + "amount";

    public static byte[] Write(Invoice invoice)
    {
        var text = new StringBuilder(Header).Append("\r\n");
        foreach (var line in invoice.Lines) Append(text, GetFields(invoice, line));
        Append(text, GetFields(invoice, "Rounding", invoice.RoundingMicros));
        Append(text, GetFields(invoice, "Total", invoice.TotalMicros));
        return Encoding.UTF8.GetBytes(text.ToString());
    }

    private static string[] GetFields(Invoice invoice, InvoiceLine line) =>
    [
        invoice.Number, invoice.Period, invoice.Tenant, invoice.Currency, line.Kind.ToString(), line.Period, line.Plan,
        FormatNumber(line.PlanVersion), FormatTimestamp(line.From), FormatTimestamp(line.Until),
        line.Unit?.ToString() ?? "", FormatNumber(line.Units),
        FormatNumber(line.PerUnits),
        line.PriceMicros is { } price ? Currency.FormatExact(price, invoice.Currency) : "",
        Currency.FormatExact(line.AmountMicros, invoice.Currency),
    ];

    private static string[] GetFields(Invoice invoice, string kind, BigInteger micros) =>
    [
        invoice.Number, invoice.Period, invoice.Tenant, invoice.Currency, kind, "", "", "", "", "", "", "", "", "",
        Currency.FormatExact(micros, invoice.Currency),
    ];

    private static void Append(StringBuilder text, string[] fields) =>
        text.AppendJoin(',', fields.Select(EscapeField)).Append("\r\n");

    // Prefix an apostrophe to any field that a spreadsheet would interpret as a formula.
    private static string EscapeField(string field)
    {
        if (field.Length > 0 && "=+@\t\r".Contains(field[0])) field = "'" + field;
        return field.AsSpan().IndexOfAny("\",\r\n") < 0
            ? field
            : $"\"{field.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
    }

    private static string FormatNumber(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static string FormatTimestamp(DateTimeOffset time) => FormattableString.Invariant(
        $"{time.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff}Z");
}
