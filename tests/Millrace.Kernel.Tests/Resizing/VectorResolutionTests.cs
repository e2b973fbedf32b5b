using System.Text;
using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Resizing;

/// <summary>Tests that vector images and watermarks are rendered at the output resolution.</summary>
public sealed class VectorResolutionTests(Kernels kernels)
{
    private const string Ring = "<circle cx='12' cy='12' r='6' fill='none' stroke='black' stroke-width='2'/>";

    // The percentage of gray pixels in a sharp drawing. An enlarged bitmap has more than 40.
    private const int SoftMax = 10;

    private static readonly byte[] White = Raster.Paint(400, 200, (_, _) => ColorAssert.White).Png();

    [Theory]
    [InlineData("crop=75%25,75%25&width=400", 400, 400)]
    [InlineData("crop=2,2,20,10&width=400&rotate=90", 400, 800)]
    [InlineData("crop=16,16&gravity=smart&width=400", 400, 400)]
    [InlineData("trim=10&width=400", 400, 400)]
    [InlineData("density=8&zoom=2", 384, 384)]
    [InlineData("zoom=20,10", 480, 240)]
    [InlineData("min-width=400", 400, 400)]
    [InlineData("width=600&height=300&fit=fill", 600, 300)]
    public async Task Drawing_IsSharp(string transform, int width, int height)
    {
        byte[][] sources = [Svg(24, 24, Ring), PdfFile.Create(("/MediaBox[0 0 24 24]", "2 w 1 j 6 6 12 12 re S"))];
        foreach (var source in sources)
        {
            var found = await kernels.RasterAsync(source, transform + "&background=ffffff");

            Assert.Equal((width, height), (found.Width, found.Height));
            Assert.InRange(GetSoftPercent(found), 0, SoftMax);
        }
    }

    [Fact]
    public async Task Density_WithoutSize_EnlargesOnlyVectorImages()
    {
        Assert.Equal(96, (await kernels.ConvertAsync(Svg(24, 24, Ring), "density=4")).Width);
        Assert.Equal(400, (await kernels.ConvertAsync(White, "density=4")).Width);
    }

    [Theory]
    [InlineData("crop=9000,9000,20,20", 20)]
    [InlineData("crop=9000,9000,20,20&width=400", 400)]
    public async Task Crop_OfLargeDrawing_IsInTheRightPlace(string transform, int side)
    {
        var square = "<g opacity='0.999'><rect x='9010' y='9010' width='10' height='10' fill='red'/></g>";
        var page = PdfFile.Create(("/MediaBox[0 0 12000 12000]", "1 0 0 rg 9010 2980 10 10 re f"));
        var expected = Raster.Paint(side, side, (x, y) =>
            Math.Min(x, y) >= side / 2 ? ColorAssert.Red : ColorAssert.White);
        foreach (var source in (byte[][])[Svg(12_000, 12_000, square), page])
        {
            var found = await kernels.RasterAsync(source, transform + "&background=ffffff");

            ImageComparison.AssertMatches(expected, found, Tolerance.Lossy);
        }
    }

    [Theory]
    [InlineData("", ConversionFailure.OutputTooLarge)]
    [InlineData("crop=1,1&width=1000", ConversionFailure.TransformImpossible)]
    [InlineData("crop=12000,0,1,1", ConversionFailure.TransformImpossible)]
    public async Task LargeDrawing_BeyondTheLimits_IsRejected(string transform, ConversionFailure failure) =>
        Assert.Equal(failure, (await kernels.TryAsync(Svg(12_000, 12_000, Ring), transform)).Failure);

    [Fact]
    public async Task Cover_RendersOnlyTheTargetBox()
    {
        var layer = "<g opacity='0.999'><rect x='5' width='5' height='10' fill='red'/></g>";

        var found = await kernels.RasterAsync(Svg(10, 10, layer), "width=40000&height=2&fit=cover");

        ColorAssert.Near(ColorAssert.Clear, found[19_999, 1]);
        ColorAssert.Near(ColorAssert.Red, found[20_000, 1]);
    }

    [Fact]
    public async Task Crop_IncludesShadowOfShapeOutsideIt()
    {
        var drawing = Svg(100, 100, """
            <filter id='f' width='2'><feDropShadow dx='15' dy='0' stdDeviation='2'/></filter>
            <rect x='10' y='10' width='38' height='80' filter='url(#f)'/>
            """);

        var whole = await kernels.RasterAsync(drawing, "");
        var part = await kernels.RasterAsync(drawing, "crop=50,30,30,30");

        Assert.InRange(part[3, 15].Alpha, 250, 255);
        ImageComparison.AssertMatches(whole.Crop(50, 30, 30, 30), part, Tolerance.Rounding);
    }

    [Theory]
    [InlineData("<!-- <svg> --><svg x='5' y='5' width='20' height='10'>", "")]
    [InlineData("<!DOCTYPE svg [<!ENTITY e '<g/>'>]><svg id='a>b' width = \"20\" height='10'>", "")]
    [InlineData("<svg viewBox='0 0 2 1' width='20' height='10' style='transform:rotate(360deg)'>", "")]
    [InlineData("<svg viewBox='0 0 20 10'>", "<style>svg{width:100%;height:auto;max-width:100%}</style>")]
    [InlineData("<svg width='20' height='10'>", "<style>:root rect{fill:red}svg>rect{stroke:none}</style>")]
    public async Task Crop_DoesNotDependOnTheRootElement(string root, string style)
    {
        var drawing = root.Insert(root.Length - 1, " xmlns='http://www.w3.org/2000/svg'")
            + style + "<rect width='50%' height='50%' fill='red'/></svg>";

        var found = await kernels.RasterAsync(Encoding.UTF8.GetBytes(drawing), "crop=50%25,50%25&width=8&height=4");

        var expected = Raster.Paint(8, 4, (x, y) => x < 4 && y < 2 ? ColorAssert.Red : ColorAssert.Clear);
        ImageComparison.AssertMatches(expected, found, Tolerance.Rounding);
    }

    [Theory]
    [InlineData("watermark=upload&watermark-scale=100")]
    [InlineData("watermark=upload&watermark-size=300,300")]
    public async Task SvgWatermark_Enlarged_IsSharp(string transform) =>
        Assert.InRange(GetSoftPercent(await kernels.RasterAsync(White, transform, Svg(24, 24, Ring))), 0, 2 * SoftMax);

    [Fact]
    [Trait("Suite", "engines")]
    public async Task TextWatermark_Enlarged_IsAsSharpAsTextOfThatSize()
    {
        var canvas = Raster.Paint(800, 400, (_, _) => ColorAssert.White).Png();

        var found = await kernels.RasterAsync(canvas, "watermark=text:Sample&watermark-scale=80");

        Assert.InRange(GetSoftPercent(found), 0, 12);
    }

    [Fact]
    [Trait("Suite", "engines")]
    public async Task TextWatermark_Enlarged_KeepsItsLetterSpacing()
    {
        var text = "watermark=" + Uri.EscapeDataString("text:<span letter_spacing='40000'>HH</span>");

        var small = await kernels.ConvertAsync((await kernels.ConvertAsync(White, text)).Bytes, "trim=99");
        var large = await kernels.ConvertAsync(
            (await kernels.ConvertAsync(White, text + "&watermark-scale=90")).Bytes, "trim=99");

        Assert.InRange((double)large.Width / large.Height / small.Width * small.Height, 0.85, 1.15);
    }

    [Theory]
    [InlineData("")]
    [InlineData("&watermark-gravity=south-east&watermark-rotate=90")]
    [InlineData("&watermark-gravity=north&watermark-rotate=30&watermark-shadow=3")]
    [InlineData("&watermark-gravity=30%25,90%25&watermark-rotate=200")]
    public async Task Watermark_LargerThanTheImage_MatchesItsBitmap(string placement)
    {
        var drawing = Svg(24, 16, "<rect width='24' height='16' fill='teal'/>" + Ring);
        var bitmap = await kernels.ConvertAsync(drawing, "width=600");
        var transform = "watermark=upload&watermark-size=600,600" + placement;

        var expected = await kernels.RasterAsync(White, transform, bitmap.Bytes);

        ImageComparison.AssertMatches(
            expected, await kernels.RasterAsync(White, transform, drawing), Tolerance.Rounding);
    }

    [Fact]
    public async Task Watermark_WithHugeDeclaredSize_IsClippedOrRejected()
    {
        const string transform = "watermark=upload&watermark-size=own";
        var drawing = Svg(100_000, 100_000, "<rect width='50%' height='100%' fill='red'/>");

        var found = await kernels.RasterAsync(White, transform, drawing);
        var tiled = await kernels.TryAsync(White, transform + "&watermark-tiles=1,1", drawing);

        ColorAssert.Near(ColorAssert.Red, found[198, 100]);
        ColorAssert.Near(ColorAssert.White, found[201, 100]);
        Assert.Equal(ConversionFailure.WatermarkUnreadable, tiled.Failure);
    }

    private static int GetSoftPercent(Raster image)
    {
        var ink = image.Rgba.Where((value, i) => i % 4 == 1 && value < 224).ToList();
        Assert.NotEmpty(ink);
        return 100 * ink.Count(value => value >= 32) / ink.Count;
    }

    private static byte[] Svg(int width, int height, string content) => Encoding.UTF8.GetBytes(
        FormattableString.Invariant(
            $"<svg xmlns='http://www.w3.org/2000/svg' width='{width}' height='{height}'>{content}</svg>"));
}
