using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Imaging.Tests.Formats;

public sealed class WebpHeaderTests
{
    [Theory]
    [InlineData(1, 1)]
    [InlineData(16_383, 3)]
    public void Read_WhenLossy_ReportsDimensions(int width, int height)
    {
        var outcome = HeaderProbe.Read(TestHeaders.Webp(TestHeaders.WebpLossy(width, height)));

        Assert.Equal(new(ImageFormat.Webp, width, height), outcome.Value);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(16_384, 3)]
    [InlineData(5, 16_384)]
    public void Read_WhenLossless_ReportsDimensions(int width, int height)
    {
        var outcome = HeaderProbe.Read(TestHeaders.Webp(TestHeaders.WebpLossless(width, height)));

        Assert.Equal(new(ImageFormat.Webp, width, height), outcome.Value);
    }

    [Fact]
    public void Read_WithLargestCanvas_ReportsDimensions()
    {
        var outcome = HeaderProbe.Read(TestHeaders.Webp(TestHeaders.WebpCanvas(1 << 24, 1 << 24, 0)));

        Assert.Equal(new(ImageFormat.Webp, 1 << 24, 1 << 24), outcome.Value);
    }

    [Theory]
    [InlineData(3, 3)]
    [InlineData(ImageHeader.FramesCap + 9, ImageHeader.FramesCap)]
    public void Read_WhenAnimated_CountsFramesUpToTheCap(int frames, int told)
    {
        var file = TestHeaders.Webp(TestHeaders.WebpCanvas(20, 10, 0x02), TestHeaders.Chunk("ANIM", new byte[6]));
        file.Repeat(frames, TestHeaders.Chunk("ANMF", [1, 2, 3]));

        Assert.Equal(new(ImageFormat.Webp, 20, 10, told), HeaderProbe.Read(file).Value);
    }

    [Fact]
    public void Read_WithoutAnimationFlag_IgnoresFrameChunks()
    {
        var file = TestHeaders.Webp(TestHeaders.WebpCanvas(20, 10, 0x10)).Repeat(3, TestHeaders.Chunk("ANMF", [1, 2]));

        Assert.Equal(1, HeaderProbe.Read(file).Value?.Frames);
    }

    /// <summary>
    /// Regression test from fuzzing: a chunk size that overflows 32 bits must not cause an infinite loop.
    /// </summary>
    [Theory]
    [InlineData(0xFFFFFFF8)]
    [InlineData(0xFFFFFFFF)]
    public void Read_WhenChunkSizeOverflows_Terminates(uint size)
    {
        var file = TestHeaders.Webp(TestHeaders.WebpCanvas(20, 10, 0x02)).Text("ANIM").U32(size).Raw(new byte[20]);

        Assert.Equal(new(ImageFormat.Webp, 20, 10), HeaderProbe.Read(file).Value);
    }

    [Fact]
    public void Read_WhenLossyDimensionIsZero_IsDamaged()
    {
        Assert.Equal(
            ProbeFailure.Damaged, HeaderProbe.Read(TestHeaders.Webp(TestHeaders.WebpLossy(0, 9))).Error?.Failure);
    }

    [Fact]
    public void Read_WhenFirstFrameIsNotKeyFrame_IsDamaged()
    {
        var outcome = HeaderProbe.Read(TestHeaders.Webp(TestHeaders.WebpLossy(9, 9, tag: 1)));

        Assert.Equal("The WebP data does not begin with a key frame.", outcome.Error?.Reason);
    }

    [Theory]
    [InlineData("VP8 ")]
    [InlineData("VP8L")]
    [InlineData("VP8X")]
    [InlineData("")]
    public void Read_WithTruncatedHeader_ReportsTruncation(string kind)
    {
        var outcome = HeaderProbe.Read(TestHeaders.Webp().Text(kind).Raw(1, 0, 0));

        Assert.Equal(new(ProbeFailure.Damaged, "The WebP header is truncated."), outcome.Error);
    }

    [Fact]
    public void Read_WhenFirstChunkIsNotImage_IsDamaged()
    {
        Assert.Equal(
            ProbeFailure.Damaged, HeaderProbe.Read(TestHeaders.Webp(TestHeaders.Chunk("EXIF", [1]))).Error?.Failure);
    }
}
