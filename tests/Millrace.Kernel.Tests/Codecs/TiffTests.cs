using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>Tests TIFF variants that scanners, Photoshop and mapping software produce.</summary>
public sealed class TiffTests(Kernels kernels)
{
    private const int Rgb = 2;
    private const int YCbCr = 6;
    private const int CieLab = 8;
    private const int IccLab = 9;
    private static readonly string[] Transforms = ["", "width=20", "crop=40,40&width=10"];
    private static readonly byte[] Brick = [200, 80, 40];

    // The same color in ITU-R BT.601 YCbCr: luma weights 0.299, 0.587 and 0.114, and chroma centered on 128.
    private static readonly byte[] BrickYCbCr = [111, 88, 191];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task YCbCr_PlanarOrInterleaved_ConvertsToRgb(bool planar)
    {
        var source = TiffFile.Plain(YCbCr, BrickYCbCr, planar).With(530, 1, 1).ToArray();

        await AssertCenterPixelAsync(new(200, 80, 40), source);
    }

    // L* 50, a* 20, b* -20 corresponds to (137, 109, 153) in sRGB.
    [Theory]
    [InlineData(CieLab, 20, 236)]
    [InlineData(IccLab, 148, 108)]
    public async Task Lab_ConvertsToRgb(int photometric, byte a, byte b) =>
        await AssertCenterPixelAsync(new(137, 109, 153), TiffFile.Plain(photometric, [128, a, b]).ToArray(), 3);

    [Fact]
    public async Task ThirtyTwoBitSamples_KeepBrightness()
    {
        byte[] pixels = [.. Enumerable.Repeat(BitConverter.GetBytes(0x6060_6060), 1600).SelectMany(pixel => pixel)];

        await AssertCenterPixelAsync(new(96, 96, 96), new TiffFile(40, 40, 1, 32, 1, pixels).ToArray());
    }

    [Fact]
    public async Task FloatGrayscale_IsTreatedAsLinearLight()
    {
        byte[] pixels = [.. Enumerable.Repeat(BitConverter.GetBytes(0.5f), 1600).SelectMany(pixel => pixel)];
        var source = new TiffFile(40, 40, 1, 32, 1, pixels).With(339, 3).ToArray();

        await AssertCenterPixelAsync(new(188, 188, 188), source);
    }

    [Fact]
    public async Task UnterminatedTextTag_IsTolerated()
    {
        var source = TiffFile.Plain(Rgb, Brick).With(306, "2020:01:01 00:00:00X"u8).With(42113, "-9999"u8).ToArray();

        await AssertCenterPixelAsync(new(200, 80, 40), source);
    }

    [Fact]
    public async Task HalfSizeSecondPage_IsNotUsedAsPyramidLevel()
    {
        var pages = TiffFile.Join(Page(400, [255, 0, 0]), Page(200, [0, 0, 255]));

        var found = await kernels.RasterAsync(pages, "width=100&format=png");

        ColorAssert.Near(ColorAssert.Red, found[50, 50]);
    }

    [Theory]
    [InlineData(34925, "LZMA")]
    [InlineData(50000, "Zstandard")]
    [InlineData(34712, "JPEG 2000")]
    public async Task UnsupportedCompression_IsNamedInError(int compression, string name)
    {
        var outcome = await kernels.TryAsync(TiffFile.Plain(Rgb, Brick).With(259, compression).ToArray(), "");

        Assert.Equal(ConversionFailure.UnsupportedFormat, outcome.Failure);
        Assert.Contains(name, outcome.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task MissingCompressedPixels_AreReportedAsDamage()
    {
        using var image = Raster.Noise(64, 64).ToMagick();
        image.HasAlpha = false;
        image.Settings.Compression = CompressionMethod.JPEG;
        var tiff = image.ToByteArray(MagickFormat.Tiff);
        var scan = tiff.AsSpan().LastIndexOf<byte>([0xFF, 0xDA]);
        tiff.AsSpan(scan + 300, 600).Clear();

        var outcome = await kernels.TryAsync(tiff, "width=20");

        outcome.Image?.Dispose();
        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }

    private static TiffFile Page(int side, byte[] color) => new(
        side, side, 3, 8, Rgb, [.. Enumerable.Repeat(color, side * side).SelectMany(pixel => pixel)]);

    private async Task AssertCenterPixelAsync(Color expected, byte[] source, int tolerance = 2)
    {
        foreach (var path in Transforms)
        {
            var found = await kernels.RasterAsync(source, path + "&format=png");
            ColorAssert.Near(expected, found[found.Width / 2, found.Height / 2], tolerance);
        }
    }
}
