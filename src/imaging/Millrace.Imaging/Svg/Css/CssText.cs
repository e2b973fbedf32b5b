namespace Millrace.Imaging.Svg.Css;

/// <summary>
/// Finds functions and at-rules in CSS text. Strings and comments are searched too, so the result includes everything
/// that any parser can find, unless the text contains a backslash escape.
/// </summary>
internal static class CssText
{
    public static readonly char[] Whitespace = [' ', '\t', '\r', '\n', '\f'];

    public static bool IsNameCharacter(char letter) =>
        char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' || !char.IsAscii(letter);

    /// <summary>
    /// Returns the name before each opening parenthesis, which can be empty, and the index after the parenthesis.
    /// </summary>
    public static IEnumerable<(string Name, int Arguments)> FindFunctions(string text)
    {
        for (var open = text.IndexOf('('); open >= 0; open = text.IndexOf('(', open + 1))
        {
            var start = open;
            while (start > 0 && IsNameCharacter(text[start - 1])) start--;
            yield return (text[start..open], open + 1);
        }
    }

    /// <summary>Returns the name after each at sign.</summary>
    public static IEnumerable<string> FindAtRules(string text)
    {
        for (var sign = text.IndexOf('@'); sign >= 0; sign = text.IndexOf('@', sign + 1))
        {
            var end = sign + 1;
            while (end < text.Length && IsNameCharacter(text[end])) end++;
            yield return text[(sign + 1)..end];
        }
    }

    /// <summary>Returns, for each <c>url()</c>, the text from the first character of the URL onward.</summary>
    public static IEnumerable<ReadOnlyMemory<char>> FindUrls(string text) =>
        from function in FindFunctions(text)
        where function.Name.Equals("url", StringComparison.OrdinalIgnoreCase)
        let rest = text.AsMemory(function.Arguments).TrimStart(Whitespace)
        select rest.Span is ['"' or '\'', ..] ? rest[1..] : rest;

    /// <summary>Splits a list of selectors at the commas that are not inside brackets or parentheses.</summary>
    public static IEnumerable<string> SplitSelectors(string text)
    {
        var (start, depth) = (0, 0);
        for (var at = 0; at < text.Length; at++)
        {
            depth += text[at] switch { '(' or '[' => 1, ')' or ']' => -1, _ => 0 };
            var isEscape = text[at] == '\\';
            if (isEscape) at++;
            if (isEscape || text[at] != ',' || depth != 0) continue;
            yield return text[start..at];
            start = at + 1;
        }

        yield return text[start..];
    }

    /// <summary>Splits a list at white space and commas.</summary>
    public static string[] SplitWords(string text) =>
        text.Split([.. Whitespace, ','], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Returns whether the text imports a style sheet or has a URL that points outside the document.</summary>
    public static bool HasExternalReference(string text) =>
        text.StartsWith("@import", StringComparison.OrdinalIgnoreCase)
        || FindUrls(text).Any(url => !url.Span.StartsWith('#') && !IsData(url.Span));

    public static bool IsData(ReadOnlySpan<char> url) => url.StartsWith("data:", StringComparison.OrdinalIgnoreCase);

    /// <summary>Creates a case-insensitive set from names that are separated by whitespace.</summary>
    public static HashSet<string> CreateSet(string names) =>
        new(names.Split(Whitespace, StringSplitOptions.RemoveEmptyEntries), StringComparer.OrdinalIgnoreCase);
}
