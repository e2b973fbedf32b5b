using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Millrace.Edge.Http.Telemetry;

/// <summary>Formats a source URL for the log. The URL comes from a client, and need not be valid.</summary>
internal static partial class LoggedSource
{
    /// <summary>Takes the place of a source that the image URL has encrypted.</summary>
    public const string Encrypted = "(encrypted)";

    /// <summary>The number of characters that are kept of each end of a long source.</summary>
    private const int EndLength = 150;

    /// <summary>Returns one bounded line without the credentials, the query and the fragment.</summary>
    public static string Format(string source)
    {
        var text = Credentials().Replace(source, "${scheme}");
        if (QueryStart().Match(text) is { Success: true } query) text = text[..query.Index];
        if (text.Length > 2 * EndLength) text = $"{text[..EndLength]}…{text[^EndLength..]}";
        var line = new StringBuilder(text.Length);
        foreach (var rune in text.EnumerateRunes())
            line.Append(IsInvisible(rune) ? Uri.EscapeDataString(rune.ToString()) : rune.ToString());
        return line.ToString();
    }

    private static bool IsInvisible(Rune rune) => Rune.GetUnicodeCategory(rune) is UnicodeCategory.Control
        or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;

    // The second alternative is a password with an unescaped delimiter: the text after its colon is not a port.
    [GeneratedRegex(@"^(?<scheme>[^/]*://)(?:[^/?#]*@|[^/?#:\[]*:(?!\d*/).*@)", RegexOptions.Singleline)]
    private static partial Regex Credentials();

    // A client that encodes the source twice sends the question mark as %3F.
    [GeneratedRegex("[?#]|%3[Ff]")]
    private static partial Regex QueryStart();
}
