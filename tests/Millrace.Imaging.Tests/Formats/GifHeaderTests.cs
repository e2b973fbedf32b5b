using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Imaging.Tests.Formats;

public sealed class GifHeaderTests
{
    [Fact]
    public void Read_WhenFramesFitScreen_ReportsScreenSize()
    {
        var file = TestHeaders.GifScreen(300, 200).Raw(0x21, 0xF9, 4, 0, 0, 0, 0, 0)
            .Raw(TestHeaders.GifFrame(0, 0, 300, 200)).Raw(TestHeaders.GifFrame(9, 9, 10, 10, 0x40)).Raw(0x3B);

        Assert.Equal(new(ImageFormat.Gif, 300, 200, 2), HeaderProbe.Read(file).Value);
    }

    [Fact]
    public void Read_WhenFrameExceedsScreen_ReportsBoundingSize()
    {
        var file = TestHeaders.GifScreen(10, 10)
            .Raw(TestHeaders.GifFrame(0, 0, 10, 10)).Raw(TestHeaders.GifFrame(65_535, 5, 65_535, 20)).Raw(0x3B);

        Assert.Equal(new(ImageFormat.Gif, 131_070, 25, 2), HeaderProbe.Read(file).Value);
    }

    [Theory]
    [InlineData(4000, 4000)]
    [InlineData(ImageHeader.FramesCap + 3, ImageHeader.FramesCap)]
    public void Read_WithManyFrames_CountsUpToCap(int frames, int told)
    {
        var file = TestHeaders.GifScreen(1, 1).Repeat(frames, TestHeaders.GifFrame(0, 0, 1, 1)).Raw(0x3B);

        Assert.Equal(told, HeaderProbe.Read(file).Value?.Frames);
    }

    [Fact]
    public void Read_WithPalettesAndInterlacing_SkipsPalettesAndReportsInterlacing()
    {
        var file = new ByteBuilder(littleEndian: true).Text("GIF87a").U16(7).U16(5).Raw(0x87, 0, 0).Raw(new byte[768])
            .Raw(TestHeaders.GifFrame(0, 0, 7, 5, 0xC2)).Raw(TestHeaders.GifFrame(0, 0, 7, 5)).Raw(0x3B);

        Assert.Equal(new(ImageFormat.Gif, 7, 5, 2, true), HeaderProbe.Read(file).Value);
    }

    [Fact]
    public void Read_WithFramesAfterTrailer_IgnoresThem()
    {
        var file = TestHeaders.GifScreen(7, 5).Raw(TestHeaders.GifFrame(0, 0, 7, 5)).Raw(0x3B)
            .Raw(TestHeaders.GifFrame(0, 0, 7, 5));

        Assert.Equal(1, HeaderProbe.Read(file).Value?.Frames);
    }

    [Fact]
    public void Read_WhenScreenAndFrameAreZero_IsDamaged()
    {
        var file = TestHeaders.GifScreen(0, 0).Raw(TestHeaders.GifFrame(0, 0, 0, 4)).Raw(0x3B);

        Assert.Equal(ProbeFailure.Damaged, HeaderProbe.Read(file).Error?.Failure);
    }

    [Fact]
    public void Read_WithoutFrames_IsDamaged()
    {
        var outcome = HeaderProbe.Read(TestHeaders.GifScreen(9, 9).Raw(0x3B));

        Assert.Equal(new(ProbeFailure.Damaged, "The GIF file contains no frames."), outcome.Error);
    }
}
