using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.Conversions;

/// <summary>Tests which frames and pages a transform selects for each source format.</summary>
public sealed class FrameSelectionTests
{
    [Theory]
    [InlineData("", ImageFormat.Gif, int.MaxValue)]
    [InlineData("", ImageFormat.Tiff, 1)]
    [InlineData("format=webp", ImageFormat.Gif, int.MaxValue)]
    [InlineData("format=jpeg", ImageFormat.Gif, 1)]
    [InlineData("format=webp&frames=3", ImageFormat.Gif, 3)]
    [InlineData("animation=first", ImageFormat.Webp, 1)]
    [InlineData("format=png", ImageFormat.Png, int.MaxValue)]
    [InlineData("format=png", ImageFormat.Gif, 1)]
    [InlineData("format=png&frames=1", ImageFormat.Png, 1)]
    [InlineData("format=auto", ImageFormat.Gif, int.MaxValue)]
    [InlineData("format=webp", ImageFormat.Tiff, 1)]
    [InlineData("format=webp&page=7&pages=3", ImageFormat.Tiff, 3)]
    [InlineData("format=png&page=7&pages=3", ImageFormat.Gif, 10)]
    [InlineData("animation=first&page=7", ImageFormat.Gif, 8)]
    [InlineData("page=7&pages=3", ImageFormat.Gif, int.MaxValue)]
    [InlineData("page=7&pages=3", ImageFormat.Jpeg, 1)]
    public void GetMaxDecodedFrames_DependsOnOutputFormat(string query, ImageFormat source, int expected) =>
        Assert.Equal(expected, TransformParser.Parse(query).Value!.Transform.GetMaxDecodedFrames(source));

    [Theory]
    [InlineData("page=2&pages=9&format=png", ImageFormat.Gif, 2, 3)]
    [InlineData("page=9", ImageFormat.Tiff, 9, 1)]
    [InlineData("page=2", ImageFormat.Gif, -1, 0)]
    [InlineData("page=2", ImageFormat.Png, -1, 0)]
    [InlineData("format=png", ImageFormat.Gif, -1, 0)]
    public void GetPageRange_WithFivePages_ClampsRange(string query, ImageFormat format, int first, int count)
    {
        var pages = TransformParser.Parse(query).Value!.Transform
            .GetPageRange(new ImageHeader(format, 10, 10, Frames: 5));

        Assert.Equal(first < 0 ? null : (first, count), pages);
    }

    [Fact]
    public void GetOutputFormat_WhenAutoIsUnresolved_Throws() => Assert.Throws<ArgumentException>(
        () => TransformParser.Parse("format=auto").Value!.Transform.GetOutputFormat(ImageFormat.Png));
}
