using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>
/// Compares every frame of a result with ImageMagick's reduction of the decoded source. The sources are those that
/// suffer from a shortcut: a reused palette, scaling in the decoder, subsampling or skipped parts of a frame.
/// </summary>
[Trait("Suite", "engines")]
public sealed class ShortcutConformanceTests(Kernels kernels)
{
    private static readonly string[] Routes = ["width=41", "width=41&crop=0,0,96,64", "width=41&metadata=keep"];
    private static readonly string[] Animated = ["gif", "webp&quality=90", "webp&lossless=true"];
    private static readonly string[] Transparent = ["png", "tiff", "webp&quality=90", "avif&quality=75"];

    [Fact]
    public Task LineArt_IsSmooth() => RunAsync(
        "line-art",
        ((MagickFormat[])[MagickFormat.Gif, MagickFormat.Png, MagickFormat.Png8, MagickFormat.Tiff, MagickFormat.Bmp])
            .Select(format => (format.ToString(), DrawLines(0).Encode(format))),
        Routes, [.. Transparent, "gif", "jpeg&quality=90"], new(3, 6, 6));

    [Fact]
    public Task AnimatedLineArt_IsSmooth() =>
        RunAsync("animated-line-art", [("GIF", Animate(3, DrawLines))], Routes, Animated, new(6, 14, 14));

    [Fact]
    public Task InvisibleColors_StayInvisible()
    {
        var logo = Raster.Paint(96, 64, (x, y) => ((x / 5) + (y / 7)) % 2 == 0 ? ColorAssert.White : ColorAssert.Clear);
        using var image = logo.ToMagick();
        image.Settings.SetDefine(MagickFormat.WebP, "exact", true);
        image.Quality = 90;
        return RunAsync(
            "invisible-colors",
            [
                ("lossy WebP", image.ToByteArray(MagickFormat.WebP)), ("WebP", logo.Encode(MagickFormat.WebP, 100)),
                ("PNG", logo.Png()), ("GIF", logo.Encode(MagickFormat.Gif)), ("TIFF", logo.Encode(MagickFormat.Tiff)),
            ],
            Routes, Transparent, new(5, 8, 14));
    }

    [Fact]
    public Task SlowChanges_AreDrawn()
    {
        return RunAsync(
            "slow-changes", [("opaque", Fade(3, ColorAssert.Black)), ("transparent", Fade(2, ColorAssert.Clear))],
            ["width=96", "width=96&metadata=keep"],
            [.. Animated, "webp", "webp&quality=50", "webp&effort=6", "webp&max-bytes=100000"], new(8, 14, 14));

        // The blinking corner prevents encoders from merging frames.
        static byte[] Fade(int step, Color stripe) => Animate(24, frame => Raster.Paint(96, 64, (x, y) =>
        {
            var level = (byte)(x < 11 && y < 11 ? 255 * (frame % 2) : 40 + (step * frame));
            return x / 16 != 4 ? new(level, level, level) : stripe;
        }));
    }

    // Decoders such as Pillow discard the alpha channel unless the header declares it.
    [Theory]
    [InlineData(0, false)]
    [InlineData(8, true)]
    public async Task AnimatedWebp_DeclaresATransparentBorder(int padding, bool isDeclared)
    {
        var source = Animate(2, frame => Raster.Paint(32, 32, (_, _) => new((byte)(200 * frame), 0, 0)));

        var found = await kernels.ConvertAsync(source, $"padding={padding}&format=webp&effort=6");

        Assert.Equal(isDeclared, (found.Bytes[20] & 0x10) != 0);
    }

    [Theory]
    [InlineData("format=jpeg")]
    [InlineData("format=webp&rotate=90")]
    [InlineData("format=avif&quality=75&flip=horizontal")]
    public async Task SinglePixel_HasTheAverageColor(string query)
    {
        var halves = Raster.Paint(96, 64, (x, _) => x < 48 ? new(210, 50, 50) : new(50, 50, 210));
        foreach (var format in (MagickFormat[])[MagickFormat.Jpeg, MagickFormat.Png24, MagickFormat.WebP])
        {
            var found = await kernels.RasterAsync(halves.Encode(format), "width=1&height=1&fit=fill&" + query);

            ColorAssert.Near(new(130, 50, 130), found[0, 0], 5);
        }
    }

    [Theory]
    [InlineData("west")]
    [InlineData("west&flip=horizontal")]
    public async Task LastColumnOfAnOddWidth_HasTheSameColorOnBothRoutes(string gravity)
    {
        var ramp = Raster.Paint(96, 16, (x, _) => new((byte)(x * 5 / 2), 90, (byte)(240 - (x * 5 / 2))));
        var query = $"width=3&height=1&fit=cover&format=jpeg&quality=100&subsampling=on&gravity={gravity}";

        var found = await kernels.RasterAsync(ramp.Encode(MagickFormat.Jpeg), query);

        ColorAssert.Near((await kernels.RasterAsync(ramp.Encode(MagickFormat.Bmp3), query))[2, 0], found[2, 0], 5);
    }

    [Theory]
    [InlineData(MagickFormat.WebP)]
    [InlineData(MagickFormat.Gif)]
    public async Task NearestNeighbor_AddsNoColors(MagickFormat format)
    {
        var source = DrawLines(0).Encode(format, 100);

        var found = await kernels.RasterAsync(source, "width=41&resampling=nearest&format=png");

        Assert.Equal(2, found.Rgba.Distinct().Count());
    }

    private static Raster DrawLines(int frame) => Raster.Paint(
        96, 64, (x, y) => (x + y + (3 * frame)) % 11 == 0 || y % 13 == 6 ? ColorAssert.Black : ColorAssert.White);

    private static byte[] Animate(int count, Func<int, Raster> draw)
    {
        using var frames = new MagickImageCollection(Enumerable.Range(0, count).Select(i => draw(i).ToMagick()));
        return frames.ToByteArray(MagickFormat.Gif);
    }

    private static string? Compare(IReadOnlyList<Raster> source, IReadOnlyList<Raster> result, Tolerance tolerance) =>
        source.Count != result.Count ? $"{result.Count} frames" : source.Zip(result, (frame, found) =>
        {
            using var image = frame.ToMagick();
            image.FilterType = FilterType.Lanczos;
            image.Resize(new MagickGeometry((uint)found.Width, (uint)found.Height) { IgnoreAspectRatio = true });
            return ImageComparison.FindMismatch(Raster.From(image), found, tolerance);
        }).LastOrDefault(mismatch => mismatch is not null);

    private Task RunAsync(
        string row, IEnumerable<(string Name, byte[] File)> sources, string[] routes, string[] formats,
        Tolerance tolerance) => ConformanceTable.RunAsync(
        row,
        [
            .. from source in sources
               from route in routes
               from format in formats
               select (source.Name, source.File, Query: $"{route}&format={format}"),
        ],
        each => $"{each.Name}, {each.Query}",
        async (each, _) => Compare(
            Raster.Frames(each.File), Raster.Frames((await kernels.ConvertAsync(each.File, each.Query)).Bytes),
            tolerance),
        roundsMax: 1);
}
