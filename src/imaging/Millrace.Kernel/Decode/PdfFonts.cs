using System.Runtime.InteropServices;
using System.Text;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Handles the fonts that a PDF does not embed (fpdf_sysfontinfo.h and fpdf_edit.h). The fonts inside PDFium have only
/// Western European letters, so the Liberation fonts, which have the same widths, replace them if they are installed.
/// </summary>
internal static unsafe partial class PdfFonts
{
    private const string Library = "pdfium";
    private const int CharactersMax = 20_000;

    private static readonly (string Standard, string Family)[] Substitutes =
        [("Helvetica", "Liberation Sans"), ("Times", "Liberation Serif"), ("Courier", "Liberation Mono")];

    private static delegate* unmanaged<FontInfo*, int, int, int, int, byte*, int*, nint> DefaultMapFont;

    /// <summary>Adds the substitutes to the font mapper. PDFium must be initialized.</summary>
    public static void Install()
    {
        var info = FPDF_GetDefaultSystemFontInfo();
        DefaultMapFont = info->MapFont;
        info->MapFont = &MapFont;
        FPDF_SetSystemFontInfo(info);
    }

    /// <summary>Returns whether a page has a letter that its font neither embeds nor finds in a substitute.</summary>
    public static bool HasMissingLetters(nint page)
    {
        var text = FPDFText_LoadPage(page);
        if (text == 0) return false;
        var isMissing = Enumerable.Range(0, Math.Clamp(FPDFText_CountChars(text), 0, CharactersMax))
            .Select(index => (Index: index, Code: FPDFText_GetUnicode(text, index)))
            .Where(each => each.Code is > 0xFF and <= char.MaxValue && char.IsLetter((char)each.Code))
            .Select(each => (Font: FPDFTextObj_GetFont(FPDFText_GetTextObject(text, each.Index)), each.Code))
            .Distinct()
            .Any(each => FPDFFont_GetIsEmbedded(each.Font) == 0 && FPDFFont_GetGlyphPath(each.Font, each.Code, 1) == 0);
        FPDFText_ClosePage(text);
        return isMissing;
    }

    // PDFium has already replaced names such as Arial-BoldMT with those of the standard fonts.
    [UnmanagedCallersOnly]
    private static nint MapFont(
        FontInfo* info, int weight, int isItalic, int charset, int pitch, byte* face, int* exact)
    {
        var name = Marshal.PtrToStringUTF8((nint)face) ?? "";
        var family = Array.Find(Substitutes, each => name.Split('-')[0] == each.Standard).Family;
        var found = DefaultMapFont(info, weight, isItalic, charset, pitch, face, exact);
        if (found != 0 || family is null) return found;
        var style = (Has("Bold") ? " Bold" : "") + (Has("Italic") || Has("Oblique") ? " Italic" : "");
        fixed (byte* substitute = Encoding.ASCII.GetBytes(family + style + '\0'))
            return info->GetFont(info, substitute);

        bool Has(string part) => name.Contains(part, StringComparison.Ordinal);
    }

    [LibraryImport(Library)]
    private static partial FontInfo* FPDF_GetDefaultSystemFontInfo();

    [LibraryImport(Library)]
    private static partial void FPDF_SetSystemFontInfo(FontInfo* info);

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

    /// <summary>The leading fields of FPDF_SYSFONTINFO.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct FontInfo
    {
        public int Version;
        public nint Release;
        public nint EnumFonts;
        public delegate* unmanaged<FontInfo*, int, int, int, int, byte*, int*, nint> MapFont;
        public delegate* unmanaged<FontInfo*, byte*, nint> GetFont;
    }
}
