using System.Globalization;
using System.Text;

namespace Millrace.Kernel.Tests.Samples;

/// <summary>Builds PDF files. The font <c>/F</c> is Helvetica.</summary>
internal static class PdfFile
{
    private const string Fonts = "<</Font<</F 3 0 R/D 8 0 R>>>>";
    private const int FirstPage = 4;

    /// <summary>Creates a document. Each page has dictionary entries, such as a MediaBox, and content.</summary>
    public static byte[] Create(params (string Entries, string Content)[] pages) => Write("", pages, []);

    /// <summary>Creates a page with a text field.</summary>
    /// <param name="appearance">The field's appearance in a box of 180 × 40, or null if it has none.</param>
    /// <param name="page">The page. The default is empty and measures 200 × 100.</param>
    /// <param name="corners">The rectangle of the field.</param>
    /// <param name="dejaVuSans">The font file to embed as <c>/D</c>, with the widths of the letters E to I.</param>
    public static byte[] Form(
        string value, string? appearance, (string Entries, string Content)? page = null,
        string corners = "10 30 190 70", byte[]? dejaVuSans = null) => Write(
        $"/AcroForm<</Fields[6 0 R]/DR{Fonts}/NeedAppearances {(appearance is null ? "true" : "false")}>>",
        [((page?.Entries ?? "/MediaBox[0 0 200 100]") + "/Annots[6 0 R]", page?.Content ?? "")],
        [
            $"<</Type/Annot/Subtype/Widget/FT/Tx/T(name)/V({value})/DA(/F 26 Tf 0 g)/F 4/P 4 0 R/Rect[{corners}]"
                + (appearance is null ? ">>" : "/AP<</N 7 0 R>>>>"),
            Stream($"/Type/XObject/Subtype/Form/BBox[0 0 180 40]/Resources{Fonts}", appearance ?? ""),
            .. dejaVuSans is null ? [] : EmbedFont(dejaVuSans),
        ]);

    /// <summary>
    /// Creates a page of 200 × 100 with text in a font that is not embedded. A and B are named glyphs.
    /// </summary>
    public static byte[] WithGlyphs(string font, string glyphs) =>
        WithFont($"/Type1/BaseFont/{font}/Encoding<</Differences[65{glyphs}]>>", "(AB) Tj");

    /// <summary>Creates a page of 200 × 100 with text. Object 7 is a square glyph for a Type 3 font.</summary>
    /// <param name="font">The subtype of the font, followed by its other entries.</param>
    public static byte[] WithFont(string font, string operators) => Write(
        "", [("/MediaBox[0 0 200 100]", $"BT /D 60 Tf 10 30 Td {operators} ET")],
        ["null", Stream("", "1 0 d0 0 0 1 1 re f"), $"<</Type/Font/Subtype{font}>>"]);

    private static string[] EmbedFont(byte[] font) =>
    [
        "<</Type/Font/Subtype/TrueType/BaseFont/DejaVuSans/Encoding/WinAnsiEncoding/FontDescriptor 9 0 R"
            + "/FirstChar 69/LastChar 73/Widths[632 575 775 752 295]>>",
        "<</Type/FontDescriptor/FontName/DejaVuSans/Flags 32/FontFile2 10 0 R>>",
        Stream("", Encoding.Latin1.GetString(font)),
    ];

    private static byte[] Write(string catalog, (string Entries, string Content)[] pages, string[] further)
    {
        var kids = string.Join(' ', pages.Select((_, i) => Reference(FirstPage + (2 * i))));
        string[] objects =
        [
            $"<</Type/Catalog/Pages 2 0 R{catalog}>>",
            FormattableString.Invariant($"<</Type/Pages/Kids[{kids}]/Count {pages.Length}>>"),
            "<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>",
            .. pages.SelectMany((page, i) => (string[])
            [
                $"<</Type/Page/Parent 2 0 R/Resources{Fonts}/Contents {Reference(FirstPage + (2 * i) + 1)}"
                    + $"{page.Entries}>>",
                Stream("", page.Content),
            ]),
            .. further,
        ];
        var (file, table) = (new StringBuilder("%PDF-1.7\n"), new StringBuilder());
        foreach (var (index, body) in objects.Index())
        {
            table.Append(CultureInfo.InvariantCulture, $"{file.Length:D10} 00000 n \n");
            file.Append(CultureInfo.InvariantCulture, $"{index + 1} 0 obj\n{body}\nendobj\n");
        }
        var (start, size) = (file.Length, objects.Length + 1);
        file.Append(CultureInfo.InvariantCulture, $"xref\n0 {size}\n0000000000 65535 f \n{table}");
        file.Append(CultureInfo.InvariantCulture, $"trailer\n<</Size {size}/Root 1 0 R>>\nstartxref\n{start}\n%%EOF\n");
        return Encoding.Latin1.GetBytes(file.ToString());
    }

    private static string Reference(int number) => FormattableString.Invariant($"{number} 0 R");

    private static string Stream(string entries, string content) =>
        FormattableString.Invariant($"<<{entries}/Length {content.Length}>>\nstream\n{content}\nendstream");
}
