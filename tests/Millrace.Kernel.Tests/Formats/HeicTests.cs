using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>Tests HEIC input, which is common for phone photographs.</summary>
[Trait("Suite", "engines")]
public sealed class HeicTests(Kernels kernels)
{
    // Red top left, green top right, blue bottom left and white bottom right. Both dimensions are odd.
    private static readonly Raster Corners = Raster.Paint(
        71, 49, (x, y) => (x < 35, y < 24) switch
        {
            (true, true) => ColorAssert.Red,
            (false, true) => ColorAssert.Green,
            (true, false) => ColorAssert.Blue,
            _ => ColorAssert.White,
        });

    private static readonly byte[] Lossless = Encoders.Heic(Corners.Png());
    private static readonly byte[] Lossy = Encoders.Heic(Corners.Png(), "-q", "95", "--no-alpha");

    [Fact]
    public async Task Lossless_KeepsEachPixel()
    {
        var found = await kernels.RasterAsync(Lossless, "format=png");

        // The colors are stored as integer luma and chroma values, so small rounding errors remain.
        Assert.True(found.Error(Corners) < 0.5, $"Error {found.Error(Corners)}");
    }

    [Fact]
    public async Task WithoutFormat_ConvertsToJpeg()
    {
        var result = await kernels.ConvertAsync(Lossy, "width=35");

        Assert.Equal((ImageFormat.Jpeg, 35, 24), (result.Format, result.Width, result.Height));
    }

    [Theory]
    [InlineData(1, "gwrb")]
    [InlineData(2, "wbgr")]
    [InlineData(3, "brwg")]
    public async Task RotationProperty_IsApplied(int quarters, string corners) =>
        await AssertCornersAsync(HeicFile.Rotated(Lossy, quarters), corners);

    [Theory]
    [InlineData(0, "bwrg")]
    [InlineData(1, "grwb")]
    public async Task MirrorProperty_IsApplied(int axis, string corners) =>
        await AssertCornersAsync(HeicFile.Mirrored(Lossy, axis), corners);

    // With even dimensions, libheif could apply the properties itself.
    [Theory]
    [InlineData("10")]
    [InlineData("12")]
    public async Task DeepImage_IsMirroredAndRotated(string bits)
    {
        var even = Raster.Paint(128, 64, (x, y) => Corners[x * 71 / 128, y * 49 / 64]);
        var deep = Encoders.Heic(even.Encode(MagickFormat.Png48), "-q", "95", "-b", bits);

        await AssertCornersAsync(HeicFile.Rotated(deep, 1), "gwrb");
        await AssertCornersAsync(HeicFile.Mirrored(deep, 0), "bwrg");
        await AssertCornersAsync(HeicFile.Mirrored(deep, 1), "grwb");
    }

    [Fact]
    public async Task AlphaAndThumbnail_AreDistinguishedFromMainImage()
    {
        var clear = Raster.Paint(64, 64, (x, _) => x < 32 ? ColorAssert.Clear : ColorAssert.Red);

        var found = await kernels.RasterAsync(Encoders.Heic(clear.Png(), "-q", "95", "-t", "16"), "format=png");

        Assert.Equal((64, 64), (found.Width, found.Height));
        ColorAssert.Near(ColorAssert.Clear, found[8, 32], 6);
        ColorAssert.Near(ColorAssert.Red, found[56, 32], 6);
    }

    [Fact]
    public async Task Profile_IsConverted()
    {
        using var image = Corners.ToMagick();
        image.SetProfile(ColorProfiles.AdobeRGB1998);
        var source = Encoders.Heic(image.ToByteArray(MagickFormat.Png24), "-q", "95");

        var found = await kernels.RasterAsync(source, "crop=40,4,20,15&format=png");

        // Adobe RGB green is outside the sRGB gamut, so it is clipped to sRGB green.
        ColorAssert.Near(ColorAssert.Green, found[10, 10], 8);
        var kept = await kernels.ConvertAsync(source, "color=keep&format=png");
        using var decoded = new MagickImage(kept.Bytes);
        Assert.Equal(ColorProfiles.AdobeRGB1998.ToByteArray(), decoded.GetColorProfile()?.ToByteArray());
    }

    [Fact]
    public async Task Truncated_IsDamaged()
    {
        var outcome = await kernels.TryAsync(Lossy[..(Lossy.Length * 2 / 3)], "width=20");

        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }

    [Fact]
    public async Task WrongDeclaredDimensions_AreReportedAsDamage()
    {
        var outcome = await kernels.TryAsync(HeicFile.WithDimensions(Lossy, 8, 8), "format=png");

        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }

    [Fact]
    public async Task DecompressionBomb_IsRejectedBeforeDecoding()
    {
        var outcome = await kernels.TryAsync(HeicFile.WithDimensions(Lossy, 60_000, 60_000), "width=20");

        Assert.Equal(ConversionFailure.TooManyPixels, outcome.Failure);
    }

    private async Task AssertCornersAsync(byte[] source, string corners)
    {
        var found = await kernels.RasterAsync(source, "format=png");

        (int X, int Y)[] places =
            [(5, 5), (found.Width - 6, 5), (5, found.Height - 6), (found.Width - 6, found.Height - 6)];
        Assert.Equal(corners, string.Concat(places.Select(place => Letter(found[place.X, place.Y]))));
    }

    private static char Letter(Color color) => (color.Red > 128, color.Green > 128, color.Blue > 128) switch
    {
        (true, true, true) => 'w',
        (true, false, false) => 'r',
        (false, true, false) => 'g',
        (false, false, true) => 'b',
        _ => '?',
    };
}
