using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.RegularExpressions;
using Millrace.Billing.Rating;

namespace Millrace.Billing.Periods;

/// <summary>
/// Renders an invoice as CSV (RFC 4180), with one row per line item followed by the rounding and the total.
/// </summary>
internal static partial class InvoiceCsv
{
    private const string Header =
        "number,period,tenant,currency,kind,usage_period,plan,plan_version,from,until,unit,units,per_units,price,"
        + "amount";

    /// <summary>Renders format version 1.</summary>
    public static byte[] Write(Invoice invoice) => Write(invoice, Header, []);

    /// <summary>Renders format version 2, which adds the tenant's name and the issuer as the last columns.</summary>
    public static byte[] WriteWithNames(Invoice invoice) => Write(
        invoice with
        {
            Number = ToText(invoice.Number),
            Tenant = ToText(invoice.Tenant),
            Lines = [.. invoice.Lines.Select(line => line with { Plan = ToText(line.Plan) })],
        },
        Header + ",tenant_name,issuer", [ToText(invoice.TenantName ?? ""), ToText(invoice.Seller)]);

    private static byte[] Write(Invoice invoice, string header, string[] names)
    {
        var text = new StringBuilder(header).Append("\r\n");
        foreach (var line in invoice.Lines) Append(text, [.. GetFields(invoice, line), .. names]);
        Append(text, [.. GetFields(invoice, "Rounding", invoice.RoundingMicros), .. names]);
        Append(text, [.. GetFields(invoice, "Total", invoice.TotalMicros), .. names]);
        return Encoding.UTF8.GetBytes(text.ToString());
    }

    // Unlike an amount, text must not start with a minus sign either. Spreadsheets also ignore leading spaces, accept
    // full-width signs and, in some locales, start a new cell at a semicolon.
    private static string ToText(string field) => FormulaStart().Replace(field, "'");

    [GeneratedRegex("""(?<=^|;)(?=[\s"]*[-=+@\uFF0D\uFF1D\uFF0B\uFF20])""")]
    private static partial Regex FormulaStart();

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
