using System.CommandLine.Parsing;
using System.Globalization;
using Millrace.Configuration;

namespace Millrace.StoredOriginals;

/// <summary>Parses and formats the times and periods of the trash commands.</summary>
internal static class TimeText
{
    private static readonly (char Suffix, int Seconds)[] Units = [('d', 86_400), ('h', 3_600), ('m', 60), ('s', 1)];
    private static readonly TimeSpan PeriodMax = TimeSpan.FromDays(36_500);

    private static readonly string[] Formats =
        ["yyyy-MM-ddK", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK"];

    /// <summary>Parses an ISO 8601 time, which is local unless it has an offset, or an age such as <c>2h</c>.</summary>
    public static DateTimeOffset? ParseTime(ArgumentResult result)
    {
        var text = result.Tokens.Single().Value;
        if (ToPeriod(text) is { } age) return TimeProvider.System.GetUtcNow() - age;
        if (DateTimeOffset.TryParseExact(
            text.Replace(' ', 'T'), Formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeLocal, out var time))
        {
            return time;
        }
        result.AddError($"'{text}' is neither a time such as 2026-03-01T14:00:00Z nor an age such as 30m, 2h or 7d.");
        return null;
    }

    public static TimeSpan? ParsePeriod(ArgumentResult result)
    {
        var text = result.Tokens.Single().Value;
        if (ToPeriod(text == "0" ? "0s" : text) is { } period) return period;
        result.AddError($"'{text}' is not a period such as 30m, 24h or 7d.");
        return null;
    }

    public static string Format(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", CultureInfo.InvariantCulture);

    public static string Format(TimeSpan period)
    {
        var seconds = (long)period.TotalSeconds;
        var unit = seconds == 0 ? Units[^1] : Units.First(unit => seconds % unit.Seconds == 0);
        return $"{seconds / unit.Seconds}{unit.Suffix}";
    }

    private static TimeSpan? ToPeriod(string text) =>
        Durations.ParseUnits(text) is { Milliseconds: 0 } period && period <= PeriodMax ? period : null;
}
