using System.Globalization;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Usage;

/// <summary>The invoices that the current month gets if nothing else happens, one for each currency.</summary>
internal sealed record MonthPreview(
    string Period, DateTimeOffset? CompleteUntil, IReadOnlyList<string> Notes, IReadOnlyList<Invoice> Invoices);

/// <summary>An invoice as the API returns it.</summary>
/// <param name="Number">The invoice number, or null in a preview.</param>
/// <param name="Total">The amount as a decimal number.</param>
/// <param name="Lines">The charges, or null in a list of invoices.</param>
public sealed record Invoice(
    string? Number, string Period, string Currency, string Total, IReadOnlyList<InvoiceLine>? Lines)
{
    public string FormatTotal() => FormatAmount(Total);

    public string FormatAmount(string amount) =>
        Format.Money(decimal.Parse(amount, CultureInfo.InvariantCulture), Currency);
}

/// <param name="PriceMicros">The price of <paramref name="PerUnits"/> units, in millionths of the currency.</param>
public sealed record InvoiceLine(
    string Description, string? Unit, long? Units, long? PerUnits, long? PriceMicros, string Amount)
{
    public string FormatQuantity() => Unit is not null && Units is { } units ? FormatUnits(units) : "";

    public string FormatPrice(string currency) => Unit is not null && PriceMicros is { } micros
        ? string.Create(CultureInfo.InvariantCulture, $"{micros / 1e6m:0.00####} {currency}")
            + (PerUnits is > 1 and { } units ? $" per {FormatUnits(units)}" : " each")
        : "";

    private string FormatUnits(long units) =>
        Unit!.Contains("bytes", StringComparison.Ordinal) ? Format.Bytes(units) : Format.Count(units);
}
