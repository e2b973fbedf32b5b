using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.Transforms;

public sealed class DecodeSizeTests
{
    [Theory]
    [InlineData(4000, 3000, "width=300", 8)]
    [InlineData(4000, 3000, "width=1000", 2)]
    [InlineData(4000, 3000, "width=3500", 1)]
    [InlineData(8000, 100, "width=100&height=90&fit=fill", 1)]
    [InlineData(100, 8000, "width=90&height=100&fit=fill", 1)]
    [InlineData(8000, 300, "width=100&height=100&fit=fill", 2)]
    [InlineData(300, 8000, "width=100&height=100&fit=fill", 2)]
    [InlineData(8000, 100, "height=90", 1)]
    [InlineData(100, 8000, "width=90", 1)]
    [InlineData(8000, 100, "width=90&height=100&fit=fill&rotate=90", 1)]
    public void GetShrinkFactor_WithJpeg_KeepsEnoughPixels(int width, int height, string query, int expected) =>
        Assert.Equal(expected, Shrink(ImageFormat.Jpeg, width, height, query));

    [Fact]
    public void GetShrinkFactor_WithOtherFormat_ReturnsOne() =>
        Assert.Equal(1, Shrink(ImageFormat.Png, 4000, 3000, "width=10"));

    private static int Shrink(ImageFormat format, int width, int height, string query) =>
        DecodeSize.GetShrinkFactor(
            new ImageHeader(format, width, height), TransformParser.Parse(query).Value!.Transform);
}
