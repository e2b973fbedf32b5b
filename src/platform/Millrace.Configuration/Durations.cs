using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;

namespace Millrace.Configuration;

/// <summary>
/// Parses the durations in settings: <c>90m</c>, <c>1h30m</c>, <c>hh:mm:ss</c> or <c>d.hh:mm:ss</c>. Up to release 0.4,
/// they were read as a <see cref="TimeSpan"/>, for which both <c>24</c> and <c>24:00:00</c> are 24 days.
/// </summary>
public static partial class Durations
{
    // The retention periods of release 0.4 keep their reading, because a shorter one would delete data. New settings
    // do not belong here.
    private static readonly HashSet<string> RetentionNames = new(StringComparer.OrdinalIgnoreCase)
    {
        "Keep", "KeepDefault", "KeepMin", "KeepMax", "RecordKeep", "UploadKeep", "ReplacedKeep", "SharedKeep",
        "LogKeep", "RemovalsKept", "DeletionGrace", "RestoredFor", "LateWindow", "OrphanAge", "MessageAgeMax",
        "PoisonAge",
    };

    /// <summary>Returns the value of a setting, or null if the text is not a duration.</summary>
    public static TimeSpan? Parse(string key, string text) => IsRetention(key)
        ? ParseTimeSpan(text) ?? ParseParts(text)
        : ParseParts(text) ?? ParseTimeSpan(text);

    /// <summary>Returns the value of a text with units, such as <c>1h30m</c>, or null for any other text.</summary>
    public static TimeSpan? ParseUnits(string text) => WithUnits().IsMatch(text) ? ParseParts(text) : null;

    /// <summary>Explains how a value is read if its author may have meant something else, or returns null.</summary>
    public static string? DescribeAmbiguity(string key, string text)
    {
        if (ParseTimeSpan(text) is not { Days: > 0 and var number } days) return null;
        if (!text.Contains(':', StringComparison.Ordinal))
            return $"'{text}' has no unit, so it means {number} days. Write a unit, such as {number}s or {number}d.";
        if (ParseParts(text) is not { } hours) return null;
        var (asDays, asHours) = ($"{days.TotalDays:0.##} days", $"{hours.TotalHours:0.##} hours");
        var reading = IsRetention(key)
            ? $"{asDays} in a retention period, not {asHours}"
            : $"{asHours}, but up to release 0.4 it meant {asDays}";
        return $"'{text}' means {reading}. Write a unit, such as {number}h or {number}d.";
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
