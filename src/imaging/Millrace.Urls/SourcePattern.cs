using System.Text.RegularExpressions;

namespace Millrace.Urls;

/// <summary>The beginning of sources, in which <c>*</c> stands for anything but a slash.</summary>
public sealed class SourcePattern
{
    private readonly Regex _regex;

    /// <summary>Makes it from its text, for example <c>https://*.example.com/</c>.</summary>
    public SourcePattern(string text)
    {
        Text = text;
        // Linear in the source's length, whatever the pattern.
        _regex = new Regex(
            "^" + string.Join("([^/]*)", text.Split('*').Select(Regex.Escape)),
            RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);
    }

    /// <summary>As it was written.</summary>
    public string Text { get; }

    /// <summary>Whether a source begins like this.</summary>
    public bool Covers(string source) => _regex.IsMatch(source);

    public override string ToString() => Text;

    internal string Replace(string source, string replacement) => _regex.Replace(source, replacement, count: 1);
}

/// <summary>What is put in the place of a source's beginning.</summary>
/// <param name="Pattern">The beginning.</param>
/// <param name="Replacement">Its substitute, in which <c>${1}</c> is what the first <c>*</c> stood for.</param>
public sealed record SourceReplacement(SourcePattern Pattern, string Replacement)
{
    // To the regex a dollar sign means more than ${1}.
    private readonly string _substitute = Regex.Replace(Replacement, @"\$(?!\{[0-9]+\})", "$$$$");

    internal string Apply(string source) => Pattern.Replace(source, _substitute);
}
