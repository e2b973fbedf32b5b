using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Imaging.Tests.Formats;

public sealed class TiffHeaderTests
{
    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void Read_WithShortOrLongFieldsInEitherByteOrder_ReportsDimensions(bool littleEndian, bool wide)
    {
        var outcome = HeaderProbe.Read(TestHeaders.Tiff(littleEndian, 3, 4000, 300, wide));

        Assert.Equal(new(ImageFormat.Tiff, 4000, 300, 3), outcome.Value);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(5)]
    [InlineData(1000)]
    public void Read_WhenPagesFormLoop_IsDamaged(int pages)
    {
        var first = HeaderProbe.Read(TestHeaders.Tiff(true, pages, 9, 9, false, last: 8));
        var itself = HeaderProbe.Read(TestHeaders.Tiff(true, pages, 9, 9, false, last: 8 + ((pages - 1) * 30)));

        Assert.Equal(new(ProbeFailure.Damaged, "The page directories of the TIFF file form a loop."), first.Error);
        Assert.Equal(first, itself);
    }

    [Fact]
    public void Read_WithManyPages_CountsUpToCap()
    {
        var outcome = HeaderProbe.Read(TestHeaders.Tiff(true, ImageHeader.FramesCap + 7, 9, 9, false));

        Assert.Equal(ImageHeader.FramesCap, outcome.Value?.Frames);
    }

    [Fact]
    public void Read_WhenNextPageIsPastEnd_CountsEarlierPages()
    {
        var outcome = HeaderProbe.Read(TestHeaders.Tiff(false, 2, 9, 9, false, last: 0xFFFFFFF0));

        Assert.Equal(2, outcome.Value?.Frames);
    }

    [Theory]
    [InlineData(0, 9)]
    [InlineData(9, 0)]
    [InlineData(0xFFFFFFFF, 9)]
    public void Read_WithInvalidDimension_IsDamaged(long width, long height)
    {
        Assert.Equal(
            ProbeFailure.Damaged, HeaderProbe.Read(TestHeaders.Tiff(true, 1, width, height, true)).Error?.Failure);
    }

    [Fact]
    public void Read_WithMissingDimension_NamesDimension()
    {
        var file = new ByteBuilder(littleEndian: true).Text("II").U16(42).U32(8).U16(1)
            .Raw(TestHeaders.TiffEntry(true, 256, 20, false)).U32(0);

        Assert.Equal(
            "The first page of the TIFF file does not specify a height.", HeaderProbe.Read(file).Error?.Reason);
    }

    [Fact]
    public void Read_WithTruncatedDirectory_ReportsTruncation()
    {
        byte[] file = TestHeaders.Tiff(true, 1, 20, 20, false);

        var outcome = HeaderProbe.Read(file.AsSpan(0, file.Length - 6));

        Assert.Equal(new(ProbeFailure.Damaged, "The TIFF header is truncated."), outcome.Error);
    }
}
