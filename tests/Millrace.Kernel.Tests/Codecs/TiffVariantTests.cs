using System.Buffers.Binary;
using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Info;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>Tests the TIFF files that libvips alone rejects or misreads. ImageMagick writes most of them.</summary>
[Trait("Suite", "engines")]
public sealed class TiffVariantTests(Kernels kernels)
{
    private const int Width = 101;
    private const int Height = 70;
    private const string Gray = "-colorspace Gray ";
    private const string Float = "-define quantum:format=floating-point -compress zip ";
    private const string Tiles = "-define tiff:tile-geometry=32x32 ";
    private const string Ellipse = "-alpha set -channel A -fx hypot(i-50,j-35)<30 +channel ";

    private static readonly ExternalTool Magick = new("convert", "imagemagick");

    private static readonly Raster Picture = Raster.Paint(
        Width, Height, (x, y) => new Color((byte)(20 + (2 * x)), (byte)(30 + (3 * y)), (byte)(220 - x - y)));

    [Theory]
    [InlineData("-depth 10")]
    [InlineData("-depth 12 -compress lzw -define tiff:endian=msb -define tiff:rows-per-strip=8")]
    [InlineData("-depth 14 -compress zip")]
    [InlineData("-depth 12 -define tiff:tile-geometry=256x256")]
    [InlineData(Gray + "-depth 12")]
    [InlineData(Gray + "-depth 11")]
    [InlineData(Ellipse + "-depth 12")]
    [InlineData(Ellipse + Gray + "-depth 4")]
    [InlineData("-type TrueColor -depth 4")]
    [InlineData(Tiles + "-interlace plane")]
    [InlineData(Tiles + "-interlace plane -depth 16 -compress zip")]
    [InlineData(Tiles + "-interlace plane -depth 12")]
    [InlineData(Tiles + Ellipse + "-interlace plane")]
    [InlineData(Tiles + Ellipse + "-blur 0x4 -interlace plane -depth 16 -define tiff:alpha=associated")]
    [InlineData(Ellipse + "-depth 32")]
    public async Task DepthOrLayout_GivesThePicture(string options)
    {
        foreach (var container in (string[])["tiff", "tiff64"])
        {
            var tiff = Write(options, container);

            await AssertPictureAsync(Read(tiff), tiff);
        }
    }

    // ImageMagick does not invert this depth.
    [Fact]
    public async Task TwelveBits_WhereZeroIsWhite_AreInverted()
    {
        var tiff = new TiffFile(2, 1, 1, 12, 0, [0x00, 0x0C, 0x00]).ToArray();

        var found = await kernels.RasterAsync(tiff, "format=png");

        Assert.Equal([255, 63], [found[0, 0].Red, found[1, 0].Red], (a, b) => Math.Abs(a - b) <= 1);
    }

    // The lowest number is black, or white if the file is inverted, and zero is the middle.
    [Theory]
    [InlineData(16, 2, 3)]
    [InlineData(16, 2, 4)]
    [InlineData(16, 1, 1)]
    [InlineData(16, 0, 1)]
    [InlineData(8, 2, 3)]
    [InlineData(8, 1, 1)]
    [InlineData(32, 2, 3)]
    public async Task SignedSamples_UseTheirWholeRange(int bits, int photometric, int channels)
    {
        var expected = Raster.Paint(
            Width, Height, (x, y) => channels == 1 ? new((byte)(2 * x), (byte)(2 * x), (byte)(2 * x)) : Picture[x, y]);
        var samples = expected.Rgba.Where((_, i) => i % 4 < channels).Select(each => photometric == 0 ? ~each : each);
        var data = samples.SelectMany(each => Enumerable.Repeat((byte)each, (bits / 8) - 1).Append((byte)(each - 128)));
        var page = new TiffFile(Width, Height, channels, bits, photometric, [.. data])
            .With(339, [.. Enumerable.Repeat(2, channels)]);
        if (channels == 4) page.With(338, 2);

        await AssertPictureAsync(expected, page.ToArray());
    }

    [Theory]
    [InlineData("-depth 8")]
    [InlineData("-depth 16")]
    [InlineData("-depth 32")]
    [InlineData(Ellipse + "-depth 16")]
    [InlineData(Gray + "-depth 16")]
    public async Task UnsignedSamples_ThatImageMagickDeclaresAsSigned_GiveThePicture(string options)
    {
        var tiff = Write(options + " -define quantum:format=signed", "tiff");

        await AssertPictureAsync(Read(Write(options, "tiff")), tiff);
    }

    [Theory]
    [InlineData(12, 2)]
    [InlineData(16, 1)]
    public async Task SignedSamples_ThatArePackedOrPremultiplied_AreNamed(int bits, int alphaKind)
    {
        var page = new TiffFile(8, 8, 4, bits, 2, new byte[512]).With(339, 2, 2, 2, 2).With(338, alphaKind);

        var outcome = await kernels.TryAsync(page.ToArray(), "");

        Assert.Equal(ConversionFailure.UnsupportedFormat, outcome.Failure);
        Assert.Contains("signed", outcome.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Float + "-depth 32", "linear")]
    [InlineData(Float + "-depth 32", "sRGB")]
    [InlineData(Float + "-depth 16", "P3")]
    [InlineData(Float + Ellipse + "-depth 32", "sRGB")]
    [InlineData(Float + Gray + "-depth 32", "gray")]
    [InlineData("-depth 32", "P3")]
    [InlineData(Gray + "-depth 32", "gray")]
    public async Task WideSamples_FollowTheirProfile(string options, string name)
    {
        var profile = name switch
        {
            "linear" => TestIccProfiles.LinearSrgb(),
            "gray" => TestIccProfiles.LinearGray(),
            "P3" => TestIccProfiles.P3NamedSrgb(),
            _ => TestIccProfiles.SrgbUnnamed(),
        };
        (string, byte[])[] files = [("a.png", Png()), ("a.icc", profile), ("s.icc", TestIccProfiles.SrgbUnnamed())];
        var tiff = Magick.RunOnFiles(files, "a.tif", $"a.png {options} -profile a.icc a.tif".Split(' '));
        var expected = Magick.RunOnFiles(
            [.. files, ("a.tif", tiff)], "b.png", "a.tif -profile s.icc -strip png32:b.png".Split(' '));

        await AssertPictureAsync(Raster.From(expected), tiff);
    }

    [Theory]
    [InlineData("", "tiff")]
    [InlineData("", "tiff64")]
    [InlineData(Gray, "tiff")]
    [InlineData("-depth 16 ", "tiff")]
    [InlineData("-colorspace CMYK ", "tiff")]
    public async Task SavedSelection_IsNotTransparency(string options, string container)
    {
        var tiff = Write(Ellipse + options + "-define tiff:alpha=unspecified", container);

        await AssertPictureAsync(await kernels.RasterAsync(Write(options + "-alpha off"), "format=png"), tiff);
        Assert.False((await kernels.DescribeAsync(tiff, new(InfoParts.Alpha, 0, 0, 0))).HasAlpha);
        Assert.False(ContentHeuristics.MayBeTransparent(tiff, Imaging.Formats.ImageFormat.Tiff));
    }

    [Theory]
    [InlineData(2, new byte[] { 200, 80, 40, 0, 128 }, new[] { 0, 2 }, 200, 128)]
    [InlineData(1, new byte[] { 90, 0, 0 }, new[] { 0, 0 }, 90, 255)]
    [InlineData(8, new byte[] { 128, 20, 236, 128 }, new[] { 2 }, 137, 128)]
    public async Task ExtraSamples_OnlyAlphaIsTransparency(
        int photometric, byte[] pixel, int[] kinds, int red, int alpha)
    {
        var tiff = TiffFile.Plain(photometric, pixel).With(338, kinds).ToArray();

        var found = (await kernels.RasterAsync(tiff, "width=20&format=png"))[9, 9];

        Assert.Equal(red, found.Red, 3.0);
        Assert.Equal(alpha, found.Alpha);
    }

    [Theory]
    [InlineData("204x98", 101, 146)]
    [InlineData("204x196", 101, 73)]
    [InlineData("300x600", 202, 70)]
    public async Task NonSquarePixels_AreStretched(string density, int width, int height)
    {
        var tiff = Write($"-units PixelsPerInch -density {density}");
        var header = HeaderProbe.Read(tiff).Value!;

        await AssertPictureAsync(Read(tiff, $"-filter triangle -resize {width}x{height}! "), tiff);
        Assert.Equal((width, height), (header.Width, header.Height));
        using var result = new MagickImage((await kernels.ConvertAsync(tiff, "")).Bytes);
        Assert.Equal(result.Density.X, result.Density.Y, 0.1);
    }

    [Fact]
    public async Task Fax_HasTheShapeOfItsPaper()
    {
        var fax = Write("-resize 1728x1078! -monochrome -units PixelsPerInch -density 204x98 -compress fax");

        var result = await kernels.ConvertAsync(fax, "width=600&format=png");

        Assert.Equal((600, 779), (result.Width, result.Height));
    }

    [Fact]
    public async Task Previews_AreNotPages()
    {
        var tiff = TiffFile.Join(Preview(), Page(Picture), Preview(), TiffFile.Plain(8, [128, 20, 236]));

        await AssertPictureAsync(Picture, tiff);
        Assert.Equal(new(Imaging.Formats.ImageFormat.Tiff, Width, Height, 2), HeaderProbe.Read(tiff).Value);
        ColorAssert.Near(new(137, 109, 153), (await kernels.RasterAsync(tiff, "page=1&format=png"))[9, 9], 3);
        Assert.Equal(Height + 40, (await kernels.ConvertAsync(tiff, "pages=2")).Height);

        static TiffFile Preview() => TiffFile.Plain(2, [0, 0, 0]).WithLongs(254, 1);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task OldStyleJpeg_GivesThePicture(bool hasPointer)
    {
        var jpeg = Picture.Encode(MagickFormat.Jpeg, 85);
        var page = new TiffFile(Width, Height, 3, 8, 6, jpeg).With(259, 6).With(512, 1);
        // The pixels follow the file's header of 8 bytes.
        if (hasPointer) page.WithLongs(513, 8).WithLongs(514, jpeg.Length);

        await AssertPictureAsync(Raster.From(jpeg), page.ToArray());
    }

    [Theory]
    [InlineData(8, 6, 1, "old-style JPEG")]
    [InlineData(12, 7, 1, "12 bits")]
    [InlineData(12, 1, 2, "12 bits")]
    [InlineData(24, 1, 1, "24 bits")]
    [InlineData(64, 1, 1, "64 bits")]
    public async Task UnreadableVariant_IsNamedOnEveryPage(int bits, int compression, int planes, string name)
    {
        var page = new TiffFile(8, 8, 3, bits, 2, new byte[600]).With(259, compression).With(284, planes);

        var first = await kernels.TryAsync(page.ToArray(), "");
        var second = await kernels.TryAsync(TiffFile.Join(Page(Picture), page), "page=1");

        Assert.All([first, second], outcome =>
        {
            Assert.Equal(ConversionFailure.UnsupportedFormat, outcome.Failure);
            Assert.Contains(name, outcome.Reason, StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData("-depth 12 -compress zip")]
    [InlineData(Tiles + "-interlace plane -compress zip")]
    public async Task CorruptPixels_AreReportedAsDamage(string options)
    {
        var tiff = Write(options + " -define tiff:endian=lsb");
        var directory = BinaryPrimitives.ReadInt32LittleEndian(tiff.AsSpan(4));
        tiff.AsSpan((directory / 2)..directory).Fill(0xFF);

        Assert.Equal(ConversionFailure.Damaged, (await kernels.TryAsync(tiff, "crop=0,0,9,9")).Failure);
    }

    private static byte[] Png() => Picture.Encode(MagickFormat.Png24);

    private static TiffFile Page(Raster picture) =>
        new(picture.Width, picture.Height, 3, 8, 2, [.. picture.Rgba.Where((_, i) => i % 4 < 3)]);

    private static byte[] Write(string options, string container = "tiff") =>
        Magick.Run(Png(), "a.png", "a.tif", $"a.png -compress none {options} {container}:a.tif".Split(' '));

    private static Raster Read(byte[] tiff, string options = "") =>
        Raster.From(Magick.Run(tiff, "a.tif", "a.png", $"a.tif {options}-strip png32:a.png".Split(' ')));

    // Each request reads the pixels in another way.
    private async Task AssertPictureAsync(Raster expected, byte[] tiff)
    {
        var close = new Tolerance(Mean: 1, Region: 3, Border: 3);
        ImageComparison.AssertMatches(expected, await kernels.RasterAsync(tiff, "format=png"), close);
        ImageComparison.AssertMatches(
            expected.Crop(30, 20, 40, 30), await kernels.RasterAsync(tiff, "crop=30,20,40,30&format=png"), close);
        const string Small = "width=40&format=jpeg&quality=95";
        ImageComparison.AssertMatches(
            await kernels.RasterAsync(expected.Png(), Small), await kernels.RasterAsync(tiff, Small), Tolerance.Lossy);
    }
}
