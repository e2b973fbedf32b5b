using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>Tests WebP files whose declared length differs from their actual length.</summary>
public sealed class WebpTests(Kernels kernels)
{
    private static readonly Raster Noise = Raster.Noise(40, 30);

    [Fact]
    public async Task RiffSize_ThatIncludesHeader_IsTolerated()
    {
        var source = Encoded();
        source[4] += 8;

        Assert.Equal(0, (await kernels.RasterAsync(source, "format=png")).Error(Noise));
    }

    [Fact]
    public async Task TruncatedPixels_AreReportedAsDamage()
    {
        var outcome = await kernels.TryAsync(Encoded()[..^40], "width=20");

        outcome.Image?.Dispose();
        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }

    private static byte[] Encoded()
    {
        using var image = Noise.ToMagick();
        image.Settings.SetDefine(MagickFormat.WebP, "lossless", true);
        return image.ToByteArray(MagickFormat.WebP);
    }
}
