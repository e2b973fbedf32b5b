using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Millrace.Core.Availability;

/// <summary>
/// Serializes a <see cref="ResponseHistory"/> as a text file: a format line, a start time line, one line per hour, and
/// a final line with the SHA-256 hash of the preceding text. The file covers at most 721 hours (about 40 KB). Any
/// corruption invalidates the whole file.
/// </summary>
public static class ResponseHistorySerializer
{
    private const string FormatLine = "millrace answers 1";
    private const string Since = "since ";
    private const string ChecksumPrefix = "sha256 ";
    private const string TimestampFormat = "yyyy-MM-dd'T'HH:mm:ss.fff'Z'";

    public static byte[] Write(ResponseHistory history)
    {
        var text = new StringBuilder();
        text.Append(FormatLine).Append('\n').Append(Since).Append(Write(history.Since)).Append('\n');
        foreach (var (from, c) in history.Hours)
        {
            text.Append(CultureInfo.InvariantCulture, $"{Write(from)} {c.Good} {c.Bad} {c.Shed} {c.Unheard}\n");
        }
        var before = text.ToString();
        return Encoding.ASCII.GetBytes(before + ChecksumPrefix + ComputeChecksum(before) + "\n");
    }

    /// <summary>
    /// Parses a history file. Returns null if the file is truncated, corrupt or in a different format.
    /// </summary>
    public static ResponseHistory? Read(ReadOnlySpan<byte> bytes)
    {
        var text = Encoding.ASCII.GetString(bytes);
        var end = text.LastIndexOf(ChecksumPrefix, StringComparison.Ordinal);
        if (end < 0 || text[end..] != ChecksumPrefix + ComputeChecksum(text[..end]) + "\n") return null;
        var lines = text[..end].Split('\n', StringSplitOptions.RemoveEmptyEntries);
        if (lines.Length < 2 || lines[0] != FormatLine || !lines[1].StartsWith(Since, StringComparison.Ordinal))
            return null;
        var hours = lines.Skip(2).Select(ReadHour).ToList();
        return ParseTimestamp(lines[1][Since.Length..]) is { } since && hours.TrueForAll(hour => hour is not null)
            ? new(since, [.. hours.Select(hour => hour!.Value)])
            : null;
    }

    private static (DateTimeOffset From, ResponseCounts Counts)? ReadHour(string line)
    {
        var parts = line.Split(' ');
        if (parts.Length != 5 || ParseTimestamp(parts[0]) is not { } from) return null;
        var counts = new long[4];
        for (var part = 0; part < counts.Length; part++)
        {
            if (!long.TryParse(parts[part + 1], NumberStyles.None, CultureInfo.InvariantCulture, out counts[part]))
                return null;
        }
        return (from, new(counts[0], counts[1], counts[2], counts[3]));
    }

    private static DateTimeOffset? ParseTimestamp(string text) => DateTimeOffset.TryParseExact(
        text, TimestampFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at) ? at : null;

    private static string Write(DateTimeOffset at) =>
        at.UtcDateTime.ToString(TimestampFormat, CultureInfo.InvariantCulture);

    private static string ComputeChecksum(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(text)));
}
