using Millrace.Imaging.Info;

namespace Millrace.Imaging.Tests.Info;

public sealed class ColorTests
{
    private static readonly InfoColor Red = new(230, 20, 20, 255);
    private static readonly InfoColor Grey = new(120, 122, 124, 255);
    private static readonly InfoColor Clear = new(9, 9, 9, 0);

    [Fact]
    public void Palette_WithFewColors_ReturnsThoseColors()
    {
        var pixels = CreatePixels((Red, 6), (Grey, 3), (Clear, 1));

        Assert.Equal([Red, Grey, default], Palette.Compute(pixels, 8).Select(swatch => swatch.Color));
        Assert.Equal([6, 3, 1], Palette.Compute(pixels, 8).Select(swatch => swatch.Pixels));
        Assert.Equal(2, Palette.Compute(pixels, 2).Count);
    }

    [Fact]
    public void Palette_WithManyColors_ReturnsRequestedCount()
    {
        var bytes = new byte[4 * 5_000];
        new Random(1).NextBytes(bytes);

        foreach (var most in new[] { 2, 3, 17, 256 })
        {
            var palette = Palette.Compute(new PixelView(bytes, 100, 50), most);
            Assert.Equal(most, palette.Count);
            Assert.Equal(5_000, palette.Sum(swatch => swatch.Pixels));
        }
    }

    [Fact]
    public void Average_WithTransparentPixels_IgnoresThemOnRequest()
    {
        var pixels = CreatePixels((Red, 5), (Clear, 5));

        Assert.Equal(Red, pixels.Average(isOpaqueOnly: true));
        Assert.Equal(Red with { A = 128 }, pixels.Average(isOpaqueOnly: false));
        Assert.Null(CreatePixels((Clear, 2)).Average(isOpaqueOnly: true));
    }

    [Fact]
    public void DominantColors_DerivesMissingColorsOnlyOnRequest()
    {
        var pixels = CreatePixels((Red, 5), (Grey, 5));

        var found = DominantColors.Compute(pixels, areAllMade: false);
        var all = DominantColors.Compute(pixels, areAllMade: true);

        Assert.Equal(["muted", "vibrant"], found.Keys.Order(StringComparer.Ordinal));
        Assert.Equal((Red, Grey), (found["vibrant"], found["muted"]));
        Assert.Equal(6, all.Count);
        Assert.True(all["dark_vibrant"].R > 2 * all["dark_vibrant"].G, "The derived dark color should be red.");
        Assert.Empty(DominantColors.Compute(CreatePixels((Clear, 1)), areAllMade: true));
    }

    private static PixelView CreatePixels(params (InfoColor Color, int Count)[] colors)
    {
        var all = colors.SelectMany(each => Enumerable.Repeat(each.Color, each.Count)).ToList();
        byte[] bytes = [.. all.SelectMany(color => new[] { color.R, color.G, color.B, color.A })];
        return new PixelView(bytes, all.Count, 1);
    }
}
