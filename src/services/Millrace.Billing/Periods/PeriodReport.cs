using System.Globalization;

namespace Millrace.Billing.Periods;

/// <summary>A summary of one month's billing, for operators. The text must be reproducible byte for byte.</summary>
/// <param name="Lines">The summary lines.</param>
/// <param name="Failures">Problems that need the operator's attention.</param>
internal sealed record PeriodReport(IReadOnlyList<string> Lines, IReadOnlyList<string> Failures)
{
    public static PeriodReport Create(PeriodFreeze freeze, PeriodClose close)
    {
        var late = freeze.Seals.Count(seal => seal.Hour < freeze.ToPeriod().From);
        var lines = new List<string>
        {
            $"{close.Period}: {Format(close.Invoices.Count)} invoices, numbers {Format(freeze.FirstNumber)} to "
            + $"{Format(close.NextNumber - 1)}",
        };
        lines.AddRange(close.Invoices.GroupBy(invoice => invoice.Currency)
            .OrderBy(each => each.Key, StringComparer.Ordinal)
            .Select(currency => $"total {currency.Key}: {FormatTotal(currency)}"));
        lines.Add($"from {Format(freeze.Seals.Count)} seals, {Format(late)} of them late of months before");
        lines.Add($"inputs {close.Inputs}");
        lines.AddRange(freeze.Lost.Select(lost =>
            $"declared lost: {lost.Recorder}, epoch {Format(lost.Epoch)}, sequences "
            + $"{(lost.Ranges.Count > 0 ? string.Join(", ", lost.Ranges) : "none")}; {lost.Reason} ({lost.Operator})"));
        lines.AddRange((freeze.LostRegions ?? []).Select(loss => string.Create(
            CultureInfo.InvariantCulture,
            $"declared lost: region {loss.Region}, from {loss.From:yyyy-MM-dd'T'HH}Z; ")
            + $"{loss.Reason} ({loss.Operator})"));
        return new(lines, [.. close.Unrated.Select(Describe)]);
    }

    /// <summary>Formats the complete report as the contents of a text file.</summary>
    public string Format() => string.Concat(Lines.Concat(Failures).Select(line => line + "\n"));

    private static string Describe(UnratedUsage use) => use.IsBeforeFirstMonth is true
        ? $"{use.Tenant} has {Format(use.Answers)} responses in {use.Period}, before the first billed month. They are "
            + "not invoiced."
        : $"{use.Tenant} had no plan for {Format(use.Answers)} answers of {use.Period}: nobody is billed for them.";

    private static string FormatTotal(IEnumerable<ClosedInvoice> invoices) => invoices
        .Sum(invoice => decimal.Parse(invoice.Total, CultureInfo.InvariantCulture))
        .ToString(CultureInfo.InvariantCulture);

    private static string Format(long number) => number.ToString(CultureInfo.InvariantCulture);
}
