using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Tests.Formats;

public sealed class ImageHeaderTests
{
    [Fact]
    public void FromMediaType_FindsEveryFormat()
    {
        Assert.All(ImageFormats.All, format => Assert.Equal(format, ImageFormats.FromMediaType(format.MediaType())));
        Assert.Null(ImageFormats.FromMediaType("image/unknown"));
    }

    [Fact]
    public void GetPixelCount_MultipliesByFrameCount()
    {
        var header = new ImageHeader(ImageFormat.Gif, 100_000, 100_000, 7);

        Assert.Equal(30_000_000_000, header.GetPixelCount(3));
        Assert.Equal(70_000_000_000, header.PixelsTotal);
    }

    [Fact]
    public void PixelsTotal_OnOverflow_Saturates()
    {
        var header = new ImageHeader(ImageFormat.Gif, int.MaxValue, int.MaxValue, 3);

        Assert.Equal(long.MaxValue, header.PixelsTotal);
    }
}
