using Millrace.Billing.Rating;
using Millrace.Core.Plans;

namespace Millrace.Billing.Periods;

/// <summary>The labels printed on invoices. The text of a format version must not change.</summary>
/// <param name="Usage">The words before the month in the heading.</param>
/// <param name="Tenant">The label of the tenant.</param>
/// <param name="Item">The heading of the description column.</param>
/// <param name="Total">The label of the total.</param>
/// <param name="PerMonth">The words after a monthly price.</param>
/// <param name="Per">The word between a price and its number of units.</param>
/// <param name="Late">The end of the description of late usage.</param>
/// <param name="Units">The names of the units, in the order of <see cref="UsageUnit"/>.</param>
internal sealed record InvoiceLabels(
    string Usage, string Tenant, string Item, string Total, string PerMonth, string Per, string Late,
    IReadOnlyList<string> Units)
{
    public static InvoiceLabels Version1 { get; } = new(
        "Usage of", "For", "For", "To pay", "a month", "for", "told after that month was billed",
        [
            "Results", "AVIF results", "Animations", "Pixels of sources", "Bytes of sources", "Bytes of results",
            "Pictures out of the cache",
        ]);

    public static InvoiceLabels Version2 { get; } = new(
        "Usage in", "Billed to", "Description", "Amount due", "per month", "per",
        "reported after that month was billed",
        [
            "Converted images", "AVIF images", "Animations", "Source pixels", "Source bytes", "Result bytes",
            "Cache hits", "Stored bytes (monthly average)",
        ]);

    public string GetDescription(InvoiceLine line) => (line.Kind, line.Unit) switch
    {
        (LineKind.Monthly, _) => $"Plan {line.Plan}",
        (LineKind.Included, { } unit) => $"{Units[(int)unit]}, included in {line.Plan}",
        (LineKind.Use, { } unit) => $"{Units[(int)unit]}, {line.Plan}",
        (LineKind.Late, { } unit) => $"{Units[(int)unit]} of {line.Period}, {Late}",
        _ => throw new ArgumentOutOfRangeException(nameof(line), line.Kind, "Unknown invoice line kind."),
    };

    /// <summary>Formats the start and end of a line's plan period, in UTC.</summary>
    public static string FormatDateRange(InvoiceLine line) =>
        FormattableString.Invariant($"{FormatTime(line.From)} to {FormatTime(line.Until)}");

    private static string FormatTime(DateTimeOffset time) => time.UtcDateTime.TimeOfDay == TimeSpan.Zero
        ? FormattableString.Invariant($"{time.UtcDateTime:yyyy-MM-dd}")
        : FormattableString.Invariant($"{time.UtcDateTime:yyyy-MM-dd HH:mm:ss}");
}
