using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;

namespace Millrace.Configuration;

/// <summary>
/// Parses the durations in settings: <c>90m</c>, <c>1h30m</c>, <c>hh:mm:ss</c> or <c>d.hh:mm:ss</c>. A bare number
/// is rejected, because people mean seconds and <see cref="TimeSpan"/> reads days.
/// </summary>
public static partial class Durations
{
    // TimeSpan reads 24:00:00 as 24 days. If that was meant, reading hours would delete data in these settings, so the
    // form is rejected.
    private static readonly HashSet<string> RetentionNames = new(StringComparer.OrdinalIgnoreCase)
    {
        "Keep", "KeepDefault", "KeepMin", "KeepMax", "RecordKeep", "UploadKeep", "ReplacedKeep", "SharedKeep",
        "LogKeep", "RemovalsKept", "DeletionGrace", "RestoredFor", "LateWindow", "OrphanAge", "MessageAgeMax",
        "PoisonAge",
    };

    /// <summary>Returns the value of a setting, or null if the text is not a duration or is ambiguous.</summary>
    public static TimeSpan? Parse(string key, string text) =>
        DescribeAmbiguity(key, text) is null ? ParseParts(text) ?? ParseTimeSpan(text) : null;

    /// <summary>Returns the value of a text with units, such as <c>1h30m</c>, or null for any other text.</summary>
    public static TimeSpan? ParseUnits(string text) => WithUnits().IsMatch(text) ? ParseParts(text) : null;

    /// <summary>Returns an error message if a text has two plausible readings, or null otherwise.</summary>
    public static string? DescribeAmbiguity(string key, string text)
    {
        if (long.TryParse(text, CultureInfo.InvariantCulture, out var number) && number != 0)
            return $"'{text}' has no unit. Write {text.Trim()}s for seconds, or {text.Trim()}d for days";
        if (!IsRetention(key) || !Clock().IsMatch(text.Trim()) || ParseParts(text) is not { Days: > 0 }) return null;
        var first = text.Trim().Split(':')[0];
        return $"'{text}' can mean hours or days. Write {first}h for hours, or {first}d for days";
    }

    private static bool IsRetention(string key) => RetentionNames.Contains(ConfigurationPath.GetSectionKey(key));

    private static TimeSpan? ParseTimeSpan(string text) =>
        TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var value) ? value : null;

    private static TimeSpan? ParseParts(string text)
    {
        var match = WithUnits().Match(Clock().Replace(text.Trim(), "${1}h${2}m${3}s"));
        var ticks = match.Groups["number"].Captures.Zip(
            match.Groups["unit"].Captures,
            (number, unit) => decimal.Parse(number.Value, CultureInfo.InvariantCulture) * GetTicks(unit.Value)).Sum();
        return match.Success && ticks <= long.MaxValue ? TimeSpan.FromTicks((long)ticks) : null;
    }

    private static long GetTicks(string unit) => unit switch
    {
        "ms" => TimeSpan.TicksPerMillisecond,
        "s" => TimeSpan.TicksPerSecond,
        "m" => TimeSpan.TicksPerMinute,
        "h" => TimeSpan.TicksPerHour,
        _ => TimeSpan.TicksPerDay,
    };

    [GeneratedRegex(@"^([0-9]+):([0-5]?[0-9]):([0-5]?[0-9](?:\.[0-9]+)?)$")]
    private static partial Regex Clock();

    [GeneratedRegex(@"^(?:(?<number>[0-9]{1,12}(?:\.[0-9]{1,7})?)(?<unit>ms|[smhd])){1,5}$")]
    private static partial Regex WithUnits();
}
