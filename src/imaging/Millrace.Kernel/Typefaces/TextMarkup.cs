using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Millrace.Imaging.Text;

namespace Millrace.Kernel.Typefaces;

/// <summary>Adds to Pango markup what other scripts than Latin need.</summary>
internal static partial class TextMarkup
{
    // Pango mirrors the alignment of a right-to-left paragraph. After a left-to-right mark, the paragraph is aligned as
    // requested, and an isolate lets its content keep the direction of its first letter.
    private const string AlignedParagraph = "$&\u200E\u2068";

    private const string EastAsianFont = $"<span face='{Scripts.EastAsianSans}'>$&</span>";
    private const string Unbroken = "<span allow_breaks='false' insert_hyphens='false'>$&</span>";

    public static string GetPlainText(string markup) => WebUtility.HtmlDecode(Tag().Replace(markup, ""));

    public static string Prepare(string markup, bool wraps)
    {
        var text = CharacterReference().Replace(markup, match => Decode(match.Value));
        if (Ascii.IsValid(text)) return text;
        if (Scripts.GetImpliedLanguage(text) is { } language)
            text = $"<span lang='{language}'>{EastAsianRun().Replace(text, EastAsianFont)}</span>";
        if (!wraps) return text;
        text = ThaiRun().Replace(text, match => ThaiWords.Separate(match.Value));
        text = Cluster().Replace(text, Unbroken);
        var isMirrored = text.EnumerateRunes().Any(Scripts.IsRightToLeft);
        return isMirrored ? ParagraphStart().Replace(text, AlignedParagraph) : text;
    }

    // An ampersand that starts no known reference is text. Other references to ASCII characters could become markup.
    private static string Decode(string reference)
    {
        var text = WebUtility.HtmlDecode(reference);
        if (text == reference) return "&amp;" + reference[1..];
        return text == "\n" || !Ascii.IsValid(text) ? text : reference;
    }

    [GeneratedRegex("<[^>]*>")]
    private static partial Regex Tag();

    [GeneratedRegex("&(?:#?[0-9a-zA-Z]+;)?")]
    private static partial Regex CharacterReference();

    [GeneratedRegex(@"(?:^|[\n\u2029])(?:<[^>]*>)*")]
    private static partial Regex ParagraphStart();

    // Variation selectors must stay with their characters.
    [GeneratedRegex(@"(?:[\u3000-\u9FFF\uAC00-\uD7FF\uF900-\uFAFF\uFF00-\uFFEF](?:[\uFE00-\uFE0F]|\uDB40.)?)+")]
    private static partial Regex EastAsianRun();

    [GeneratedRegex(@"[\u0E01-\u0E3A\u0E40-\u0E4E]+")]
    private static partial Regex ThaiRun();

    // A consonant of Thai, Lao or Burmese with its vowels and marks. Some vowels are letters before or after it.
    [GeneratedRegex(
        """
        [\u0E40-\u0E44\u0EC0-\u0EC4]?
        [\u0E01-\u0E2E\u0E81-\u0EAE\u0EDC-\u0EDF\u1000-\u102A]
        (?: \u1039\p{L} | [\p{M}\u0E2F-\u0E33\u0E45\u0E46\u0EAF-\u0EB3\u0EBD\u0EC6] )*
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Cluster();
}
