using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Imaging.Tests.Formats;

public sealed class PngHeaderTests
{
    [Theory]
    [InlineData(65_536, 1, 0)]
    [InlineData(1, 1, 1)]
    [InlineData(int.MaxValue, int.MaxValue, 0)]
    public void Read_WithCompleteHeader_ReportsDeclaredValues(int width, int height, byte interlace)
    {
        var outcome = HeaderProbe.Read(TestHeaders.Png(width, height, interlace));

        Assert.Equal(new(ImageFormat.Png, width, height, 1, interlace == 1), outcome.Value);
    }

    [Fact]
    public void Read_WhenAnimated_CountsFrames()
    {
        var image = TestHeaders.Png(20, 10).U32(8).Text("acTL").U32(5000).U32(0).U32(0);

        Assert.Equal(new(ImageFormat.Png, 20, 10, 5000), HeaderProbe.Read(image).Value);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    [InlineData(0x80000000, 1)]
    [InlineData(1, 0xFFFFFFFF)]
    public void Read_WithInvalidDimension_IsDamaged(long width, long height)
    {
        Assert.Equal(ProbeFailure.Damaged, HeaderProbe.Read(TestHeaders.Png(width, height)).Error?.Failure);
    }

    [Fact]
    public void Read_WhenInterlacingIsUnknown_IsDamaged()
    {
        Assert.Equal(ProbeFailure.Damaged, HeaderProbe.Read(TestHeaders.Png(1, 1, 2)).Error?.Failure);
    }

    [Fact]
    public void Read_WhenFirstChunkIsNotIhdr_IsDamaged()
    {
        var image = new ByteBuilder().Raw(0x89).Text("PNG\r\n\u001a\n").U32(4).Text("CgBI").Raw(new byte[32]);

        var outcome = HeaderProbe.Read(image);

        Assert.Equal("The PNG file does not begin with an IHDR chunk.", outcome.Error?.Reason);
    }

    [Fact]
    public void Read_WithTruncatedHeader_ReportsTruncation()
    {
        byte[] image = TestHeaders.Png(10, 10);

        var outcome = HeaderProbe.Read(image.AsSpan(0, 32));

        Assert.Equal(new(ProbeFailure.Damaged, "The PNG header is truncated."), outcome.Error);
    }
}
