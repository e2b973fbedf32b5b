using ImageMagick;
using Millrace.Imaging.Formats;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>Tests encoder-specific options, auto-quality and or-format.</summary>
public sealed class EncodingDetailTests(Kernels kernels)
{
    private static readonly Raster Drawing = Raster.Paint(
        200, 200, (x, y) => (x / 3 + y / 3) % 2 == 0 ? ColorAssert.White : ColorAssert.Black);

    // Setting dpi forces the libvips path. The JPEG fast path would produce different bytes.
    private const string Small = "width=200&dpi=72";

    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");

    [Theory]
    [InlineData("jpeg", "trellis=true")]
    [InlineData("jpeg", "quant-table=3")]
    [InlineData("jpeg&progressive=true", "optimize-scans=true")]
    [InlineData("jpeg", "subsampling=off")]
    [InlineData("jpeg&quality=95", "subsampling=on")]
    [InlineData("avif", "subsampling=off")]
    [InlineData("webp", "near-lossless=true")]
    [InlineData("png", "colors=16")]
    public async Task EncoderOption_ChangesBytesButNotAppearance(string format, string detail)
    {
        var plain = await kernels.ConvertAsync(Photo, $"{Small}&format={format}");

        var found = await kernels.ConvertAsync(Photo, $"{Small}&format={format}&{detail}");

        Assert.NotEqual(plain.Bytes, found.Bytes);
        Assert.InRange(Raster.From(found.Bytes).Error(Raster.From(plain.Bytes)), 0, 16);
    }

    [Fact]
    public async Task Deringing_WithDrawing_ChangesOutput() => Assert.NotEqual(
        (await kernels.ConvertAsync(Drawing.Png(), "format=jpeg&quality=50")).Bytes,
        (await kernels.ConvertAsync(Drawing.Png(), "format=jpeg&quality=50&deringing=true")).Bytes);

    [Theory]
    [InlineData("", "2x2,1x1,1x1")]
    [InlineData("&subsampling=off", "1x1,1x1,1x1")]
    [InlineData("&quality=95", "1x1,1x1,1x1")]
    [InlineData("&quality=95&subsampling=on", "2x2,1x1,1x1")]
    public async Task Subsampling_IsWrittenToJpeg(string detail, string factors)
    {
        using var image = new MagickImage((await kernels.ConvertAsync(Photo, "width=64&format=jpeg" + detail)).Bytes);

        Assert.Equal(factors, image.GetAttribute("jpeg:sampling-factor"));
    }

    [Theory]
    [InlineData("format=png&depth=keep", 16)]
    [InlineData("format=png&depth=keep&width=16&rotate=90", 16)]
    [InlineData("format=tiff&depth=keep", 16)]
    [InlineData("format=avif&depth=keep", 10)]
    [InlineData("format=png", 8)]
    [InlineData("format=png&depth=keep&blur=1", 8)]
    [InlineData("format=jpeg&depth=keep", 8)]
    public async Task Depth_With16BitSource_IsKeptWhereSupported(string transform, int bits)
    {
        var noise = Raster.Noise(32, 32);

        var found = await kernels.ConvertAsync(PngFile.Rgb16(noise), transform);
        var alpha = await kernels.ConvertAsync(PngFile.Rgba16(noise), transform);

        Assert.Equal((bits, bits), (await DepthAsync(found), await DepthAsync(alpha)));
        if (transform.StartsWith("format=png&depth=keep", StringComparison.Ordinal) && bits == 16 && found.Width == 32)
            Assert.InRange(Raster.From(found.Bytes).Error(noise), 0, 1);
    }

    private async Task<int> DepthAsync(Result result)
    {
        if (result.Format == ImageFormat.Tiff)
            result = await kernels.ConvertAsync(result.Bytes, "format=png&depth=keep");
        return result.Format switch
        {
            ImageFormat.Png => result.Bytes[24],
            // In the av1C box, the second bit of the third byte is set if the depth exceeds 8 bits.
            ImageFormat.Avif => (result.Bytes[result.Bytes.AsSpan().IndexOf("av1C"u8) + 6] & 0x40) == 0 ? 8 : 10,
            _ => 8,
        };
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    [InlineData(16)]
    [InlineData(256)]
    public async Task Colors_LimitsPngPaletteSize(int colors)
    {
        using var image = new MagickImage(
            (await kernels.ConvertAsync(Photo, $"width=64&format=png&colors={colors}")).Bytes);

        Assert.Equal(ClassType.Pseudo, image.ClassType);
        Assert.InRange((int)image.TotalColors, Math.Min(colors, 2), colors);
    }

    [Theory]
    [InlineData("jpeg")]
    [InlineData("webp")]
    public async Task AutoQuality_WithHigherDssim_ProducesSmallerFile(string format)
    {
        var like = await kernels.ConvertAsync(Photo, $"{Small}&format={format}&auto-quality=dssim,0.005,1,100");
        var unlike = await kernels.ConvertAsync(Photo, $"{Small}&format={format}&auto-quality=dssim,0.05,1,100");
        var highest = await kernels.ConvertAsync(Photo, $"{Small}&format={format}&auto-quality=dssim,0.0001,30,40");

        Assert.True(like.Bytes.Length > 1.5 * unlike.Bytes.Length, $"{like.Bytes.Length}, {unlike.Bytes.Length}");
        var at40 = await kernels.ConvertAsync(Photo, $"{Small}&format={format}&quality=40");
        Assert.Equal(at40.Bytes, highest.Bytes);
    }

    [Fact]
    public async Task AutoQuality_BySize_StaysWithinQualityBounds()
    {
        var lowest = await kernels.ConvertAsync(Photo, $"{Small}&quality=60");
        var wanted = await kernels.ConvertAsync(Photo, $"{Small}&quality=70");

        var small = await kernels.ConvertAsync(Photo, $"{Small}&auto-quality=size,1,60,90");
        var fitting = await kernels.ConvertAsync(
            Photo, $"{Small}&auto-quality=size,{wanted.Bytes.Length},60,90");

        Assert.Equal(lowest.Bytes, small.Bytes);
        Assert.InRange(fitting.Bytes.Length, wanted.Bytes.Length - 200, wanted.Bytes.Length);
    }

    [Fact]
    public async Task OrFormat_PicksSmallestFormatThatPreservesContent()
    {
        var drawing = Drawing.Png();
        var clear = Raster.Paint(200, 200, (x, _) => x < 100 ? ColorAssert.Clear : ColorAssert.Blue).Png();

        Assert.Equal(ImageFormat.Png, await FormatAsync(drawing, "format=jpeg&or-format=png"));
        Assert.Equal(ImageFormat.Jpeg, await FormatAsync(Photo, $"{Small}&format=jpeg&or-format=png"));
        Assert.Equal(ImageFormat.Webp, await FormatAsync(Photo, $"{Small}&format=jpeg&or-format=png,webp"));
        var found = await kernels.ConvertAsync(clear, "format=jpeg&or-format=png");
        Assert.Equal((ImageFormat.Png, 0), (found.Format, Raster.From(found.Bytes)[5, 5].Alpha));
    }

    private async Task<ImageFormat> FormatAsync(byte[] source, string transform) =>
        (await kernels.ConvertAsync(source, transform)).Format;
}
