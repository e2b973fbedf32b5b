using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>
/// Tests the size of GIF output, and truncated files, which are damaged only if pixel data is missing.
/// </summary>
public sealed class GifTests(Kernels kernels)
{
    private static readonly byte[] Whole = Raster.Noise(64, 48).Encode(MagickFormat.Gif);

    [Fact]
    public async Task ScaledRecording_DoesNotGrow()
    {
        Color[] colors = [ColorAssert.White, ColorAssert.Black, ColorAssert.Red, ColorAssert.Blue, ColorAssert.Green];
        using var frames = new MagickImageCollection(Enumerable.Range(0, 8).Select(frame => Raster.Paint(
            480, 270, (x, y) =>
                colors[Math.Abs(x - (50 * frame)) + Math.Abs(y - 99) < 20 ? 4 : ((x / 7) + (y / 5 * (x / 90))) % 4])
            .ToMagick()));
        frames.Quantize();
        frames.OptimizePlus();
        var source = frames.ToByteArray(MagickFormat.Gif);

        var scaled = await kernels.ConvertAsync(source, "width=400");
        var gray = await kernels.RasterAsync(source, "width=400&grayscale=true");

        Assert.InRange(scaled.Bytes.Length, 1, 2 * source.Length);
        Assert.All(gray.Rgba.Chunk(4), pixel => Assert.InRange(pixel[0] - pixel[2], -1, 1));
    }

    [Theory]
    [InlineData("")]
    [InlineData(";")]
    public async Task MissingTerminator_IsTolerated(string trailer)
    {
        byte[] open = [.. Whole[..^2], .. trailer.Select(letter => (byte)letter)];

        var found = await kernels.RasterAsync(open, "format=png");

        Assert.Equal(0, found.Error(Raster.From(Whole)));
    }

    [Fact]
    public async Task MissingPixels_AreReportedAsDamage()
    {
        var frame = Whole.AsSpan().LastIndexOf<byte>([0x2C, 0, 0, 0, 0, 64, 0, 48, 0]);
        Assert.Equal(0, Whole[frame + 9] & 0x80);
        var block = frame + 11;
        while (Whole[block + 1 + Whole[block]] != 0) block += 1 + Whole[block];

        var outcome = await kernels.TryAsync(Whole[..block], "format=png");

        outcome.Image?.Dispose();
        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }
}
