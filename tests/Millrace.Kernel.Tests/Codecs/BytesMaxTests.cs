using ImageMagick;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>Tests the max-bytes and dpi parameters.</summary>
public sealed class BytesMaxTests(Kernels kernels)
{
    private static readonly byte[] Png = Raster.Noise(120, 80).Png();

    [Theory]
    [InlineData("jpeg")]
    [InlineData("webp")]
    [InlineData("avif")]
    public async Task MaxBytes_LowersTheQualityNoFurtherThanNeeded(string format)
    {
        var (low, lower) = (await Bytes($"quality=40&format={format}"), await Bytes($"quality=39&format={format}"));

        var fitted = await Bytes($"quality=75&max-bytes={low.Length}&format={format}");
        var tooSmall = await Bytes($"max-bytes=1&format={format}");

        Assert.InRange(fitted.Length, lower.Length, low.Length);
        Assert.Equal(await Bytes($"quality=1&format={format}"), tooSmall);
    }

    [Fact]
    public async Task MaxBytes_WhenOutputFits_HasNoEffect() =>
        Assert.Equal(await Bytes("format=jpeg"), await Bytes("format=jpeg&max-bytes=999999"));

    [Theory]
    [InlineData("jpeg")]
    [InlineData("png")]
    [InlineData("tiff")]
    public async Task Dpi_IsWrittenToFile(string format)
    {
        using var image = new MagickImage(await Bytes($"dpi=300&format={format}"));

        Assert.Equal(300, image.Density.ChangeUnits(DensityUnit.PixelsPerInch).X, 0.5);
    }

    private async Task<byte[]> Bytes(string transform) => (await kernels.ConvertAsync(Png, transform)).Bytes;
}
