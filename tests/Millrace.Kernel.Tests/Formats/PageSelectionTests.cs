using Millrace.Imaging.Conversions;
using Millrace.Imaging.Info;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>Tests <c>page</c> and <c>pages</c> for the formats that libvips does not decode.</summary>
[Trait("Suite", "engines")]
public sealed class PageSelectionTests(Kernels kernels)
{
    private static readonly ExternalTool Poppler = new("pdftoppm", "poppler-utils");

    // Equal frames count separately.
    private static readonly Color[] Colors = [ColorAssert.Red, ColorAssert.Red, ColorAssert.Green, ColorAssert.Blue];

    [Theory]
    [InlineData("png")]
    [InlineData("avif")]
    public async Task Page_OfAnAnimation_SelectsTheFrame(string format)
    {
        Raster[] frames = [.. Colors.Select(color => Raster.Paint(32, 16, (_, _) => color))];
        var source = format == "png" ? PngFile.Animated(frames) : Encoders.Avif(frames, "--yuv 444");

        var third = await kernels.RasterAsync(source, "page=2&width=16&format=jpeg");
        var stack = await kernels.RasterAsync(source, "page=1&pages=9&animation=first&format=png");
        var info = await kernels.DescribeAsync(source, new(InfoParts.Average, 0, 0, 0) { Page = 3 });

        ColorAssert.Near(Colors[2], third[4, 4], 6);
        ImageComparison.AssertMatches(Raster.Paint(32, 48, (_, y) => Colors[1 + (y / 16)]), stack, Tolerance.Rounding);
        Assert.InRange(info.Average!.Value.B, 250, 255);
        Assert.Equal(
            ConversionFailure.TransformImpossible, (await kernels.TryAsync(source, "page=4&format=jpeg")).Failure);
    }

    [Fact]
    public async Task Pages_OfAPdf_AreStacked()
    {
        var pdf = PdfFile.Create(
            ("/MediaBox[0 0 50 50]", "0 0 50 50 re f"),
            ("/MediaBox[0 0 200 100]", "1 0 0 rg 20 20 100 60 re f"),
            ("/MediaBox[0 0 80 120]/Rotate 90", "0 0 1 rg 10 10 40 70 re f"));
        var (upper, lower) = (Render("2"), Render("3"));
        var expected = Raster.Paint(
            400, 360, (x, y) => y < 200 ? upper[x, y] : x < lower.Width ? lower[x, y - 200] : ColorAssert.White);

        var stack = await kernels.RasterAsync(pdf, "page=1&pages=5&width=400");
        var part = await kernels.RasterAsync(pdf, "page=1&pages=2&crop=10,70,100,80&width=200");

        ImageComparison.AssertMatches(expected, stack, Tolerance.Rounding);
        ImageComparison.AssertMatches(expected.Crop(20, 140, 200, 160), part, Tolerance.Rounding);

        Raster Render(string page) => Raster.From(
            Poppler.Run(pdf, "a.pdf", "a.png", "-png", "-r", "144", "-f", page, "-singlefile", "a.pdf", "a"));
    }
}
