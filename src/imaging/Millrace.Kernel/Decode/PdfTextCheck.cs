using System.Runtime.InteropServices;

namespace Millrace.Kernel.Decode;

/// <summary>Finds text that a substitute for a missing font cannot draw (fpdf_text.h and fpdf_edit.h).</summary>
internal static unsafe partial class PdfTextCheck
{
    private const string Library = "pdfium";
    private const int CharactersMax = 20_000;
    private const int InvisibleMode = 3;

    // Stands for a glyph number whose character is unknown. In a substitute, that number selects any glyph.
    private const uint Unknown = 0;

    // Two closed rectangles.
    private const int BoxSegments = 10;

    /// <summary>Returns whether a visible character is omitted, drawn as a box, or possibly drawn as another.</summary>
    public static bool HasWrongCharacters(nint page)
    {
        var text = FPDFText_LoadPage(page);
        if (text == 0) return false;
        var isWrong = FindUncertain(text).Distinct()
            .Any(each => IsSubstitute(each.Font) && IsWrong(each.Font, each.Code));
        FPDFText_ClosePage(text);
        return isWrong;
    }

    /// <summary>Returns the first characters of a page.</summary>
    public static string ReadText(nint page, int charactersMax)
    {
        var text = FPDFText_LoadPage(page);
        if (text == 0) return "";
        var count = Math.Clamp(FPDFText_CountChars(text), 0, charactersMax);
        var characters = string.Concat(Enumerable.Range(0, count).Select(at => (char)FPDFText_GetUnicode(text, at)));
        FPDFText_ClosePage(text);
        return characters;
    }

    private static IEnumerable<(nint Font, uint Code)> FindUncertain(nint text)
    {
        var count = Math.Min(FPDFText_CountChars(text), CharactersMax);
        for (var index = 0; index < count; index++)
        {
            var code = FPDFText_GetUnicode(text, index);
            if (code > ' ' && FPDFText_HasUnicodeMapError(text, index) == 1) code = Unknown;
            else if (!MayBeMissing(code)) continue;
            var run = FPDFText_GetTextObject(text, index);
            if (FPDFTextObj_GetTextRenderMode(run) != InvisibleMode) yield return (FPDFTextObj_GetFont(run), code);
        }
    }

    // Every substitute has Latin-1.
    private static bool MayBeMissing(uint code) =>
        code is > 0xFF and <= char.MaxValue && (char.IsLetterOrDigit((char)code) || char.IsSymbol((char)code));

    // A Type 3 font, whose glyphs are drawings in the PDF, has no font file. PDFium contains ZapfDingbats itself.
    private static bool IsSubstitute(nint font)
    {
        const int NameBytes = 16;
        var name = stackalloc byte[NameBytes];
        var length = FPDFFont_GetBaseFontName(font, name, NameBytes);
        return FPDFFont_GetIsEmbedded(font) == 0 && FPDFFont_GetFontData(font, null, 0, out var size) != 0 && size > 0
            && (length > NameBytes || !new ReadOnlySpan<byte>(name, (int)length).StartsWith("ZapfDingbats"u8));
    }

    private static bool IsWrong(nint font, uint code)
    {
        var path = code == Unknown ? 0 : FPDFFont_GetGlyphPath(font, code, 1);
        var isShape = code is (>= '■' and <= '▯') or '☐' or '口';
        return path == 0 || (!isShape && IsBox(path));
    }

    // PDFium does not report that it uses a font's placeholder, which is a hollow rectangle.
    private static bool IsBox(nint path) => FPDFGlyphPath_CountGlyphSegments(path) == BoxSegments
        && Enumerable.Range(0, BoxSegments).Select(index => GetPoint(path, index)).ToList() is var points
        && points.DistinctBy(point => point.X).Count() == 4 && points.DistinctBy(point => point.Y).Count() == 4;

    private static (float X, float Y) GetPoint(nint path, int index)
    {
        _ = FPDFPathSegment_GetPoint(FPDFGlyphPath_GetGlyphPathSegment(path, index), out var x, out var y);
        return (x, y);
    }

    [LibraryImport(Library)]
    private static partial nint FPDFText_LoadPage(nint page);

    [LibraryImport(Library)]
    private static partial void FPDFText_ClosePage(nint text);

    [LibraryImport(Library)]
    private static partial int FPDFText_CountChars(nint text);

    [LibraryImport(Library)]
    private static partial uint FPDFText_GetUnicode(nint text, int index);

    [LibraryImport(Library)]
    private static partial nint FPDFText_GetTextObject(nint text, int index);

    [LibraryImport(Library)]
    private static partial nint FPDFTextObj_GetFont(nint textObject);

    [LibraryImport(Library)]
    private static partial int FPDFFont_GetIsEmbedded(nint font);

    [LibraryImport(Library)]
    private static partial nint FPDFFont_GetGlyphPath(nint font, uint code, float size);

    [LibraryImport(Library)]
    private static partial int FPDFText_HasUnicodeMapError(nint text, int index);

    [LibraryImport(Library)]
    private static partial int FPDFTextObj_GetTextRenderMode(nint textObject);

    [LibraryImport(Library)]
    private static partial nuint FPDFFont_GetBaseFontName(nint font, byte* buffer, nuint length);

    [LibraryImport(Library)]
    private static partial int FPDFFont_GetFontData(nint font, byte* buffer, nuint length, out nuint size);

    [LibraryImport(Library)]
    private static partial int FPDFGlyphPath_CountGlyphSegments(nint path);

    [LibraryImport(Library)]
    private static partial nint FPDFGlyphPath_GetGlyphPathSegment(nint path, int index);

    [LibraryImport(Library)]
    private static partial int FPDFPathSegment_GetPoint(nint segment, out float x, out float y);
}
