using Millrace.Imaging.Formats;
using Millrace.Urls.Imgproxy;

namespace Millrace.Urls.Tests.Imgproxy;

public sealed class PreferredFormatTests
{
    private static readonly ImageUrlRules Rules = new()
    {
        PreferredFormats = [ImageFormat.Jpeg, ImageFormat.Png, ImageFormat.Gif],
        AutoFormats = [ImageFormat.Avif],
        Choices = new() { WebpEffort = 8 },
    };

    [Theory]
    [InlineData("w:9", ImageFormat.Png, 1, true, ImageFormat.Png)]
    [InlineData("w:9", ImageFormat.Heic, 1, true, ImageFormat.Jpeg)]
    [InlineData("w:9", ImageFormat.Heic, 1, false, ImageFormat.Png)]
    [InlineData("bg:fff", ImageFormat.Heic, 1, false, ImageFormat.Jpeg)]
    [InlineData("rs:fit:300:300:0:1", ImageFormat.Webp, 1, true, ImageFormat.Png)]
    [InlineData("rot:5", ImageFormat.Webp, 1, true, ImageFormat.Png)]
    [InlineData("pd:5", ImageFormat.Tiff, 1, true, ImageFormat.Png)]
    [InlineData("w:9", ImageFormat.Tiff, 3, true, ImageFormat.Jpeg)]
    [InlineData("w:9", ImageFormat.Webp, 3, true, ImageFormat.Gif)]
    [InlineData("f:tiff", ImageFormat.Png, 1, true, ImageFormat.Tiff)]
    [InlineData("skp:webp", ImageFormat.Webp, 1, true, ImageFormat.Webp)]
    public void ResolveTransform_SelectsThePreferredFormatThatPreservesTheImage(
        string options, ImageFormat source, int frames, bool isOpaque, ImageFormat expected)
    {
        var header = new ImageHeader(source, 60, 40, frames) { IsOpaque = isOpaque };

        var transform = Read(options).ResolveTransform(accept: null, header);

        Assert.Equal(expected, transform.Format.Explicit);
    }

    [Theory]
    [InlineData("w:9", ImageFormat.Avif)]
    [InlineData("skp:gif", ImageFormat.Gif)]
    [InlineData("skp:gif/f:png", ImageFormat.Png)]
    public void ChooseFormat_SkipsBeforeNegotiating(string options, ImageFormat expected) =>
        Assert.Equal(expected, Read(options).ChooseFormat("image/avif", new(ImageFormat.Gif, 9, 9)));

    [Fact]
    public void GetTransformFor_AppliesTheEffortOfThatFormatOnly()
    {
        Assert.Equal(8, Read("w:9").GetTransformFor(ImageFormat.Webp).Effort);
        Assert.Null(Read("w:9").GetTransformFor(ImageFormat.Avif).Effort);
    }

    private static ImageUrl Read(string options) =>
        ImageUrlReader.Read($"/_/{options}/plain/local:///a", Rules).Value!;
}
