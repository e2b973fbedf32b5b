using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Resizing;

/// <summary>Tests the page, pages, thumbnail and resampling parameters.</summary>
public sealed class PageAndResamplingTests(Kernels kernels)
{
    private static readonly Color[] Colors = [ColorAssert.Red, ColorAssert.Green, ColorAssert.Blue];

    // A red 64 × 48 AVIF with a blue 32 × 24 thumbnail, written with libheif.
    private static readonly byte[] WithThumbnail = Convert.FromBase64String(
        "AAAAKGZ0eXBhdmlmAAAAAGF2aWZtaWYxbWlhZmF2aWZtaWYxbWlhZgAAAXVtZXRhAAAAAAAAACFoZGxyAAAAAAAAAABwaWN0AAAA"
        + "AAAAAAAAAAAAAAAAAA5waXRtAAAAAAABAAAANGlsb2MAAAAAREAAAgABAAAAAAGlAAEAAAAAAAAAJAACAAAAAAHJAAEAAAAAAAAA"
        + "IAAAADhpaW5mAAAAAAACAAAAFWluZmUCAAAAAAEAAGF2MDEAAAAAFWluZmUCAAAAAAIAAGF2MDEAAAAAtGlwcnAAAACOaXBjbwAA"
        + "ABNjb2xybmNseAACAAIABoAAAAAMYXYxQ4EADAAAAAAUaXNwZQAAAAAAAABAAAAAMAAAABBwaXhpAAAAAAMICAgAAAATY29scm5j"
        + "bHgAAgACAAaAAAAADGF2MUOBAAwAAAAAFGlzcGUAAAAAAAAAIAAAABgAAAAQcGl4aQAAAAADCAgIAAAAHmlwbWEAAAAAAAAAAgAB"
        + "BIGCA4QAAgSFhgeIAAAAGmlyZWYAAAAAAAAADnRobWIAAgABAAEAAABMbWRhdBIACgkYFX+9ggQEDQgyFRGAAABAtFVVN7DaVI2c"
        + "G3G7vEalgBIACgkYET92CBAQNCAyERGAAABAAD79ohSq6oHo9kVO");

    [Theory]
    [InlineData("gif", "page=1&format=png", 1)]
    [InlineData("gif", "page=2&animation=first", 2)]
    [InlineData("webp", "page=1&format=png", 1)]
    [InlineData("tiff", "page=2", 2)]
    [InlineData("tiff", "page=1&width=10&format=webp", 1)]
    [InlineData("tiff", "page=1&crop=10,10", 1)]
    public async Task Page_WithStillOutput_SelectsPage(string format, string transform, int page)
    {
        var found = await kernels.ConvertAsync(Pages(format), transform);

        Assert.Equal(1, found.Frames);
        ColorAssert.Near(Colors[page], Raster.From(found.Bytes)[5, 5], 4);
    }

    [Theory]
    [InlineData("width=60&height=60")]
    [InlineData("width=60&height=10&resampling=linear")]
    public async Task Enlarge_KeepsTheImageCentered(string transform)
    {
        var square = Raster.Paint(20, 20, (x, y) =>
            x is >= 5 and < 15 && y is >= 5 and < 15 ? ColorAssert.Black : ColorAssert.White);

        var found = await kernels.RasterAsync(square.Png(), transform + "&fit=fill&enlarge=true");

        var turned = Raster.Paint(
            found.Width, found.Height, (x, y) => found[found.Width - 1 - x, found.Height - 1 - y]);
        ImageComparison.AssertMatches(turned, found, Tolerance.Rounding);
    }

    [Fact]
    public async Task Page_WithAnimatedOutput_HasNoEffect() => Assert.Equal(
        (await kernels.ConvertAsync(Pages("gif"), "")).Bytes,
        (await kernels.ConvertAsync(Pages("gif"), "page=1&pages=2")).Bytes);

    [Theory]
    [InlineData("gif", "pages=3&format=png", 0, 3)]
    [InlineData("gif", "page=1&pages=9&animation=first", 1, 2)]
    [InlineData("webp", "pages=2&format=png", 0, 2)]
    [InlineData("tiff", "page=1&pages=2", 1, 2)]
    public async Task Pages_AreStackedVertically(string format, string transform, int first, int count)
    {
        var found = await kernels.ConvertAsync(Pages(format), transform);
        var raster = Raster.From(found.Bytes);

        Assert.Equal((40, 30 * count, 1), (found.Width, found.Height, found.Frames));
        for (var page = 0; page < count; page++)
            ColorAssert.Near(Colors[first + page], raster[20, (30 * page) + 15], 4);
    }

    [Fact]
    public async Task Pages_OfDifferentSizes_AreLeftAligned()
    {
        using var pages = new MagickImageCollection();
        pages.Add(Raster.Paint(20, 10, (_, _) => ColorAssert.Red).ToMagick());
        pages.Add(Raster.Paint(40, 30, (_, _) => ColorAssert.Blue).ToMagick());

        var found = await kernels.RasterAsync(pages.ToByteArray(MagickFormat.Tiff), "pages=2&format=png");

        Assert.Equal((40, 40), (found.Width, found.Height));
        ColorAssert.Near(ColorAssert.Red, found[10, 5]);
        ColorAssert.Near(ColorAssert.White, found[30, 5]);
        ColorAssert.Near(ColorAssert.Blue, found[30, 15]);
    }

    [Theory]
    [InlineData("gif", "page=3&format=png")]
    [InlineData("tiff", "page=99")]
    public async Task Page_OutOfRange_IsRejected(string format, string transform)
    {
        var outcome = await kernels.TryAsync(Pages(format), transform);

        Assert.Equal(ConversionFailure.TransformImpossible, outcome.Failure);
        Assert.Contains("has 3", outcome.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Thumbnail_IsUsedIfPresent()
    {
        var whole = await kernels.RasterAsync(WithThumbnail, "format=png");
        var thumbnail = await kernels.RasterAsync(WithThumbnail, "format=png&thumbnail=true");
        var none = await kernels.RasterAsync(Raster.Noise(20, 10).Png(), "thumbnail=true");

        Assert.Equal((64, 48, 32, 24), (whole.Width, whole.Height, thumbnail.Width, thumbnail.Height));
        ColorAssert.Near(ColorAssert.Red, whole[10, 10], 4);
        ColorAssert.Near(ColorAssert.Blue, thumbnail[10, 10], 4);
        Assert.Equal((20, 10), (none.Width, none.Height));
    }

    [Fact]
    public async Task Resampling_Nearest_DoesNotBlendColors()
    {
        var stripes = Raster.Paint(60, 60, (x, _) => x % 2 == 0 ? ColorAssert.White : ColorAssert.Black).Png();

        var mixed = await kernels.RasterAsync(stripes, "width=20&resampling=linear");
        var nearest = await kernels.RasterAsync(stripes, "width=20&resampling=nearest");

        Assert.Equal((20, 20), (nearest.Width, nearest.Height));
        Assert.All(Enumerable.Range(0, 20), x => Assert.True(nearest[x, 5].Red is 0 or 255));
        Assert.Contains(Enumerable.Range(0, 20), x => mixed[x, 5].Red is > 20 and < 235);
    }

    [Theory]
    [InlineData("linear")]
    [InlineData("cubic")]
    [InlineData("lanczos2")]
    [InlineData("lanczos3")]
    public async Task Resampling_WithAnyAlgorithm_IsCloseToDefault(string kind)
    {
        var photo = Testing.TestFiles.Photo("p16-fossa.jpg");
        var expected = await kernels.RasterAsync(photo, "width=100&format=png");

        var found = await kernels.RasterAsync(photo, $"width=100&format=png&resampling={kind}");

        Assert.InRange(found.Error(expected), 0, 6);
    }

    // Each page has a different color.
    private static byte[] Pages(string format)
    {
        using var pages = new MagickImageCollection();
        foreach (var color in Colors)
        {
            var page = Raster.Paint(40, 30, (_, _) => color).ToMagick();
            page.AnimationDelay = 10;
            pages.Add(page);
        }
        return pages.ToByteArray(Enum.Parse<MagickFormat>(format, ignoreCase: true));
    }
}
