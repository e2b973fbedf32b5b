using CsCheck;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.Transforms;

public sealed class FormatNegotiationTests
{
    private const string Chrome = "image/avif,image/webp,image/apng,image/svg+xml,image/*,*/*;q=0.8";

    [Theory]
    [InlineData(null, ImageFormat.Jpeg)]
    [InlineData("", ImageFormat.Jpeg)]
    [InlineData("*/*", ImageFormat.Jpeg)]
    [InlineData("image/*", ImageFormat.Jpeg)]
    [InlineData(Chrome, ImageFormat.Webp)]
    [InlineData("image/webp,*/*", ImageFormat.Webp)]
    [InlineData("IMAGE/WebP ; Q=0.5 , */*;q=0.1", ImageFormat.Webp)]
    [InlineData("image/avif", ImageFormat.Avif)]
    [InlineData("image/avif,image/webp;q=0.9", ImageFormat.Avif)]
    [InlineData("image/avif;q=0.9,image/webp", ImageFormat.Webp)]
    [InlineData("image/webp;q=0", ImageFormat.Jpeg)]
    [InlineData("image/webp;q=0.000,image/avif;q=0.001", ImageFormat.Avif)]
    [InlineData("image/jpeg,image/webp;q=0.5", ImageFormat.Jpeg)]
    [InlineData("image/jpeg;q=0.1,image/webp;q=0.5,*/*", ImageFormat.Webp)]
    [InlineData("*/*,image/webp;q=0.5", ImageFormat.Jpeg)]
    [InlineData("image/webp;q=2,image/avif;q=0.1", ImageFormat.Avif)]
    [InlineData("image/webp;q=,", ImageFormat.Jpeg)]
    [InlineData("image/webp;q=0.1234", ImageFormat.Webp)]
    [InlineData(";;,=,/,image/webp;v=1;q=1", ImageFormat.Webp)]
    [InlineData("text/html", ImageFormat.Jpeg)]
    public void Choose_WithJpegSource_PicksBestAcceptedFormat(string? accept, ImageFormat expected) =>
        Assert.Equal(expected, Choose(accept, ImageFormat.Jpeg));

    [Theory]
    [InlineData(ImageFormat.Jpeg, false, ImageFormat.Jpeg)]
    [InlineData(ImageFormat.Png, false, ImageFormat.Png)]
    [InlineData(ImageFormat.Gif, true, ImageFormat.Gif)]
    [InlineData(ImageFormat.Webp, false, ImageFormat.Png)]
    [InlineData(ImageFormat.Webp, true, ImageFormat.Gif)]
    [InlineData(ImageFormat.Avif, false, ImageFormat.Png)]
    [InlineData(ImageFormat.Tiff, false, ImageFormat.Png)]
    public void Choose_WithWildcardOnly_PicksCommonFormatThatPreservesContent(
        ImageFormat source, bool animated, ImageFormat expected) =>
        Assert.Equal(expected, Choose("*/*", source, animated));

    [Theory]
    [InlineData("*/*", ImageFormat.Jpeg)]
    [InlineData("image/png", ImageFormat.Png)]
    [InlineData("image/jpeg;q=0.5,image/png", ImageFormat.Png)]
    [InlineData("image/png,image/svg+xml,image/*;q=0.8,video/*;q=0.8,*/*;q=0.5", ImageFormat.Jpeg)]
    [InlineData("image/png,image/jpeg;q=0,image/*", ImageFormat.Png)]
    [InlineData("image/png,image/*;q=0", ImageFormat.Png)]
    [InlineData("image/jpeg,image/png", ImageFormat.Jpeg)]
    [InlineData("image/jpeg,image/png;q=0.9,*/*", ImageFormat.Jpeg)]
    [InlineData(Chrome, ImageFormat.Webp)]
    public void Choose_WithOpaquePhotograph_PicksJpegUnlessPngIsPreferred(string accept, ImageFormat expected)
    {
        Assert.Equal(expected, Choose(accept, ImageFormat.Png, photograph: true));
        Assert.Equal(expected, Choose(accept, ImageFormat.Avif, photograph: true));
    }

    [Fact]
    public void Choose_WhenAnimated_NeverPicksAvif()
    {
        Assert.Equal(ImageFormat.Gif, Choose("image/avif", ImageFormat.Gif, animated: true));
        Assert.Equal(ImageFormat.Webp, Choose(Chrome, ImageFormat.Gif, animated: true));
    }

    [Fact]
    public void Choose_WhenHeaderIsTooLong_IgnoresHeader()
    {
        var accept = "image/webp," + new string('x', AcceptHeader.LengthMax);

        Assert.Equal(ImageFormat.Png, Choose(accept, ImageFormat.Png));
    }

    [Fact]
    public void Choose_WhenTheHeaderIsArbitrary_NeverThrows() =>
        Gen.OneOf(Gen.String, Gen.String["image/webpvf*;,q=01. "]).Sample(accept =>
            Assert.True(Enum.IsDefined(Choose(accept, ImageFormat.Tiff))), iter: 10_000);

    [Theory]
    [InlineData(128, 16_383, ImageShape.Upright, ImageFormat.Webp)]
    [InlineData(128, 16_384, ImageShape.Upright, ImageFormat.Jpeg)]
    [InlineData(16_384, 128, ImageShape.Upright, ImageFormat.Webp)]
    [InlineData(16_384, 128, 6, ImageFormat.Jpeg)]
    public void Choose_WhenOrientedResultIsTooTallForWebp_FallsBack(
        int width, int height, int orientation, ImageFormat expected)
    {
        var source = new ImageHeader(ImageFormat.Jpeg, width, height) { Shape = new(width, height, orientation) };

        Assert.Equal(expected, FormatNegotiation.Choose(AcceptHeader.Parse(Chrome), new() { Width = 128 }, source));
    }

    private static ImageFormat Choose(
        string? accept, ImageFormat source, bool animated = false, bool photograph = false) => FormatNegotiation.Choose(
        AcceptHeader.Parse(accept), Transform.None, new(source, 9, 9, animated ? 2 : 1) { IsPhotograph = photograph });
}
