using System.Globalization;

namespace Millrace.Billing;

/// <summary>A billing period: one calendar month in UTC.</summary>
/// <param name="Year">The year, from 1 to 9998.</param>
/// <param name="Month">The month, from 1 to 12.</param>
public readonly record struct Period(int Year, int Month)
{
    /// <summary>Start of the month (inclusive).</summary>
    public DateTimeOffset From => new(Year, Month, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>End of the month (exclusive).</summary>
    public DateTimeOffset Until => From.AddMonths(1);

    public Period Previous => FromTime(From.AddMonths(-1));

    public static Period FromTime(DateTimeOffset time) => new(time.UtcDateTime.Year, time.UtcDateTime.Month);

    /// <summary>Parses a month such as <c>2026-11</c>. Returns false if the text is not a valid month.</summary>
    public static bool TryParse(string text, out Period period)
    {
        var isMonth = DateTimeOffset.TryParseExact(
            text, "yyyy-MM", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            && time.UtcDateTime.Year < 9999;
        period = isMonth ? FromTime(time) : default;
        return isMonth;
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Year:D4}-{Month:D2}");
}
