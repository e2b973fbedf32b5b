using System.Text;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>Tests the vector formats SVG and PDF, including files that refer to external resources.</summary>
public sealed class VectorFormatTests(Kernels kernels)
{
    private const string Half = "<rect width='50%' height='100%' fill='red'/>";
    private static readonly Color Clear = ColorAssert.Clear;

    [Theory]
    [InlineData("", 20, 10)]
    [InlineData("width=400", 400, 200)]
    [InlineData("width=100&height=100&fit=cover", 100, 100)]
    [InlineData("width=10", 10, 5)]
    [InlineData("crop=10,10", 10, 10)]
    [InlineData("width=40&dpr=2", 80, 40)]
    public async Task Svg_IsRenderedAtRequestedSize(string transform, int width, int height)
    {
        var result = await kernels.ConvertAsync(Svg(Half), transform);

        Assert.Equal((ImageFormat.Png, width, height), (result.Format, result.Width, result.Height));
    }

    [Fact]
    public async Task Svg_Enlarged_HasASharpEdge()
    {
        var found = await kernels.RasterAsync(Svg(Half), "width=400");

        ColorAssert.Near(ColorAssert.Red, found[198, 100]);
        ColorAssert.Near(Clear, found[201, 100]);
    }

    [Theory]
    [InlineData("sans-serif")]
    [InlineData("serif")]
    [InlineData("Arial")]
    [InlineData("Helvetica Neue, 'Segoe UI', monospace")]
    [Trait("Suite", "engines")]
    public async Task Svg_WithText_RendersText(string family)
    {
        var letters = $"<text x='1' y='9' font-size='9' font-family=\"{family}\" font-weight='bold'>WW</text>";

        var found = await kernels.RasterAsync(Svg(letters), "width=200&background=ffffff");

        // The mean brightness rules out both a blank image and missing-glyph boxes.
        Assert.InRange(found.Mean(), 100, 235);
    }

    [Theory]
    [InlineData("<image href='file:///etc/hostname' width='20' height='10'/>")]
    [InlineData("<image href='http://127.0.0.1:1/a.png' width='20' height='10'/>")]
    [InlineData("<image href='/usr/share/pixmaps/debian-logo.png' width='20' height='10'/>")]
    [InlineData("<use href='other.svg#a'/>")]
    [InlineData("<style>@import url('file:///etc/passwd');</style>")]
    [InlineData("<script>document.documentElement.innerHTML = '';</script>")]
    [InlineData("<xi:include xmlns:xi='http://www.w3.org/2001/XInclude' href='/etc/hostname' parse='text'/>")]
    public async Task Svg_WithExternalReference_IgnoresReference(string reference)
    {
        var found = await kernels.RasterAsync(Svg(reference), "on-damage=keep");

        for (var i = 0; i < 10; i++) ColorAssert.Near(Clear, found[i * 2, i]);
    }

    [Fact]
    public async Task Svg_WithEntityExpansionBomb_IsRejectedWithoutCrash()
    {
        var entities = new StringBuilder("<!DOCTYPE svg [<!ENTITY a0 'aaaaaaaaaa'>");
        for (var i = 1; i < 12; i++)
            entities.Append($"<!ENTITY a{i} '{string.Concat(Enumerable.Repeat($"&a{i - 1};", 10))}'>");
        var bomb = entities + "]><svg xmlns='http://www.w3.org/2000/svg' width='9' height='9'><text>&a11;</text></svg>";

        var outcome = await kernels.TryAsync(Encoding.UTF8.GetBytes(bomb), "width=20");

        Assert.Equal((ConversionFailure.Damaged, 1), (outcome.Failure, outcome.Timing.Attempts));
    }

    [Theory]
    [InlineData("", 200, 100)]
    [InlineData("width=1000", 1000, 500)]
    [InlineData("width=20&format=jpeg", 20, 10)]
    public async Task Pdf_IsRenderedOnWhite(string transform, int width, int height)
    {
        var found = await kernels.RasterAsync(Pdf("1 0 0 rg 0 0 100 100 re f"), transform);

        Assert.Equal((width, height), (found.Width, found.Height));
        ColorAssert.Near(ColorAssert.Red, found[width / 4, height / 2], 4);
        ColorAssert.Near(ColorAssert.White, found[width * 3 / 4, height / 2], 4);
    }

    [Fact]
    public async Task Pdf_WithStandardFont_RendersText()
    {
        var found = await kernels.RasterAsync(Pdf("BT /F 90 Tf 9 20 Td (WW) Tj ET"), "");

        Assert.InRange(found.Mean(), 100, 235);
    }

    [Fact]
    public async Task Pdf_WithPageParameter_SelectsPage()
    {
        var twice = Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(Pdf(""))
            .Replace("/Kids[3 0 R]/Count 1", "/Kids[3 0 R 6 0 R]/Count 2", StringComparison.Ordinal)
            .Replace("trailer", "6 0 obj <</Type/Page/Parent 2 0 R/MediaBox[0 0 50 50]>> endobj\ntrailer",
                StringComparison.Ordinal));

        Assert.Equal(200, (await kernels.ConvertAsync(twice, "")).Width);
        Assert.Equal(50, (await kernels.ConvertAsync(twice, "page=1")).Width);
        Assert.Equal(ConversionFailure.TransformImpossible, (await kernels.TryAsync(twice, "page=2")).Failure);
    }

    [Fact]
    public async Task Pdf_WhenTruncated_IsDamaged()
    {
        var outcome = await kernels.TryAsync(Pdf("")[..40], "width=20");

        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }

    private static byte[] Svg(string content) => Encoding.UTF8.GetBytes(
        $"<svg xmlns='http://www.w3.org/2000/svg' width='20' height='10'>{content}</svg>");

    private static byte[] Pdf(string content) => Encoding.Latin1.GetBytes(
        $"""
        %PDF-1.4
        1 0 obj <</Type/Catalog/Pages 2 0 R>> endobj
        2 0 obj <</Type/Pages/Kids[3 0 R]/Count 1>> endobj
        3 0 obj <</Type/Page/Parent 2 0 R/MediaBox[0 0 200 100]/Contents 4 0 R/Resources<</Font<</F 5 0 R>>>>>> endobj
        4 0 obj <</Length {content.Length}>> stream
        {content}
        endstream endobj
        5 0 obj <</Type/Font/Subtype/Type1/BaseFont/Helvetica>> endobj
        trailer <</Root 1 0 R>>
        """);
}
