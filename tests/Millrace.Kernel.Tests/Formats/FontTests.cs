using System.Security.Cryptography;
using System.Text;
using Millrace.Imaging.Formats;
using Millrace.Kernel.Tests.Limits;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>
/// Tests that text is drawn with real glyphs inside the sandbox. The box that replaces a missing glyph is about as high
/// as a capital letter, so a low character such as a period or the Chinese digit one reveals it in any font.
/// </summary>
[Trait("Suite", "engines")]
public sealed class FontTests(Kernels kernels)
{
    [Theory]
    [InlineData("font-family='sans-serif'", "....")]
    [InlineData("font-family='Arial'", "....")]
    [InlineData("font-family='serif' font-weight='bold' font-style='italic'", "....")]
    [InlineData("font-family='monospace' font-weight='bold'", "....")]
    [InlineData("font-family='No Such Font'", "....")]
    [InlineData("font-family='sans-serif'", "一一一")]
    public async Task Svg_DrawsGlyphsEveryTime(string font, string text)
    {
        for (var i = 0; i < 6; i++)
        {
            var found = await kernels.RasterAsync(Svg(font, text), $"width={200 + i}&background=ffffff");

            Assert.InRange(InkHeight(found), 1, 9);
        }
    }

    [Fact]
    public async Task Watermark_WithChineseText_UsesFallbackFont()
    {
        var white = Raster.Paint(200, 100, (_, _) => ColorAssert.White).Png();

        var found = await kernels.RasterAsync(white, "watermark=text:一一一一");

        Assert.InRange(InkHeight(found), 1, 6);
    }

    [Fact]
    public async Task Pdf_WithChineseFontThatIsNotEmbedded_UsesInstalledFont()
    {
        const string content = "BT /F 40 Tf 9 30 Td <4E2D6587> Tj ET";
        var pdf = Encoding.Latin1.GetBytes(
            $"""
            %PDF-1.4
            1 0 obj <</Type/Catalog/Pages 2 0 R>> endobj
            2 0 obj <</Type/Pages/Kids[3 0 R]/Count 1>> endobj
            3 0 obj <</Type/Page/Parent 2 0 R/MediaBox[0 0 200 100]/Contents 4 0 R/Resources<</Font<</F 5 0 R>>>>>>
            endobj
            4 0 obj <</Length {content.Length}>> stream
            {content}
            endstream endobj
            5 0 obj <</Type/Font/Subtype/Type0/BaseFont/STSong-Light/Encoding/UniGB-UCS2-H/DescendantFonts[6 0 R]>>
            endobj
            6 0 obj <</Type/Font/Subtype/CIDFontType0/BaseFont/STSong-Light
            /CIDSystemInfo<</Registry(Adobe)/Ordering(GB1)/Supplement 2>>/FontDescriptor 7 0 R>> endobj
            7 0 obj <</Type/FontDescriptor/FontName/STSong-Light/Flags 6>> endobj
            trailer <</Root 1 0 R>>
            """);

        Assert.InRange(InkHeight(await kernels.RasterAsync(pdf, "")), 28, 44);
    }

    [Fact]
    public async Task Svg_WithText_HasTheSameBytesInEveryKernel()
    {
        var svg = Svg("font-family='Arial'", "Wi <tspan font-style='italic' font-family='serif'>fi</tspan> 中");
        var hashes = new HashSet<string>();
        await using var fresh = await LimitedKernel.StartAsync(new ImageLimits());

        for (var i = 0; i < 8; i++)
        {
            hashes.Add(Hash((await kernels.ConvertAsync(svg, "width=600")).Bytes));
            var answer = await fresh.ConvertAsync(TestKernel.Request(svg, "width=600"));
            using var image = answer.Outcome?.Image;
            hashes.Add(Hash(image!.Bytes.ToArray()));
        }

        Assert.Single(hashes);
    }

    private static string Hash(byte[] bytes) => Convert.ToHexString(SHA256.HashData(bytes));

    private static byte[] Svg(string font, string text) => Encoding.UTF8.GetBytes(
        "<svg xmlns='http://www.w3.org/2000/svg' width='200' height='60'>"
        + $"<text x='5' y='40' font-size='32' {font}>{text}</text></svg>");

    private static int InkHeight(Raster raster)
    {
        var rows = Enumerable.Range(0, raster.Height)
            .Where(y => Enumerable.Range(0, raster.Width).Any(x => raster[x, y].Green < 160)).ToList();
        return rows.Count == 0 ? 0 : rows[^1] - rows[0] + 1;
    }
}
