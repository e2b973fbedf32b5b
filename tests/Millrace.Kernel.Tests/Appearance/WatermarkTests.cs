using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Appearance;

/// <summary>Tests watermark rendering and placement.</summary>
public sealed class WatermarkTests(Kernels kernels)
{
    private static readonly Color Grey = new(100, 100, 100);
    private static readonly byte[] Canvas = PngFile.With(Raster.Paint(100, 80, (_, _) => Grey));
    private static readonly byte[] Mark = Raster.Paint(20, 10, (_, _) => ColorAssert.Red).Png();

    public static TheoryData<string, int, int, int, int> Placements() => new()
    {
        { "", 40, 35, 20, 10 },
        { "watermark-gravity=north-west", 0, 0, 20, 10 },
        { "watermark-gravity=south-east", 80, 70, 20, 10 },
        { "watermark-gravity=south-east&watermark-margin=5", 75, 65, 20, 10 },
        { "watermark-gravity=north&watermark-margin=5", 40, 5, 20, 10 },
        { "watermark-gravity=25%25,25%25", 15, 15, 20, 10 },
        { "watermark-scale=50", 25, 27, 50, 25 },
        { "watermark-scale=50&watermark-gravity=north-west&watermark-margin=10", 10, 10, 50, 25 },
        { "width=50&watermark-gravity=north-west", 0, 0, 20, 10 },
        { "padding=10&watermark-gravity=north-west", 0, 0, 20, 10 },
        { "width=10", 0, 1, 10, 5 },
    };

    [Theory]
    [MemberData(nameof(Placements))]
    public async Task Watermark_CoversOnlyExpectedRegion(string transform, int left, int top, int width, int height)
    {
        var found = await kernels.RasterAsync(Canvas, "watermark=upload&background=646464&" + transform, Mark);

        for (var i = 0; i < found.Width * found.Height; i++)
        {
            var (x, y) = (i % found.Width, i / found.Width);
            var inside = x >= left && x < left + width && y >= top && y < top + height;
            var expected = inside ? ColorAssert.Red : Grey;
            Assert.True(ColorAssert.IsNear(expected, found[x, y], 3), $"{x}, {y}: {found[x, y]}");
        }
    }

    [Theory]
    [InlineData(50, 178, 50, 50)]
    [InlineData(10, 116, 90, 90)]
    [InlineData(100, 255, 0, 0)]
    public async Task Opacity_BlendsWithImage(int percent, int red, int green, int blue)
    {
        var found = await kernels.RasterAsync(Canvas, $"watermark=upload&watermark-opacity={percent}", Mark);

        ColorAssert.Near(new((byte)red, (byte)green, (byte)blue), found[50, 40]);
        ColorAssert.Near(Grey, found[5, 5], 0);
    }

    private static readonly string[] AllKinds = ["gray", "gray-alpha", "rgb", "rgb-alpha", "deep", "jpeg"];

    public static MatrixTheoryData<string, string> Kinds() =>
        new(AllKinds, AllKinds);

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Watermark_WithAnyPixelFormats_IsVisible(string canvas, string mark)
    {
        var below = Encoded(canvas, Raster.Paint(64, 64, (_, _) => Grey));
        var above = Encoded(mark, Raster.Paint(32, 32, (_, _) => new(220, 220, 220)));

        var found = await kernels.RasterAsync(below, "watermark=upload&format=png", above);

        ColorAssert.Near(new(220, 220, 220), found[32, 32], 3);
        ColorAssert.Near(Grey, found[4, 4], 3);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public async Task Chessboard_FillsEverySecondCellFromTheCenter(int columns)
    {
        var white = Raster.Paint(10 * columns, 30, (_, _) => ColorAssert.White).Png();
        var red = Raster.Paint(8, 8, (_, _) => ColorAssert.Red).Png();

        var found = await kernels.RasterAsync(white, "watermark=upload&watermark-tiles=2,2,chessboard", red);

        Assert.Equal(0, found.Error(Raster.Paint(found.Width, found.Height, (x, y) =>
            ((x / 10) + (y / 10) + (columns / 2)) % 2 == 1 && x % 10 is > 0 and < 9 && y % 10 is > 0 and < 9
                ? ColorAssert.Red
                : ColorAssert.White)));
    }

    [Fact]
    public async Task Watermark_OnTransparentImage_KeepsRestTransparent()
    {
        var clear = Raster.Paint(64, 64, (_, _) => ColorAssert.Clear).Png();

        var found = await kernels.RasterAsync(clear, "watermark=upload&format=png", Mark);

        ColorAssert.Near(ColorAssert.Red, found[32, 32]);
        Assert.Equal(0, found[4, 4].Alpha);
    }

    [Fact]
    public async Task Watermark_WithExifOrientation_IsAutoOriented()
    {
        var mark = Oriented.Jpeg(Raster.Paint(32, 16, (x, _) => x < 16 ? ColorAssert.Red : ColorAssert.Blue), 6);

        var found = await kernels.RasterAsync(Canvas, "watermark=upload", mark);

        // After a 90-degree rotation, the watermark is 16 × 32 pixels with red above blue.
        ColorAssert.Near(ColorAssert.Red, found[50, 28], 12);
        ColorAssert.Near(ColorAssert.Blue, found[50, 52], 12);
        ColorAssert.Near(Grey, found[36, 40]);
    }

    [Fact]
    public async Task Watermark_WhenDamaged_ReportsWatermarkFailure()
    {
        var damaged = await kernels.TryAsync(Canvas, "watermark=upload", BadImage.Named("cut-jpeg"));
        var missing = await kernels.TryAsync(Canvas, "watermark=upload", []);

        Assert.Equal(ConversionFailure.WatermarkUnreadable, damaged.Failure);
        Assert.Equal(ConversionFailure.WatermarkUnreadable, missing.Failure);
    }

    [Theory]
    [InlineData("cut-jpeg")]
    [InlineData("cut-png")]
    [InlineData("cut-webp")]
    public async Task Watermark_OnDamagedSource_ReportsSourceFailure(string name)
    {
        var outcome = await kernels.TryAsync(BadImage.Named(name), "watermark=upload&width=100", Mark);

        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }

    // The image is 100 × 80 pixels, and the watermark is 20 × 10.
    [Theory]
    [InlineData("watermark-size=own", 40, 35, 20, 10)]
    [InlineData("watermark-size=50%25,50%25", 25, 28, 50, 25)]
    [InlineData("watermark-size=0,20&watermark-gravity=north-west,10,25%25", 10, 20, 40, 20)]
    [InlineData("watermark-size=200,0", 0, 0, 100, 80)]
    [InlineData("watermark-size=own&watermark-gravity=south-east,-10,-5", 90, 75, 10, 5)]
    [InlineData("watermark-size=own&watermark-rotate=90&watermark-gravity=north-west", 0, 0, 10, 20)]
    [InlineData("watermark-rotate=270&watermark-gravity=south-east", 90, 60, 10, 20)]
    [InlineData("watermark-tiles=0,0", 0, 0, 100, 80)]
    public async Task Watermark_WithSizeRotationOrTiles_CoversOnlyExpectedRegion(
        string transform, int left, int top, int width, int height)
    {
        var found = await kernels.RasterAsync(Canvas, "watermark=upload&" + transform, Mark);

        for (var i = 0; i < found.Width * found.Height; i++)
        {
            var (x, y) = (i % found.Width, i / found.Width);
            var inside = x >= left && x < left + width && y >= top && y < top + height;
            var expected = inside ? ColorAssert.Red : Grey;
            Assert.True(ColorAssert.IsNear(expected, found[x, y], 3), $"{x}, {y}: {found[x, y]}");
        }
    }

    [Fact]
    public async Task Watermark_WhenTiled_LeavesGaps()
    {
        var found = await kernels.RasterAsync(Canvas, "watermark=upload&watermark-tiles=10,10%25", Mark);

        // The center tile starts at (40, 35). Tiles repeat every 30 pixels horizontally and every 18 vertically.
        ColorAssert.Near(ColorAssert.Red, found[50, 40]);
        ColorAssert.Near(ColorAssert.Red, found[20, 40]);
        ColorAssert.Near(ColorAssert.Red, found[50, 58]);
        ColorAssert.Near(Grey, found[65, 40]);
        ColorAssert.Near(Grey, found[50, 49]);
    }

    [Fact]
    public async Task Watermark_AtArbitraryAngle_HasTransparentCorners()
    {
        var found = await kernels.RasterAsync(Canvas, "watermark=upload&watermark-size=40,0&watermark-rotate=45", Mark);

        ColorAssert.Near(ColorAssert.Red, found[50, 40], 6);
        ColorAssert.Near(ColorAssert.Red, found[60, 50], 6);
        ColorAssert.Near(Grey, found[60, 30], 6);
    }

    [Fact]
    public async Task Shadow_DarkensOnlyAreaAroundWatermark()
    {
        var found = await kernels.RasterAsync(Canvas, "watermark=upload&watermark-shadow=2", Mark);

        ColorAssert.Near(ColorAssert.Red, found[50, 40]);
        Assert.InRange(found[50, 46].Red, 20, 90);
        ColorAssert.Near(Grey, found[50, 60]);
    }

    [Fact]
    [Trait("Suite", "engines")]
    public async Task Text_UsesGivenColorAndSize()
    {
        var plain = await kernels.RasterAsync(Canvas, "watermark=text:WWW");
        var markup = "text:<span foreground='white' weight='bold' size='30000'>W</span>";
        var white = await kernels.RasterAsync(Canvas, "watermark=" + Uri.EscapeDataString(markup));

        Assert.True(Count(plain, color => color.Red < 30) > 20);
        Assert.True(Count(white, color => color.Red > 220) > 50);
        Assert.Equal(0, Count(white, color => color.Red < 90));
    }

    [Theory]
    [InlineData("one two three four five", "north-west", 0)]
    [InlineData("onetwothreefourfive", "north-west", 0)]
    [InlineData("one two three four five", "north-east", 40)]
    [Trait("Suite", "engines")]
    public async Task Text_WithWrap_StaysWithinTheWidth(string text, string gravity, int left)
    {
        var found = await kernels.RasterAsync(
            Canvas, $"watermark=text:{Uri.EscapeDataString(text)}&watermark-wrap=60%25&watermark-gravity={gravity}");

        var ink = Enumerable.Range(0, found.Width * found.Height)
            .Select(i => (X: i % found.Width, Y: i / found.Width)).Where(at => found[at.X, at.Y].Red < 60).ToList();
        Assert.All(ink, at => Assert.InRange(at.X, left, left + 60));
        Assert.True(ink.Max(at => at.Y) > 32, "The text has fewer than three lines.");
    }

    [Theory]
    [InlineData("text:<b>open")]
    [InlineData("text:<span size='999999'>WWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWW</span>")]
    [Trait("Suite", "engines")]
    public async Task Text_WhenRenderingFails_ReportsWatermarkFailure(string text)
    {
        var outcome = await kernels.TryAsync(Canvas, "watermark=" + Uri.EscapeDataString(text));

        Assert.Equal(ConversionFailure.WatermarkUnreadable, outcome.Failure);
    }

    private static int Count(Raster raster, Func<Color, bool> isSo) =>
        Enumerable.Range(0, raster.Width * raster.Height).Count(i => isSo(raster[i % raster.Width, i / raster.Width]));

    private static byte[] Encoded(string kind, Raster picture) => kind switch
    {
        "gray" => PngFile.Gray(picture),
        "gray-alpha" => PngFile.GrayAlpha(picture),
        "deep" => PngFile.Rgb16(picture),
        "rgb" => PngFile.With(picture),
        "jpeg" => picture.Encode(MagickFormat.Jpeg),
        _ => picture.Png(),
    };
}
