using System.Text.RegularExpressions;

namespace Millrace.Urls;

/// <summary>
/// A prefix pattern for source URLs, in which <c>*</c> matches any sequence of characters except a slash.
/// </summary>
/// <param name="text">A pattern such as <c>https://*.example.com/</c>.</param>
public sealed class SourcePattern(string text)
{
    // The literal parts of each segment. Every tenant can have patterns, so a Regex for each would cost too much.
    private readonly string[][] _segments = [.. (text + "*").Split('/').Select(segment => segment.Split('*'))];

    /// <summary>The original pattern text.</summary>
    public string Text { get; } = text;

    /// <summary>Returns whether a source URL starts with this pattern.</summary>
    public bool Matches(string source)
    {
        var ranges = source.AsSpan().Split('/');
        foreach (var parts in _segments)
        {
            if (!ranges.MoveNext() || !MatchesSegment(source.AsSpan(ranges.Current), parts)) return false;
        }
        return true;
    }

    public override string ToString() => Text;

    private static bool MatchesSegment(ReadOnlySpan<char> segment, string[] parts)
    {
        if (!segment.StartsWith(parts[0], StringComparison.Ordinal)) return false;
        segment = segment[parts[0].Length..];
        if (parts.Length == 1) return segment.IsEmpty;
        foreach (var part in parts.AsSpan(1..^1))
        {
            var start = segment.IndexOf(part, StringComparison.Ordinal);
            if (start < 0) return false;
            segment = segment[(start + part.Length)..];
        }
        return segment.EndsWith(parts[^1], StringComparison.Ordinal);
    }
}

/// <summary>A rule that replaces the prefix of a source URL.</summary>
/// <param name="Pattern">The prefix to replace.</param>
/// <param name="Replacement">The new prefix, in which <c>${1}</c> is the text matched by the first <c>*</c>.</param>
public sealed record SourceReplacement(SourcePattern Pattern, string Replacement)
{
    // Escape every dollar sign except in ${N}, because Regex.Replace supports other substitutions too.
    private readonly string _substitute = Regex.Replace(Replacement, @"\$(?!\{[0-9]+\})", "$$$$");

    // NonBacktracking keeps the matching time linear in the URL length for any pattern.
    private readonly Regex _regex = new(
        "^" + string.Join("([^/]*)", Pattern.Text.Split('*').Select(Regex.Escape)),
        RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);

    internal string Apply(string source) => _regex.Replace(source, _substitute, count: 1);
}
