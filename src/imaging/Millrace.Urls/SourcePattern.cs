using System.Text.RegularExpressions;

namespace Millrace.Urls;

/// <summary>
/// A prefix pattern for source URLs, in which <c>*</c> matches any sequence of characters except a slash.
/// </summary>
public sealed class SourcePattern
{
    private readonly Regex _regex;

    /// <summary>Creates a pattern from text such as <c>https://*.example.com/</c>.</summary>
    public SourcePattern(string text)
    {
        Text = text;
        // NonBacktracking keeps the matching time linear in the URL length for any pattern.
        _regex = new Regex(
            "^" + string.Join("([^/]*)", text.Split('*').Select(Regex.Escape)),
            RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);
    }

    /// <summary>The original pattern text.</summary>
    public string Text { get; }

    /// <summary>Returns whether a source URL starts with this pattern.</summary>
    public bool Matches(string source) => _regex.IsMatch(source);

    public override string ToString() => Text;

    internal string Replace(string source, string replacement) => _regex.Replace(source, replacement, count: 1);
}

/// <summary>A rule that replaces the prefix of a source URL.</summary>
/// <param name="Pattern">The prefix to replace.</param>
/// <param name="Replacement">The new prefix, in which <c>${1}</c> is the text matched by the first <c>*</c>.</param>
public sealed record SourceReplacement(SourcePattern Pattern, string Replacement)
{
    // Escape every dollar sign except in ${N}, because Regex.Replace supports other substitutions too.
    private readonly string _substitute = Regex.Replace(Replacement, @"\$(?!\{[0-9]+\})", "$$$$");

    internal string Apply(string source) => Pattern.Replace(source, _substitute);
}
