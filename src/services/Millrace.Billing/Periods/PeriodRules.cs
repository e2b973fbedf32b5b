using Millrace.Billing.Sealing;

namespace Millrace.Billing.Periods;

/// <summary>Determines whether a month can be billed and which seals it includes.</summary>
internal static class PeriodRules
{
    private const int HoursNamedMax = 10;

    /// <summary>Returns the reasons why a month cannot be billed, or an empty list if it can.</summary>
    /// <param name="billed">The months that have already been billed.</param>
    public static IReadOnlyList<string> Validate(
        Period period, DateTimeOffset now, SealLog log, IReadOnlySet<Period> billed)
    {
        if (now < period.Until) return [$"{period} has not ended yet."];
        if (log.First is not { } first)
            return ["No usage has been finalized. Check the object store settings and run 'millrace bill status'."];
        var start = log.Seals.Min(seal => seal.Hour);
        if (period.Until <= start)
            return [FormattableString.Invariant($"No usage was recorded before {start.UtcDateTime:yyyy-MM-dd'T'HH}Z.")];
        if (ValidateOrder(period, start, billed) is { } order) return [order];
        var open = EnumerateHours(period, first).Where(hour => !log.IsSealed(hour)).ToList();
        if (open.Count == 0) return [];
        var named = open.Take(HoursNamedMax).Select(hour => hour.UtcDateTime.ToString(
            "yyyy-MM-dd'T'HH'Z'", System.Globalization.CultureInfo.InvariantCulture));
        return [
            $"{open.Count} hours of {period} are not finalized: {string.Join(", ", named)}"
            + (open.Count > HoursNamedMax ? ", … " : ". ")
            + "Run 'millrace bill seal' to see why they cannot be finalized.",
        ];
    }

    /// <summary>
    /// Selects the seal log entries (finalized hourly usage) to bill: all entries for hours before the end of the month
    /// that have not been billed in an earlier month.
    /// </summary>
    /// <param name="before">The stored billing inputs of all earlier months.</param>
    public static IReadOnlyList<BilledSeal> SelectSeals(Period period, SealLog log, IEnumerable<PeriodFreeze> before)
    {
        var taken = before.SelectMany(freeze => freeze.Seals).Select(seal => seal.Number).ToHashSet();
        return
        [
            .. log.Seals.Where(seal => seal.Hour < period.Until && !taken.Contains(seal.Number))
                .Select(seal => new BilledSeal(seal.Number, seal.Hour, seal.Sums)),
        ];
    }

    private static string? ValidateOrder(Period period, DateTimeOffset first, IReadOnlySet<Period> billed)
    {
        if (billed.Contains(period) || billed.Contains(period.Previous)) return null;
        var begin = billed.Count > 0 ? billed.Min(each => each.From) : first;
        if (period.From < begin && billed.Count > 0) return $"{period} is earlier than the first billed month.";
        var next = billed.Count > 0 ? Period.FromTime(billed.Max(each => each.Until)) : Period.FromTime(first);
        return next == period ? null : $"Months must be billed in order. The next month to bill is {next}.";
    }

    private static IEnumerable<DateTimeOffset> EnumerateHours(Period period, DateTimeOffset first)
    {
        for (var hour = first > period.From ? first : period.From; hour < period.Until; hour = hour.AddHours(1))
            yield return hour;
    }
}
