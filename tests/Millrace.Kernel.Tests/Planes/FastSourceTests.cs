using ImageMagick;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Planes;

/// <summary>Tests that the fast path decodes PNG, TIFF, WebP, AVIF and HEIC as the libvips pipeline does.</summary>
public sealed class FastSourceTests(Kernels kernels)
{
    private const string Query = "width=61&format=jpeg&quality=98";

    // No effect on the colors, but the fast path does not support this option.
    private const string ThroughLibvips = "&trim=0&trim-color=123456";

    private static readonly ExternalTool Avifenc = new("avifenc", "libavif-bin");

    private static readonly Raster Picture = Raster.Paint(256, 130, (x, y) => new Color(
        (byte)x, (byte)(30 + (y * 3 / 2)), (byte)(120 + (60 * Math.Sin(x / 23.0) * Math.Cos(y / 17.0)))));

    private static readonly byte[] Png = Picture.Encode(MagickFormat.Png24);

    [Theory]
    [InlineData("-y 420")]
    [InlineData("-y 422 -r limited")]
    [InlineData("-y 444 --cicp 12/13/6")]
    [InlineData("-y 400")]
    [InlineData("-y 420 --irot 1")]
    [InlineData("-y 420 --irot 2 --imir 1")]
    [InlineData("-y 420 --irot 3 --imir 0")]
    [InlineData("-y 420 --irot 3 --imir 1")]
    [InlineData("-y 420 --crop 0,0,200,100")]
    [Trait("Suite", "engines")]
    public Task Avif_MatchesLibvips(string options) => AssertMatchesAsync(Avif(Png, options), isFast: true);

    [Fact]
    [Trait("Suite", "engines")]
    public Task AvifGrid_MatchesLibvips() =>
        AssertMatchesAsync(
            Avif(Picture.Crop(0, 0, 256, 128).Encode(MagickFormat.Png24), "-y 420 -g 4x2"), isFast: true);

    [Theory]
    [InlineData("-d 10")]
    [InlineData("--cicp 1/13/1")]
    [InlineData("--crop 20,10,200,100")]
    [Trait("Suite", "engines")]
    public Task Avif_WithUnsupportedFeature_UsesLibvips(string options) =>
        AssertMatchesAsync(Avif(Png, options), isFast: false);

    [Theory]
    [InlineData("-p chroma=420")]
    [InlineData("-p chroma=444 --full_range_flag=0")]
    [Trait("Suite", "engines")]
    public Task Heic_WithOddSize_MatchesLibvips(string options) => AssertMatchesAsync(
        Encoders.Heic(Picture.Crop(0, 0, 255, 129).Encode(MagickFormat.Png24), ["-q", "90", .. options.Split(' ')]),
        isFast: true);

    [Fact]
    [Trait("Suite", "engines")]
    public Task Heic_WithProfileAndRotation_MatchesLibvips() => AssertMatchesAsync(
        HeicFile.Rotated(Encoders.Heic(PngFile.Colored(Picture, TestIccProfiles.P3NamedSrgb()), "-q", "90"), 3),
        isFast: true);

    // ImageMagick takes the filter type from the last digit of the quality, and chooses it for each row if that is 5.
    [Theory]
    [InlineData(MagickFormat.Png24)]
    [InlineData(MagickFormat.Png32)]
    public async Task Png_WithAnyFilter_GivesTheSameBytes(MagickFormat format)
    {
        var noise = Raster.Noise(131, 67);
        var expected = await kernels.ConvertAsync(noise.Encode(format, 90), Query);

        foreach (var quality in (uint[])[91, 92, 93, 94, 95])
            Assert.Equal(expected.Bytes, (await kernels.ConvertAsync(noise.Encode(format, quality), Query)).Bytes);

        await AssertMatchesAsync(Picture.Encode(format), isFast: true);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Suite", "engines")]
    public async Task Webp_WithOddSize_MatchesLibvips(bool isTurned)
    {
        var odd = Picture.Crop(0, 0, 255, 129);
        var source = isTurned ? Oriented.Jpeg(odd, 6) : PngFile.Colored(odd, TestIccProfiles.P3NamedSrgb());
        var webp =
            await kernels.ConvertAsync(source, "format=webp&quality=95&metadata=keep&color=keep&auto-orient=false");

        await AssertMatchesAsync(webp.Bytes, isFast: true);
        Assert.Equal(isTurned, (await kernels.ConvertAsync(webp.Bytes, Query)).Height > 61);
    }

    [Theory]
    [InlineData("plain", true)]
    [InlineData("tiled", true)]
    [InlineData("gray", true)]
    [InlineData("turned", true)]
    [InlineData("mirrored", true)]
    [InlineData("profile", true)]
    [InlineData("deep", false)]
    [InlineData("alpha", false)]
    public Task Tiff_MatchesLibvips(string kind, bool isFast)
    {
        using var image = new MagickImage(Png);
        image.Settings.Compression = CompressionMethod.LZW;
        image.Depth = kind == "deep" ? 16u : 8u;
        if (kind == "tiled") image.Settings.SetDefine(MagickFormat.Tiff, "tile-geometry", "48x48");
        if (kind == "gray") image.Grayscale();
        if (kind == "turned") image.Orientation = Orientation.RightTop;
        if (kind == "mirrored") image.Orientation = Orientation.TopRight;
        if (kind == "profile") image.SetProfile(new ColorProfile(TestIccProfiles.P3NamedSrgb()));
        image.HasAlpha = kind == "alpha";
        return AssertMatchesAsync(image.ToByteArray(MagickFormat.Tiff), isFast);
    }

    [Fact]
    public async Task Tiff_InCmyk_UsesLibvips()
    {
        using var image = new MagickImage(Png) { ColorSpace = ColorSpace.CMYK };

        Assert.False((await kernels.ConvertAsync(image.ToByteArray(MagickFormat.Tiff), Query)).Route.ScalesPlanes);
    }

    // libvips decodes the tiles. The flat rows give long LZW strings, and the noise fills the table.
    [Theory]
    [InlineData(CompressionMethod.NoCompression, 1, 1000, false)]
    [InlineData(CompressionMethod.LZW, 1, 1000, false)]
    [InlineData(CompressionMethod.LZW, 2, 7, false)]
    [InlineData(CompressionMethod.LZW, 2, 1, true)]
    [InlineData(CompressionMethod.Zip, 2, 32, false)]
    [InlineData(CompressionMethod.RLE, 1, 32, false)]
    public async Task Tiff_InStrips_GivesTheBytesOfTiles(
        CompressionMethod compression, int predictor, int rows, bool isGray)
    {
        var noise = Raster.Noise(131, 67);
        using var image = Raster.Paint(131, 67, (x, y) => y < 20 ? noise[0, y / 9] : noise[x, y]).ToMagick();
        (image.HasAlpha, image.Depth, image.Settings.Compression) = (false, 8, compression);
        if (isGray) image.Grayscale();
        image.Settings.SetDefine(MagickFormat.Tiff, "predictor", predictor);
        image.Settings.SetDefine(MagickFormat.Tiff, "rows-per-strip", rows);
        var strips = image.ToByteArray(MagickFormat.Tiff);
        image.Settings.SetDefine(MagickFormat.Tiff, "tile-geometry", "48x48");

        var found = await kernels.ConvertAsync(strips, Query);

        Assert.Equal(predictor == 2, TiffStrips.Read(strips, 67, isGray ? 1 : 3)!.HasPredictor);
        Assert.Equal((await kernels.ConvertAsync(image.ToByteArray(MagickFormat.Tiff), Query)).Bytes, found.Bytes);
    }

    [Fact]
    public Task Webp_Lossless_UsesLibvips() =>
        AssertMatchesAsync(Picture.Encode(MagickFormat.WebP, 100), isFast: false);

    [Fact]
    public Task Png_WithProfile_MatchesLibvips() =>
        AssertMatchesAsync(PngFile.Colored(Picture, TestIccProfiles.P3NamedSrgb()), isFast: true);

    [Theory]
    [InlineData(1)]
    [InlineData(6)]
    public async Task Png_WithExif_MatchesLibvips(int orientation)
    {
        var png = await kernels.ConvertAsync(
            Oriented.Jpeg(Picture, orientation), "format=png&palette=false&metadata=keep&auto-orient=false");

        Assert.True(png.Bytes.AsSpan().IndexOf("eXIf"u8) > 0);
        await AssertMatchesAsync(png.Bytes, isFast: true);
    }

    [Fact]
    [Trait("Suite", "engines")]
    public async Task TransparentSources_UseLibvips()
    {
        var png = Raster.Paint(256, 130, (x, y) => Picture[x, y] with { Alpha = (byte)(y < 100 ? 255 : 0) }).Png();

        foreach (var source in (byte[][])[png, Avif(png, "-y 420"), Encoders.Heic(png, "-q", "90")])
            await AssertMatchesAsync(source, isFast: false);
    }

    // libvips scales the same pixels if they have 16 bits.
    [Theory]
    [InlineData(MagickFormat.Png32, 61)]
    [InlineData(MagickFormat.Tiff, 200)]
    public async Task TransparentImage_IsScaledAsByLibvips(MagickFormat format, int width)
    {
        var picture = Raster.Paint(
            255, 129, (x, y) => Picture[x, y] with { Alpha = (byte)(150 + (100 * Math.Sin((x + y) / 5.0))) });
        var query = $"width={width}&format=png&palette=false";

        var found = await kernels.RasterAsync(picture.Encode(format), query);

        ImageComparison.AssertMatches(await kernels.RasterAsync(PngFile.Rgba16(picture), query), found, new(1.5, 3, 4));
    }

    [Theory]
    [InlineData("jpeg")]
    [InlineData("png")]
    [InlineData("avif")]
    public async Task CopyrightPolicy_WithoutNotice_UsesFastPath(string format)
    {
        var source = (await kernels.ConvertAsync(Png, "palette=false&format=png")).Bytes;
        if (format != "png") source = (await kernels.ConvertAsync(source, "metadata=keep&format=" + format)).Bytes;

        var found = await kernels.ConvertAsync(source, Query + "&metadata=copyright");

        Assert.Equal((await kernels.ConvertAsync(source, Query)).Bytes, found.Bytes);
    }

    [Theory]
    [InlineData("png")]
    [InlineData("avif")]
    [InlineData("heic")]
    [InlineData("webp")]
    [InlineData("tiff")]
    [Trait("Suite", "engines")]
    public async Task DamagedFiles_NeverFailOnlyOnTheFastPath(string format)
    {
        var source = format switch
        {
            "png" => Picture.Crop(0, 0, 90, 40).Encode(MagickFormat.Png24),
            "tiff" => LzwTiff(Picture.Crop(0, 0, 90, 40)),
            "webp" => Picture.Crop(0, 0, 90, 40).Encode(MagickFormat.WebP, 80),
            "avif" => Avif(Picture.Crop(0, 0, 128, 64).Encode(MagickFormat.Png24), "-y 420 -g 2x1"),
            _ => Encoders.Heic(Picture.Crop(0, 0, 91, 65).Encode(MagickFormat.Png24), "-q", "50"),
        };
        var (random, failures) = (new Random(8), 0);
        for (var i = 0; i < 100; i++)
        {
            var damaged = source.ToArray();
            damaged[random.Next(12, source.Length)] ^= (byte)(1 << random.Next(8));
            var isTruncated = i % 5 == 0;
            if (isTruncated) damaged = source[..random.Next(20, source.Length - 20)];

            var found = await kernels.TryAsync(damaged, Query);

            found.Image?.Dispose();
            if (found.Failure is null && !isTruncated) continue;
            var expected = await kernels.TryAsync(damaged, Query + ThroughLibvips);
            expected.Image?.Dispose();
            Assert.Equal((expected.Failure, expected.Reason), (found.Failure, found.Reason));
            failures++;
        }
        Assert.InRange(failures, 25, 100);
    }

    [Fact]
    public async Task ThinNoise_AtHighestQuality_FitsTheJpegEncodersBuffer()
    {
        var random = new Random(2);
        var source = Raster.Paint(2, 30_000, (_, _) => new Color(Extreme(), Extreme(), Extreme()));

        var jpeg = await kernels.ConvertAsync(source.Encode(MagickFormat.Png24), "format=jpeg&quality=100&effort=0");

        Assert.Equal((2, 30_000), (jpeg.Width, jpeg.Height));

        byte Extreme() => (byte)(255 * random.Next(2));
    }

    private static byte[] LzwTiff(Raster picture)
    {
        using var image = picture.ToMagick();
        (image.HasAlpha, image.Depth, image.Settings.Compression) = (false, 8, CompressionMethod.LZW);
        return image.ToByteArray(MagickFormat.Tiff);
    }

    private static byte[] Avif(byte[] png, string options) =>
        Avifenc.Run(png, "a.png", "a.avif", $"-s 10 --min 4 --max 4 {options} a.png a.avif".Split(' '));

    private async Task AssertMatchesAsync(byte[] source, bool isFast)
    {
        var result = await kernels.ConvertAsync(source, Query);
        var found = Raster.From(result.Bytes);
        Assert.Equal(isFast, result.Route.ScalesPlanes);

        // Trimming also changes how libvips scales deep images, which the exact comparison would notice.
        var expected = await kernels.RasterAsync(source, Query + (isFast ? ThroughLibvips : "&color=keep"));
        Assert.Equal(isFast, !expected.Rgba.SequenceEqual(found.Rgba));
        Assert.Null(ImageComparison.FindMismatch(expected, found, new Tolerance(1.5, 3, 4)));
    }
}
