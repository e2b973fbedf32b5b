using Millrace.Imaging.Formats.Probing;

namespace Millrace.Imaging.Tests.Formats;

public sealed class ContentHeuristicsTests
{
    [Theory]
    [InlineData("p01-aitzgorri.jpg")]
    [InlineData("other/kodak23.png")]
    [InlineData("other/sunset.webp")]
    [InlineData("other/seeding.avif")]
    public void IsOpaquePhotograph_WithPhotograph_ReturnsTrue(string name)
    {
        var bytes = Corpus.Read(name);

        Assert.True(ContentHeuristics.IsOpaquePhotograph(bytes, HeaderProbe.Read(bytes).Value!));
    }

    // A 256 × 256 header, followed by either default metadata or 8 bits per channel and a number of extra channels.
    [Theory]
    [InlineData(true, 0, true)]
    [InlineData(false, 0, true)]
    [InlineData(false, 1, false)]
    public void IsOpaquePhotograph_WithJpegXl_RequiresNoExtraChannels(bool isUsual, int moreChannels, bool expected)
    {
        var bits = 1 | (31 << 1) | (1 << 6) | ((isUsual ? 1 : 0) << 9) | (moreChannels << 15);
        byte[] image = [0xFF, 0x0A, (byte)bits, (byte)(bits >> 8), (byte)(bits >> 16), 0];

        Assert.Equal(expected, ContentHeuristics.IsOpaquePhotograph(image, HeaderProbe.Read(image).Value!));
    }

    [Fact]
    public void IsOpaquePhotograph_WhenHighlyCompressed_ReturnsFalse()
    {
        var drawing = TestHeaders.Png(1000, 1000);

        Assert.False(ContentHeuristics.IsOpaquePhotograph(drawing, HeaderProbe.Read(drawing).Value!));
    }

    [Fact]
    public void IsOpaquePhotograph_WithAlphaChannel_ReturnsFalse()
    {
        var bytes = Corpus.Read("other/kodak23.png");
        // PNG color type 6 is RGBA.
        bytes[25] = 6;

        Assert.False(ContentHeuristics.IsOpaquePhotograph(bytes, HeaderProbe.Read(bytes).Value!));
    }
}
