using System.Runtime.InteropServices;
using System.Text;
using Millrace.Imaging.Formats;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Handles the fonts that a PDF does not embed (fpdf_sysfontinfo.h). The fonts inside PDFium have only
/// Western European letters, so the Liberation fonts, which have the same widths, replace them if they are installed.
/// </summary>
internal static unsafe partial class PdfFonts
{
    private const string Library = "pdfium";
    private const byte MacintoshPlatform = 1;
    private const byte CustomPlatform = 4;

    private static readonly (string Standard, string Family)[] Substitutes =
        [("Helvetica", "Liberation Sans"), ("Times", "Liberation Serif"), ("Courier", "Liberation Mono")];

    private static delegate* unmanaged<FontInfo*, int, int, int, int, byte*, int*, nint> DefaultMapFont;
    private static delegate* unmanaged<FontInfo*, nint, uint, byte*, nuint, nuint> DefaultGetFontData;

    /// <summary>Adds the substitutes to the font mapper. PDFium must be initialized.</summary>
    public static void Install()
    {
        var info = FPDF_GetDefaultSystemFontInfo();
        DefaultMapFont = info->MapFont;
        info->MapFont = &MapFont;
        DefaultGetFontData = info->GetFontData;
        info->GetFontData = &GetFontData;
        FPDF_SetSystemFontInfo(info);
    }

    // Table 0 is the whole font file.
    [UnmanagedCallersOnly]
    private static nuint GetFontData(FontInfo* info, nint font, uint table, byte* buffer, nuint capacity)
    {
        var size = DefaultGetFontData(info, font, table, buffer, capacity);
        if (table == 0 && size <= Math.Min(capacity, int.MaxValue)) HideMacintoshMap(new(buffer, (int)size));
        return size;
    }

    // Unless a PDF marks a TrueType font as nonsymbolic, PDFium prefers the Mac Roman character map and ignores the
    // glyph names in the PDF. That suits only the original font. Without this map, it looks the names up in Unicode.
    private static void HideMacintoshMap(Span<byte> font)
    {
        var reader = new ByteReader(font, littleEndian: false);
        _ = reader.TryUInt16(4, out var tables);
        for (var entry = 12; entry < 12 + (16 * tables); entry += 16)
        {
            if (!reader.MatchesAt(entry, "cmap"u8) || !reader.TryUInt32(entry + 8, out var start)) continue;
            _ = reader.TryUInt16(start + 2L, out var maps);
            // The maps are sorted by platform, so the last one is for Windows, or the font has no alternative.
            for (var map = start + 4L; maps > 1; maps--, map += 8)
            {
                if (reader.MatchesAt(map, [0, MacintoshPlatform])) font[(int)map + 1] = CustomPlatform;
            }
        }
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

    /// <summary>The leading fields of FPDF_SYSFONTINFO.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct FontInfo
    {
        public int Version;
        public nint Release;
        public nint EnumFonts;
        public delegate* unmanaged<FontInfo*, int, int, int, int, byte*, int*, nint> MapFont;
        public delegate* unmanaged<FontInfo*, byte*, nint> GetFont;
        public delegate* unmanaged<FontInfo*, nint, uint, byte*, nuint, nuint> GetFontData;
    }
}
