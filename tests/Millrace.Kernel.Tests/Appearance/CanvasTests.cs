using System.Text;
using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;
using static Millrace.Kernel.Tests.Samples.ColorAssert;

namespace Millrace.Kernel.Tests.Appearance;

/// <summary>Tests fills, rounded corners, oblique rotations and repeated watermarks.</summary>
public sealed class CanvasTests(Kernels kernels)
{
    private static readonly Color Yellow = new(255, 255, 0);

    private static readonly Raster Quarters =
        Raster.Paint(300, 200, (x, y) => y < 100 ? (x < 150 ? Red : Green) : (x < 150 ? Blue : Yellow));

    private static readonly byte[] Ring = Raster.Paint(40, 40, (x, _) => x < 20 ? Clear : Red).Png();

    [Theory]
    [InlineData("fill=blur", 10, 10, "ff0000")]
    [InlineData("fill=blur", 290, 290, "ffff00")]
    [InlineData("fill=auto", 10, 10, "808040")]
    [InlineData("fill=123456&background=fff", 10, 10, "123456")]
    [InlineData("background=00f&corners=40", 2, 2, "0000ff")]
    [InlineData("corners=50%25,50%25,f0f", 40, 40, "ff00ff")]
    [InlineData("corners=50%25", 48, 52, "ff0000")]
    [InlineData("corners=50%25&format=jpeg&background=transparent", 20, 60, "ffffff")]
    public async Task Canvas_HasTheRequestedColor(string query, int x, int y, string hex)
    {
        var image = await kernels.RasterAsync(Quarters.Png(), "width=300&height=300&fit=contain&" + query);

        var expected = Convert.FromHexString(hex);
        Near(new(expected[0], expected[1], expected[2]), image[x, y], 6);
        Near(Yellow, image[160, 160], 6);
    }

    [Theory]
    [InlineData("00f", 0)]
    [InlineData("00f,behind", 255)]
    [InlineData("auto,behind", 255)]
    public async Task Fill_ShowsThroughTheImageOnlyIfItIsBehind(string fill, int alpha)
    {
        var image = await kernels.RasterAsync(Ring, "padding=5&fill=" + fill);

        Assert.Equal((255, alpha), (image[2, 2].Alpha, (int)image[10, 25].Alpha));
        Near(fill.StartsWith('0') ? Blue : Red, image[2, 2]);
    }

    [Theory]
    [InlineData("50%25", 150 * 100)]
    [InlineData("40", 40 * 40)]
    [InlineData("9999,20", 150 * 20)]
    public async Task Corners_RemoveTheAreaOutsideTheirEllipse(string radius, int radii)
    {
        var image = await kernels.RasterAsync(Quarters.Png(), "corners=" + radius);

        var removed = image.Rgba.Chunk(4).Sum(pixel => 1 - (pixel[3] / 255.0));
        Assert.InRange(removed / ((4 - Math.PI) * radii), 0.98, 1.02);
        Assert.All(
            image.Crop(0, 0, 150, 100).Rgba.Chunk(4), pixel => Assert.True(pixel is [> 250, < 4, < 4, _] or [.., 0]));
    }

    [Theory]
    [InlineData(30, "")]
    [InlineData(-10.5, "&crop=300,200")]
    [InlineData(125, "&flip=horizontal")]
    [InlineData(200, "&flip=both")]
    public async Task Rotate_MatchesImageMagick(double angle, string more)
    {
        using var expected = Quarters.ToMagick();
        expected.BackgroundColor = MagickColors.White;
        expected.Rotate(angle);
        if (more.Contains("flip", StringComparison.Ordinal)) expected.Flop();
        if (more.Contains("both", StringComparison.Ordinal)) expected.Flip();
        var svg = Svg.SvgDrawings.Create(
            Svg.SvgDrawings.Embed(Quarters.Png()).Replace(
                Svg.SvgDrawings.Box, "width='300' height='200'", StringComparison.Ordinal),
            "width='300' height='200'");

        foreach (var source in (byte[][])[Quarters.Png(), svg])
        {
            var image = await kernels.RasterAsync(
                source, FormattableString.Invariant($"width=120&background=fff&rotate={angle}{more}"));

            Assert.InRange(image.Height - (120.0 * expected.Height / expected.Width), -1, 1);
            using var scaled = expected.Clone();
            scaled.Resize(new MagickGeometry(120, (uint)image.Height) { IgnoreAspectRatio = true });
            Assert.InRange(image.Error(Raster.From(scaled)), 0, 3);
        }
    }

    [Fact]
    public async Task Rotate_KeepsABlurredAreaCovered()
    {
        var image = await kernels.RasterAsync(Raster.Noise(100, 100).Png(), "rotate=45&blur-areas=9,0.25,0.25,0.5,0.5");

        Assert.InRange(image.Crop(46, 66, 8, 8).Sharpness() + image.Crop(66, 46, 8, 8).Sharpness(), 0, 4);
    }

    [Fact]
    public async Task Animation_GetsTheCanvasInEveryFrame()
    {
        var png = PngFile.Animated([.. new[] { Red, Blue }.Select(color => Raster.Paint(40, 30, (_, _) => color))]);

        var result = await kernels.ConvertAsync(png, "rotate=5&padding=4&fill=blur,behind&corners=12&format=gif");

        Assert.All(Raster.Frames(result.Bytes).Zip([Red, Blue]), each =>
        {
            Near(Clear, each.First[0, 0]);
            Near(each.Second, each.First[25, 20], 8);
        }, throwIfEmpty: true);
    }

    [Fact]
    [Trait("Suite", "engines")]
    public async Task Watermarks_AreDrawnInOrderWithTheirOwnImages()
    {
        var marks = WatermarkImages.Pack([
            Raster.Paint(40, 20, (_, _) => White).Png(),
            Encoding.UTF8.GetBytes(
                "<svg xmlns='http://www.w3.org/2000/svg' width='20' height='30'><rect width='20' height='30'/></svg>"),
        ]);

        var image = await kernels.RasterAsync(
            Quarters.Png(),
            "watermark=upload&watermark-repeat=horizontal&watermark-gravity=north&watermark2=text:a&watermark3=upload"
            + "&watermark3-gravity=north-west",
            marks);

        Assert.Equal(
            [Black, White, Red, White, Red], [image[5, 5], image[30, 5], image[41, 5], image[290, 5], image[30, 25]]);
    }
}
