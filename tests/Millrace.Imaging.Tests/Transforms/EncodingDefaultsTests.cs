using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.Transforms;

public sealed class EncodingDefaultsTests
{
    [Theory]
    [InlineData(0, 0, 0, 0, 1, JpegCoding.Plain)]
    [InlineData(2, 1, 2, 2, 3, JpegCoding.Plain)]
    [InlineData(3, 2, 3, 3, 4, JpegCoding.Optimised)]
    [InlineData(6, 4, 6, 6, 7, JpegCoding.Optimised)]
    [InlineData(7, 4, 7, 7, 8, JpegCoding.Trellis)]
    [InlineData(9, 6, 9, 9, 10, JpegCoding.Trellis)]
    [InlineData(-5, 0, 0, 0, 1, JpegCoding.Plain)]
    [InlineData(99, 6, 9, 9, 10, JpegCoding.Trellis)]
    public void Effort_MapsToRangeOfEachEncoder(
        int effort, int webp, int png, int avif, int gif, JpegCoding jpeg)
    {
        Assert.Equal(webp, EncodingDefaults.WebpEffort(effort));
        Assert.Equal(png, EncodingDefaults.PngCompression(effort));
        Assert.Equal(avif, EncodingDefaults.AvifEffort(effort));
        Assert.Equal(gif, EncodingDefaults.GifEffort(effort));
        Assert.Equal(jpeg, EncodingDefaults.JpegCoding(effort));
    }

    [Fact]
    public void GetCapabilities_IsConsistentForEveryFormat() => Assert.All(ImageFormats.OutputFormats, format =>
    {
        var has = format.Encoder();

        Assert.InRange(has.Quality ?? 1, 1, 100);
        Assert.InRange(has.Effort ?? 0, EncodingDefaults.EffortMin, EncodingDefaults.EffortMax);
        Assert.False(has.Lossless && has.AlwaysLossless);
    });
}
