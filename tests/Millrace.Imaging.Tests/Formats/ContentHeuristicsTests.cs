using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Tests.Formats;

public sealed class ContentHeuristicsTests
{
    [Theory]
    [InlineData("p01-aitzgorri.jpg")]
    [InlineData("other/kodak23.png")]
    [InlineData("other/sunset.webp")]
    [InlineData("other/seeding.avif")]
    public void IsOpaquePhotograph_WhenItIsOne_IsSo(string name)
    {
        var bytes = Corpus.Read(name);

        Assert.True(ContentHeuristics.IsOpaquePhotograph(bytes, HeaderProbe.Read(bytes).Header!));
    }

    // 256 × 256. What follows its sides: all as usual, or 8 bits a channel and so many channels beside the colours.
    [Theory]
    [InlineData(true, 0, true)]
    [InlineData(false, 0, true)]
    [InlineData(false, 1, false)]
    public void IsOpaquePhotograph_OfAJpegXl_HasNoMoreThanColors(bool isUsual, int moreChannels, bool expected)
    {
        var bits = 1 | (31 << 1) | (1 << 6) | ((isUsual ? 1 : 0) << 9) | (moreChannels << 15);
        byte[] image = [0xFF, 0x0A, (byte)bits, (byte)(bits >> 8), (byte)(bits >> 16), 0];

        Assert.Equal(expected, ContentHeuristics.IsOpaquePhotograph(image, HeaderProbe.Read(image).Header!));
    }

    [Fact]
    public void IsOpaquePhotograph_WhenFewBytesMakeManyPixels_IsNot()
    {
        var drawing = HandMade.Png(1000, 1000);

        Assert.False(ContentHeuristics.IsOpaquePhotograph(drawing, HeaderProbe.Read(drawing).Header!));
    }

    [Fact]
    public void IsOpaquePhotograph_WhenItMayBeTransparent_IsNot()
    {
        var bytes = Corpus.Read("other/kodak23.png");
        // Colour type 6: red, green, blue and alpha.
        bytes[25] = 6;

        Assert.False(ContentHeuristics.IsOpaquePhotograph(bytes, HeaderProbe.Read(bytes).Header!));
    }
}
