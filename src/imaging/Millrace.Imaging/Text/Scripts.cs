using System.Text;

namespace Millrace.Imaging.Text;

/// <summary>Tells the direction and the language of a text from its letters.</summary>
public static class Scripts
{
    /// <summary>
    /// A font with the Han characters of all languages. Text must name it, because fontconfig would prefer WenQuanYi,
    /// which has only the Chinese forms.
    /// </summary>
    public const string EastAsianSans = "Noto Sans CJK JP";

    /// <inheritdoc cref="EastAsianSans"/>
    public const string EastAsianSerif = "Noto Serif CJK JP";

    // The character sets GB 2312, Big5 and Shift JIS contain the usual characters of their languages.
    private static readonly (int CodePage, string Language)[] HanSets = [(20936, "zh-CN"), (950, "zh-TW"), (932, "ja")];

    public static bool IsRightToLeft(Rune rune) => Rune.IsLetter(rune) && rune.Value
        is (>= 0x590 and <= 0x8FF) or (>= 0xFB1D and <= 0xFEFF) or (>= 0x10800 and <= 0x10FFF)
        or (>= 0x1E800 and <= 0x1EFFF);

    /// <summary>Returns whether a character belongs to Chinese, Japanese or Korean.</summary>
    public static bool IsEastAsian(Rune rune) => IsHan(rune) || IsKana(rune) || IsHangul(rune) || IsBopomofo(rune);

    /// <summary>
    /// Returns the language that selects the forms of Han characters, which differ between Chinese, Japanese and
    /// Korean. Returns null for a text in other scripts.
    /// </summary>
    public static string? GetImpliedLanguage(string text)
    {
        if (Ascii.IsValid(text)) return null;
        var letters = text.EnumerateRunes().Where(Rune.IsLetter).ToHashSet();
        if (letters.Any(IsKana)) return "ja";
        if (letters.Any(IsHangul)) return "ko";
        if (letters.Any(IsBopomofo)) return "zh-TW";
        var han = string.Concat(letters.Where(IsHan));
        if (han.Length == 0) return null;
        return Array.Find(HanSets, set => Contains(set.CodePage, han)).Language ?? "zh-CN";
    }

    private static bool Contains(int codePage, string text)
    {
        var encoding = CodePagesEncodingProvider.Instance.GetEncoding(codePage)!;
        return encoding.GetString(encoding.GetBytes(text)) == text;
    }

    private static bool IsHan(Rune rune) =>
        rune.Value is (>= 0x3400 and <= 0x9FFF) or (>= 0xF900 and <= 0xFAFF) or (>= 0x20000 and <= 0x3FFFF);

    private static bool IsKana(Rune rune) => rune.Value is (>= 0x3041 and <= 0x30FA) or (>= 0xFF66 and <= 0xFF9D);

    private static bool IsHangul(Rune rune) =>
        rune.Value is (>= 0x1100 and <= 0x11FF) or (>= 0x3131 and <= 0x318E) or (>= 0xAC00 and <= 0xD7FF);

    private static bool IsBopomofo(Rune rune) => rune.Value is >= 0x3105 and <= 0x312F;
}
