using System.Globalization;

namespace Millrace.WebConsole.Widgets;

/// <summary>Formats values for display. Times are in UTC, like usage and invoices.</summary>
public static class Format
{
    private const string Missing = "–";
    private static readonly string[] ByteUnits = ["B", "kB", "MB", "GB", "TB", "PB", "EB"];
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    /// <summary>Formats a size in decimal units, for example <c>1.2 MB</c>.</summary>
    public static string Bytes(long bytes)
    {
        var (value, unit) = ((double)bytes, 0);
        for (; Math.Abs(value) >= 999.5; unit++) value /= 1_000;
        return value.ToString(unit > 0 && Math.Abs(value) < 99.95 ? "0.0" : "0", Invariant) + " " + ByteUnits[unit];
    }

    /// <summary>Formats a size of a plan, which is never rounded.</summary>
    public static string ExactBytes(long bytes)
    {
        var (value, unit) = ((decimal)bytes, 0);
        for (; value >= 1_000; unit++) value /= 1_000;
        return $"{Exact(value)} {ByteUnits[unit]}";
    }

    public static string Exact(decimal number) => number.ToString("#,0.############################", Invariant);

    /// <summary>Formats a period in the largest unit that needs no rounding.</summary>
    public static string ExactPeriod(long seconds) => seconds switch
    {
        _ when seconds % TimeSpan.SecondsPerDay == 0 => Count(seconds / TimeSpan.SecondsPerDay, "day"),
        _ when seconds % TimeSpan.SecondsPerHour == 0 => Count(seconds / TimeSpan.SecondsPerHour, "hour"),
        _ when seconds % TimeSpan.SecondsPerMinute == 0 => Count(seconds / TimeSpan.SecondsPerMinute, "minute"),
        _ => Count(seconds, "second"),
    };

    public static string Count(long count) => count.ToString("N0", Invariant);

    /// <summary>Formats a number with a noun whose plural ends in s.</summary>
    public static string Count(long count, string noun) => $"{Count(count)} {noun}{(count == 1 ? "" : "s")}";

    /// <summary>Returns the name of a format, such as <c>WebP</c> or <c>SVG</c>, from its name or media type.</summary>
    public static string ImageFormat(string type) =>
        type.Split('/')[^1].Split('+')[0] is var name && name == "webp" ? "WebP" : name.ToUpperInvariant();

    public static string Percent(double fraction, int decimals = 1) =>
        (fraction * 100).ToString("F" + decimals.ToString(Invariant), Invariant) + "%";

    public static string Duration(TimeSpan duration) => duration.TotalSeconds switch
    {
        < 0.01 => string.Create(Invariant, $"{duration.TotalMilliseconds:0.#} ms"),
        < 1 => string.Create(Invariant, $"{duration.TotalMilliseconds:0} ms"),
        < 120 => string.Create(Invariant, $"{duration.TotalSeconds:0.#} s"),
        < 2 * 3_600 => string.Create(Invariant, $"{duration.TotalMinutes:0} min"),
        < 48 * 3_600 => string.Create(Invariant, $"{duration.TotalHours:0} h"),
        _ => string.Create(Invariant, $"{duration.TotalDays:0} days"),
    };

    public static string Time(DateTimeOffset? time) =>
        time?.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", Invariant) ?? Missing;

    public static string Date(DateTimeOffset? time) => time?.UtcDateTime.ToString("yyyy-MM-dd", Invariant) ?? Missing;

    /// <summary>Formats an amount with at least two decimals. A small unit price keeps its other digits.</summary>
    public static string Money(decimal amount, string currency) =>
        amount.ToString("#,0.00######", Invariant) + " " + currency;

    /// <summary>Formats a quantity of a billing unit, such as <c>bytes-out</c>.</summary>
    public static string Units(long count, string unit) =>
        unit.Contains("bytes", StringComparison.Ordinal) ? Bytes(count) : Count(count);

    /// <summary>Like <see cref="Units"/>, for a quantity in a price.</summary>
    public static string ExactUnits(long count, string unit) =>
        unit.Contains("bytes", StringComparison.Ordinal) ? ExactBytes(count) : Count(count);

    /// <summary>Lists the first names, and counts the others.</summary>
    public static string Abbreviate(IReadOnlyList<string> names, int shown = 3) => string.Join(", ", names.Take(shown))
        + (names.Count > shown ? $" and {Count(names.Count - shown)} more" : "");
}
