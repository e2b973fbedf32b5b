using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Planes;

/// <summary>Tests the AVIF files that Millrace assembles from libaom's output, with libavif's strict decoder.</summary>
[Trait("Suite", "engines")]
public sealed class AvifOutputTests(Kernels kernels)
{
    // Only libvips keeps all metadata.
    private const string ThroughLibvips = "&metadata=keep";

    private static readonly ExternalTool Avifdec = new("avifdec", "libavif-bin");

    [Theory]
    [InlineData(1, 1, "on")]
    [InlineData(64, 64, "on")]
    [InlineData(133, 71, "on")]
    [InlineData(133, 71, "off")]
    public async Task AnySizeAndSampling_KeepsTheFullRangeOfColors(int width, int height, string subsampling)
    {
        var source = Raster.Paint(width, height, (x, y) => x < 32 ? new Color(255, 255, 255)
            : y < 32 ? new Color(0, 0, 0) : new Color(230, (byte)y, 40));

        var avif =
            await kernels.ConvertAsync(source.Encode(MagickFormat.Bmp3), "format=avif&subsampling=" + subsampling);

        var found = Raster.From(Avifdec.Run(avif.Bytes, "a.avif", "a.png", "-u", "nearest", "a.avif", "a.png"));
        Assert.Null(ImageComparison.FindMismatch(source, found, new Tolerance(1.5, 4, 4)));
    }

    [Fact]
    public async Task Grayscale_IsMonochrome()
    {
        var source = Raster.Paint(133, 71, (x, y) => new Color((byte)(x + y), (byte)(x + y), (byte)(x + y)));

        var avif = await kernels.ConvertAsync(source.Encode(MagickFormat.Bmp3), "format=avif&grayscale=true");

        Assert.True(avif.Route.EncodesPlanes);
        var png = Avifdec.Run(avif.Bytes, "a.avif", "a.png", "a.avif", "a.png");
        Assert.Null(ImageComparison.FindMismatch(source, Raster.From(png), new Tolerance(1.5, 4, 4)));
    }

    [Fact]
    public async Task ColoredText_KeepsItsColorAndIsSmallerThanWebp()
    {
        var png = Raster.Paint(403, 301, (x, y) => y % 20 < 12 && (x * 7 / (5 + (y / 20))) % 5 == 0
            ? ColorAssert.Red
            : ColorAssert.White).Encode(MagickFormat.Png24);

        var avif = (await kernels.ConvertAsync(png, "format=avif")).Bytes;

        Assert.InRange(Raster.From(png).Error(Raster.From(avif)), 0, 3.5);
        Assert.InRange(avif.Length, 1, (await kernels.ConvertAsync(png, "format=webp")).Bytes.Length);
    }

    [Theory]
    [InlineData(30)]
    [InlineData(64)]
    public async Task Photograph_HasAboutTheSizeOfLibvips(int quality)
    {
        var (photo, query) = (TestFiles.Photo("p2x-kodak5.jpg"), $"width=333&format=avif&quality={quality}");

        var found = (await kernels.ConvertAsync(photo, query)).Bytes;

        var expected = (await kernels.ConvertAsync(photo, query + ThroughLibvips)).Bytes;
        Assert.InRange((double)found.Length / expected.Length, 0.75, 1.2);
        // libheif writes an item for Exif data, and Millrace's own container has a single item.
        Assert.Equal(1, found.AsSpan().Count("infe"u8));
    }
}
