using System.Collections;
using System.Globalization;
using System.Text;
using Millrace.Imaging.Text;

namespace Millrace.Kernel.Typefaces;

/// <summary>
/// Finds the letters that no font has. Pango draws a box for them without an error. The fonts are read only as far as
/// necessary, and each of them once.
/// </summary>
internal static class FontCoverage
{
    private const int CodePointCount = 0x110000;

    private static readonly BitArray Covered = new(CodePointCount);
    private static int FontsRead;

    /// <summary>Returns a message that names a missing letter and a font package, or null if none is missing.</summary>
    public static string? FindMissing(string text)
    {
        foreach (var rune in text.EnumerateRunes())
        {
            if (!IsLetter(rune) || IsCovered(rune.Value)) continue;
            return FormattableString.Invariant($"No installed font has the letter {rune} (U+{rune.Value:X4}). ")
                + "Remove the letter, or ask the operator to install a font for it and restart Millrace. "
                + $"The package {GetPackage(rune)} has most such letters, but not all.";
        }
        return null;
    }

    // Vowel signs and digits are parts of words too.
    private static bool IsLetter(Rune rune) => !IsInvisible(rune.Value) && Rune.GetUnicodeCategory(rune)
        is <= UnicodeCategory.SpacingCombiningMark or UnicodeCategory.DecimalDigitNumber;

    // These fillers, joiners and variation selectors need no glyph.
    private static bool IsInvisible(int code) => code
        is 0x34F or 0x115F or 0x1160 or 0x17B4 or 0x17B5 or (>= 0x180B and <= 0x180F) or 0x3164 or 0xFFA0
        or (>= 0xFE00 and <= 0xFE0F) or >= 0xE0000;

    private static string GetPackage(Rune rune) => rune.Value switch
    {
        >= 0x20000 => "fonts-hanazono",
        < 0x590 => "fonts-dejavu-core",
        _ => Scripts.IsEastAsian(rune) ? "fonts-noto-cjk" : "fonts-noto-core",
    };

    private static bool IsCovered(int code)
    {
        while (!Covered[code] && FontsRead < InstalledFonts.TextFonts.Count)
            CharacterMap.AddTo(Covered, InstalledFonts.TextFonts[FontsRead++]);
        return Covered[code];
    }
}
