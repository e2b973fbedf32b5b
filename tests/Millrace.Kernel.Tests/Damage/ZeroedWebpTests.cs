using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Damage;

/// <summary>libwebp decodes zeros to noise, and reports an error only if it runs out of data.</summary>
public sealed class ZeroedWebpTests(Kernels kernels)
{
    private static readonly Raster Photo = Raster.From(TestFiles.Photo("p2x-kodak5.jpg")).Crop(200, 100, 256, 192);

    [Theory]
    [InlineData(20, 30)]
    [InlineData(40, 50)]
    [InlineData(50, 55)]
    [InlineData(60, 80)]
    [InlineData(30, 100)]
    [InlineData(50, 100)]
    [InlineData(70, 100)]
    [InlineData(90, 100)]
    public async Task ZeroedRange_IsDamagedInEveryRequest(int fromPercent, int toPercent)
    {
        var webp = Photo.Encode(MagickFormat.WebP, quality: 75);
        webp.AsSpan((webp.Length * fromPercent / 100)..(webp.Length * toPercent / 100)).Clear();

        var verdicts = await Verdicts.CollectAsync(kernels, webp);

        Assert.All(verdicts.Values, verdict => Assert.Equal(Verdicts.Damaged, verdict));
    }

    [Fact]
    public async Task ZeroedFrame_MattersOnlyIfItIsUsed()
    {
        using var frames = new MagickImageCollection([Raster.Noise(256, 192).ToMagick(), Photo.ToMagick()]);
        var intact = frames.ToByteArray(MagickFormat.WebP);
        foreach (var zeros in (int[])[2_000, 4_000, 6_000, 8_000])
        {
            var webp = intact.ToArray();
            webp.AsSpan(^zeros).Clear();

            Assert.Equal(ConversionFailure.Damaged, (await kernels.TryAsync(webp, "format=webp")).Failure);
            await kernels.ConvertAsync(webp, "animation=first");
        }
    }

    [Fact]
    public async Task FlatArea_ThatIsEncodedAsZeros_IsAccepted()
    {
        var image = Raster.Paint(1600, 1600, (x, y) => x < 256 && y < 192 ? Photo[x, y] : ColorAssert.White);
        var webp = image.Encode(MagickFormat.WebP, quality: 75);

        Assert.True(webp.AsSpan().IndexOf(new byte[64]) > 0);
        await kernels.ConvertAsync(webp, "width=40&format=jpeg");
    }
}
