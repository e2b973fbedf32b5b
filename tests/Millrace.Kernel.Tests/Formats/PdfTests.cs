using System.Text;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Info;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>Tests forms, page information and leading bytes in PDF files.</summary>
public sealed class PdfTests(Kernels kernels)
{
    private static readonly byte[] Pages = PdfFile.Create(
        ("/MediaBox[0 0 200 100]/Rotate 90", "1 0 0 rg 0 0 200 100 re f"),
        ("/MediaBox[0 0 595.28 841.89]", ""),
        ("/MediaBox[0 0 200 100]/CropBox[10 10 70 50]/Rotate -180", "0 0 1 rg 0 0 200 100 re f"));

    [Theory]
    [InlineData("", 100, 50, 100, 20)]
    [InlineData("crop=0,0,20,40&width=200", 105, 305, 95, 295)]
    public async Task Form_WithAppearance_IsDrawn(string transform, int x, int y, int outsideX, int outsideY)
    {
        var found = await kernels.RasterAsync(PdfFile.Form("Ada", "1 0 0 rg 0 0 180 40 re f"), transform);

        ColorAssert.Near(ColorAssert.Red, found[x, y]);
        ColorAssert.Near(ColorAssert.White, found[outsideX, outsideY]);
    }

    [Fact]
    public async Task Form_WithoutAppearance_ShowsItsValue()
    {
        var narrow = await kernels.ConvertAsync(PdfFile.Form("iiii", appearance: null), "trim=10");
        var wide = await kernels.ConvertAsync(PdfFile.Form("WWWW", appearance: null), "trim=10");

        Assert.InRange(narrow.Width, 15, 30);
        Assert.InRange(wide.Width, 90, 105);
    }

    [Theory]
    [InlineData("\r\n\r\n")]
    [InlineData("\uFEFF")]
    [InlineData("<b>Warning</b>: headers already sent<br>\n")]
    public async Task Convert_WithBytesBeforeSignature_IgnoresThem(string prefix)
    {
        var found = await kernels.RasterAsync([.. Encoding.UTF8.GetBytes(prefix), .. Pages], "");

        Assert.Equal((100, 200), (found.Width, found.Height));
        ColorAssert.Near(ColorAssert.Red, found[50, 100]);
    }

    [Theory]
    [InlineData(0, 100, 200, 90, 255, 0)]
    [InlineData(1, 595, 842, 0, 255, 255)]
    [InlineData(2, 60, 40, 180, 0, 255)]
    public async Task Inspect_DescribesSelectedPage(int page, int width, int height, int rotation, int red, int blue)
    {
        var found = await InspectAsync(Pages, page);

        Assert.Equal((3, width, height, rotation), (found.Pages, found.Width, found.Height, found.PageRotation));
        Assert.Equal((red, blue), (found.Average!.Value.R, found.Average.Value.B));
    }

    [Fact]
    public async Task Inspect_WithTiffPage_DescribesThatPage()
    {
        using var pages = new ImageMagick.MagickImageCollection
        {
            Raster.Noise(9, 9).ToMagick(), Raster.Paint(5, 7, (_, _) => new Color(1, 2, 3)).ToMagick(),
        };
        var tiff = pages.ToByteArray(ImageMagick.MagickFormat.Tiff);

        var found = await InspectAsync(tiff, page: 1);

        Assert.Equal((5, 7, new InfoColor(1, 2, 3, 255)), (found.Width, found.Height, found.Average));
        Assert.Equal(ConversionFailure.TransformImpossible, (await kernels.InspectAsync(tiff, Request(2))).Failure);
    }

    [Fact]
    public async Task Inspect_WithMissingPage_IsRejected() =>
        Assert.Equal(ConversionFailure.TransformImpossible, (await kernels.InspectAsync(Pages, Request(3))).Failure);

    private static InfoRequest Request(int page) => new(InfoParts.Average, 0, 0, 0, page);

    private async Task<ImageMetadata> InspectAsync(byte[] source, int page)
    {
        var outcome = await kernels.InspectAsync(source, Request(page));
        using var image = outcome.Image;
        Assert.True(image is not null, outcome.Reason);
        return ImageMetadata.Read(image.Bytes.Span)!;
    }
}
