using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>Tests truncated GIF files, which count as damaged only if pixel data is missing.</summary>
public sealed class GifTests(Kernels kernels)
{
    private static readonly byte[] Whole = Raster.Noise(64, 48).Encode(MagickFormat.Gif);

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
