using System.Globalization;
using System.Text;

namespace Millrace.Top;

/// <summary>Formats an overview as text. Control characters in server-provided text are replaced.</summary>
internal static class OverviewText
{
    private const int LabelWidth = 16;
    private const int NumberWidth = 11;
    private const int RoleWidth = 9;
    private const int MemberWidthMin = 32;
    private const int AddressMax = 60;
    private const int TextLengthMax = 200;
    private const double Megabyte = 1e6;

    /// <summary>Returns the lines of the overview, without line terminators.</summary>
    public static IReadOnlyList<string> FormatLines(Overview overview)
    {
        var away = overview.Members.Count(member => member.Failure is not null);
        var lines = new List<string>
        {
            Invariant($"millrace top, {overview.At.UtcDateTime:HH:mm:ss} UTC: {overview.Members.Count} members, ")
                + (away == 0 ? "all responding" : Invariant($"{away} not responding")),
            "",
            Row("requests/s", overview.Requests is { } requests ? PerStatus(requests) : "- (after the next refresh)"),
            Row("latency", Invariant($"p50 {FormatDuration(overview.P50)}, p99 {FormatDuration(overview.P99)}")),
            Row("kernel crashes", overview.Crashes.Count == 0 ? "0" : Counts(overview.Crashes, "0")),
        };
        if (overview.Queue.Count > 0)
        {
            lines.AddRange(["", Columns("lane", LabelWidth, "waiting", "oldest")]);
            lines.AddRange(overview.Queue.Select(lane => Columns(
                lane.Lane, LabelWidth, FormatInteger(lane.Waiting), FormatDuration(lane.OldestSeconds))));
        }
        return [.. lines, "", .. MemberTable(overview.Members)];
    }

    /// <summary>Makes untrusted text safe for a terminal by truncating it and replacing control characters.</summary>
    public static string Sanitize(string text, int lengthMax = TextLengthMax)
    {
        var plain = new StringBuilder();
        foreach (var rune in text.EnumerateRunes())
        {
            if (plain.Length >= lengthMax) return plain.Append('…').ToString();
            var isShown = Rune.GetUnicodeCategory(rune) is not (UnicodeCategory.Control or UnicodeCategory.Format
                or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator or UnicodeCategory.Surrogate
                or UnicodeCategory.PrivateUse or UnicodeCategory.OtherNotAssigned);
            plain.Append(isShown ? rune.ToString() : "?");
        }
        return plain.ToString();
    }

    private static IEnumerable<string> MemberTable(IReadOnlyList<MemberState> members)
    {
        var names = members.Select(member => Sanitize(member.Role ?? "-", AddressMax).PadRight(RoleWidth)
            + Sanitize(member.Address.GetLeftPart(UriPartial.Authority), AddressMax)).ToList();
        var width = Math.Max(MemberWidthMin, names.Max(name => name.Length) + 1);
        yield return Columns(
            "member", width, "requests/s", "in flight", "kernels", "crashes", "processors", "memory");
        foreach (var (name, member) in names.Zip(members))
        {
            yield return member.Failure is { } failure
                ? name.PadRight(width) + Sanitize(failure)
                : Columns(
                    name, width, FormatDecimal(member.Requests), FormatInteger(member.InFlight),
                    FormatInteger(member.Kernels),
                    FormatInteger(member.Crashes), FormatDecimal(member.Processors),
                    member.MemoryBytes is { } bytes ? Invariant($"{bytes / Megabyte:N0} MB") : "-");
        }
    }

    private static string PerStatus(IReadOnlyDictionary<string, double> requests) => Invariant(
        $"{requests.Values.Sum():N1}") + (requests.Values.Any(rate => rate > 0) ? $" ({Counts(requests, "N1")})" : "");

    private static string Counts(IReadOnlyDictionary<string, double> counts, string format) => string.Join(", ", counts
        .Where(count => count.Value > 0)
        .Select(count =>
            $"{Sanitize(count.Key, AddressMax)}: {count.Value.ToString(format, CultureInfo.InvariantCulture)}"));

    private static string Row(string label, string text) => label.PadRight(LabelWidth) + text;

    private static string Columns(string first, int width, params IEnumerable<string> others) =>
        first.PadRight(width) + string.Concat(others.Select(other => other.PadLeft(NumberWidth)));

    private static string FormatInteger(double? number) => number is { } known ? Invariant($"{known:N0}") : "-";

    private static string FormatDecimal(double? number) => number is { } known ? Invariant($"{known:N1}") : "-";

    private static string FormatDuration(double? seconds) => seconds switch
    {
        null => "-",
        0 => "0 s",
        < 1 => Invariant($"{seconds * 1000:0.#} ms"),
        < 120 => Invariant($"{seconds:0.#} s"),
        < 7200 => Invariant($"{seconds / 60:0} min"),
        _ => Invariant($"{seconds / 3600:0} h"),
    };

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
