using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>Tests when PNG output uses a palette.</summary>
public sealed class PaletteTests(Kernels kernels)
{
    private const int PaletteKind = 3;
    private static readonly Color[] Inks = [new(250, 250, 250), new(20, 90, 200), new(230, 60, 30), new(10, 10, 10)];

    // A bar chart with slanted tops, which get antialiased edges when scaled.
    private static readonly Raster Chart =
        Raster.Paint(300, 200, (x, y) => y * 2 + (x % 50) > 300 - x ? Inks[x / 50 % 4] : Inks[0]);

    [Fact]
    public async Task Auto_WithAScaledPaletteSource_IsLossless()
    {
        var source = Raster.Paint(300, 200, (x, y) => Inks[((x * x) + (y * y)) / 900 % 4]).Encode(MagickFormat.Png8);

        ImageComparison.AssertMatches(
            await kernels.RasterAsync(source, "width=70&palette=false"), await kernels.RasterAsync(source, "width=70"),
            Tolerance.Exact);
    }

    [Theory]
    [InlineData("")]
    [InlineData("dpi=300")]
    [InlineData("progressive=true")]
    [InlineData("metadata=keep")]
    [InlineData("effort=0")]
    public async Task Auto_With256FaintColors_IsLossless(string query)
    {
        var source = Raster.Paint(
            64, 64, (x, y) => new Color((byte)(x % 4), (byte)(250 + (y % 4)), (byte)(x / 16), (byte)(y / 16)));

        Assert.Equal(0, (await kernels.RasterAsync(source.Png(), query)).Error(source));
    }

    [Fact]
    public async Task PaletteSource_WhenScaled_KeepsPalette()
    {
        var source = Chart.Encode(MagickFormat.Png8);

        var small = await kernels.ConvertAsync(source, "width=270&palette=source");
        var large = await kernels.ConvertAsync(source, "width=270&palette=false");

        Assert.Equal((PaletteKind, 2), (small.Bytes[25], large.Bytes[25]));
        Assert.True(small.Bytes.Length < large.Bytes.Length, $"{small.Bytes.Length}, {large.Bytes.Length} bytes");
        Assert.True(Raster.From(small.Bytes).Error(Raster.From(large.Bytes)) < 0.5);
    }

    [Fact]
    public async Task FewColors_ArePreservedExactlyInPalette()
    {
        var result = await kernels.ConvertAsync(PngFile.With(Chart), "");

        Assert.Equal(PaletteKind, result.Bytes[25]);
        Assert.Equal(0, Raster.From(result.Bytes).Error(Chart));
    }

    [Fact]
    public async Task Photograph_UsesPaletteOnlyOnRequest()
    {
        var photo = TestFiles.Photo("p16-fossa.jpg");

        var plain = await kernels.ConvertAsync(photo, "width=200&format=png");
        var asked = await kernels.ConvertAsync(photo, "width=200&format=png&palette=true");

        Assert.Equal((2, PaletteKind), (plain.Bytes[25], asked.Bytes[25]));
    }
}
