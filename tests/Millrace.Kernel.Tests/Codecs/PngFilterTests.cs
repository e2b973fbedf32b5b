using System.Text;
using ImageMagick;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>Compares the size of PNG output with that of ImageMagick, which uses adaptive row filters.</summary>
public sealed class PngFilterTests(Kernels kernels)
{
    [Theory]
    [InlineData("width=300")]
    [InlineData("width=60")]
    [InlineData("width=300&grayscale=true")]
    [InlineData("width=300&palette=false")]
    public async Task Convert_Photograph_UsesFilters(string transform)
    {
        var result = await kernels.ConvertAsync(TestFiles.Photo("p2x-kodak23.jpg"), transform + "&format=png");

        Assert.InRange(result.Bytes.Length, 1, 1.1 * Recompress(result.Bytes));
    }

    [Fact]
    public async Task Convert_SmoothPhotograph_IsNoLargerThanImageMagicksResult()
    {
        var result = await kernels.ConvertAsync(TestFiles.Photo("p2x-kodak23.jpg"), "grayscale=true&format=png");

        Assert.InRange(result.Bytes.Length, 1, Recompress(result.Bytes));
    }

    [Theory]
    [InlineData("width=301")]
    [InlineData("width=288&grayscale=true")]
    [InlineData("width=303&corners=40")]
    [InlineData("width=299&corners=40&grayscale=true")]
    public async Task Convert_PhotographAtTheDefaultEffort_HasThePixelsOfLibvips(string transform)
    {
        var photo = TestFiles.Photo("p2x-kodak23.jpg");

        var result = await kernels.ConvertAsync(photo, transform + "&format=png");

        Assert.True(result.Bytes.AsSpan(0, 50).IndexOf("pHYs"u8) < 0, "libvips wrote the file.");
        var expected = await kernels.RasterAsync(photo, transform + "&format=png&dpi=72");
        Assert.True(expected.Rgba.AsSpan().SequenceEqual(Raster.From(result.Bytes).Rgba));
    }

    [Theory]
    [InlineData("", "", 3)]
    [InlineData("&background=ffffff", "", 3)]
    [InlineData("", "&palette=false", 6)]
    [InlineData("", "&palette=false&effort=9", 6)]
    [InlineData("&grayscale=true", "", 4)]
    public async Task Convert_Icon_HasThePixelsOfLibvips(string edit, string encoding, byte colorType)
    {
        var icon = """
            <svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 24 24'><path d='M2 3l19 2-7 17z' fill='#2a5'/></svg>
            """u8.ToArray();

        var result = await kernels.ConvertAsync(icon, "width=45&format=png" + edit + encoding);

        Assert.Equal(colorType, result.Bytes[25]);
        Assert.True(result.Bytes.AsSpan().IndexOf("pHYs"u8) < 0, "libvips wrote the file.");
        var expected = await kernels.RasterAsync(icon, $"width=45&format=png{edit}&palette=false&dpi=72");
        Assert.Equal(expected.Rgba, Raster.From(result.Bytes).Rgba);
    }

    [Fact]
    public async Task Convert_RowsThatFavorEachFilter_KeepsEachPixel()
    {
        // The bands are noise, horizontal ramps, vertical ramps, a smooth surface and sparse dots.
        var noise = Raster.Noise(77, 50);
        var picture = Raster.Paint(77, 50, (x, y) => (y / 10) switch
        {
            0 => noise[x, y],
            1 => noise[0, y] with { Red = (byte)(noise[0, y].Red + x) },
            2 => noise[x, 0] with { Green = (byte)(noise[x, 0].Green + y) },
            3 => new((byte)(x * y / 9), (byte)((3 * x) + y), (byte)(x * x / 20)),
            _ => (x + y) % 7 == 0 ? noise[x, y] : new(0, 0, 0),
        });

        var result = await kernels.ConvertAsync(picture.Encode(MagickFormat.Bmp3), "format=png");

        Assert.Equal(picture.Rgba, Raster.From(result.Bytes).Rgba);
    }

    [Theory]
    [InlineData(40)]
    [InlineData(400)]
    public async Task Convert_Graphic_UsesNoFilters(int height)
    {
        // Random glyphs in more colors than a palette holds. Filters would destroy the repetitions.
        var glyphs = Raster.Noise(8 * 12, 4);
        var text = Raster.Noise(50, height, seed: 2);
        var graphic = Raster.Paint(400, height, (x, y) => glyphs[(8 * (text[x / 8, y].Red % 12)) + (x % 8), y % 4]);

        var result = await kernels.ConvertAsync(graphic.Encode(MagickFormat.Png24), "");

        Assert.InRange(result.Bytes.Length, 1, 0.8 * Recompress(result.Bytes));
    }

    [Theory]
    [InlineData(true, 1.3)]
    [InlineData(false, 1.1)]
    public async Task Convert_FlatImageOrGradient_HasThePixelsAndAboutTheSizeOfTheSameEffort(bool isFlat, double ratio)
    {
        var drawing = Encoding.UTF8.GetBytes(
            $"""
            <svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 24 24'><linearGradient id='a' y2='1'>
            <stop stop-color='#147'/><stop offset='1' stop-color='#fc8'/></linearGradient>
            <radialGradient id='b'><stop stop-color='#fff9'/><stop offset='1' stop-color='#fff0'/></radialGradient>
            <circle cx='12' cy='12' r='9' fill='#2a5'/><g opacity='{(isFlat ? 0 : 1)}'>
            <rect width='24' height='24' fill='url(#a)'/><rect width='24' height='24' fill='url(#b)'/></g></svg>
            """);

        var result = await kernels.ConvertAsync(drawing, "width=701&format=png&palette=false");

        var expected = await kernels.ConvertAsync(drawing, "width=701&format=png&palette=false&effort=6");
        Assert.True(Raster.From(expected.Bytes).Rgba.AsSpan().SequenceEqual(Raster.From(result.Bytes).Rgba));
        Assert.NotEqual(expected.Bytes.Length, result.Bytes.Length);
        Assert.InRange(result.Bytes.Length, 1, ratio * expected.Bytes.Length);
    }

    [Theory]
    [InlineData(256, MagickFormat.Png24, 3)]
    [InlineData(257, MagickFormat.Png24, 2)]
    [InlineData(256, MagickFormat.Png32, 3)]
    [InlineData(257, MagickFormat.Png32, 6)]
    public async Task Convert_SinglePixelsBetweenRuns_CountsEachColor(int colors, MagickFormat format, byte colorType)
    {
        // Each row has a color of its own in another column.
        var background = format == MagickFormat.Png32 ? ColorAssert.Clear : ColorAssert.Black;
        var picture = Raster.Paint(260, colors - 1, (x, y) => x == y ? new(0, (byte)y, 9) : background);

        var result = await kernels.ConvertAsync(picture.Encode(format), "flip=horizontal");

        Assert.Equal(colorType, result.Bytes[25]);
        Assert.Equal(Raster.Paint(260, colors - 1, (x, y) => picture[259 - x, y]).Rgba, Raster.From(result.Bytes).Rgba);
    }

    private static int Recompress(byte[] png)
    {
        using var image = new MagickImage(png);
        image.Settings.SetDefine(MagickFormat.Png, "compression-level", "6");
        image.Settings.SetDefine(MagickFormat.Png, "compression-filter", "5");
        return image.ToByteArray(MagickFormat.Png).Length;
    }
}
