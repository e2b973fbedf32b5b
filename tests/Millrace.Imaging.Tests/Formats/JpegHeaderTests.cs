using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Imaging.Tests.Formats;

public sealed class JpegHeaderTests
{
    [Theory]
    [InlineData(0xC0, false)]
    [InlineData(0xC1, false)]
    [InlineData(0xC2, true)]
    [InlineData(0xC3, false)]
    [InlineData(0xC9, false)]
    [InlineData(0xCA, true)]
    public void Read_WithSupportedFrameType_ReportsWhetherProgressive(int frame, bool progressive)
    {
        var outcome = HeaderProbe.Read(TestHeaders.Jpeg(20_000, 20_000, (byte)frame, scans: 3));

        var expected = new ImageHeader(ImageFormat.Jpeg, 20_000, 20_000, 1, progressive, 3);
        Assert.Equal(expected with { Lossless = frame == 0xC3 }, outcome.Value);
    }

    [Theory]
    [InlineData(0xC5)]
    [InlineData(0xCB)]
    [InlineData(0xCF)]
    public void Read_WithUnsupportedFrameType_IsUnsupported(int frame)
    {
        var outcome = HeaderProbe.Read(TestHeaders.Jpeg(10, 10, (byte)frame));

        Assert.Equal(ProbeFailure.UnsupportedFormat, outcome.Error?.Failure);
    }

    [Fact]
    public void Read_WithManyScans_CountsUpToCap()
    {
        var outcome = HeaderProbe.Read(TestHeaders.Jpeg(10, 10, 0xC2, ImageHeader.ScansCap + 5));

        Assert.Equal(ImageHeader.ScansCap, outcome.Value?.Scans);
    }

    [Fact]
    public void Read_WithExifThumbnail_ReportsMainImage()
    {
        byte[] thumbnail = TestHeaders.Jpeg(160, 120, 0xC2, scans: 9);
        var exif = new ByteBuilder().Raw(0xFF, 0xE1).U16(2 + 6 + thumbnail.Length).Text("Exif\0\0").Raw(thumbnail);
        var image = new ByteBuilder().Raw(0xFF, 0xD8).Raw(exif).Raw(((byte[])TestHeaders.Jpeg(4000, 3000)).AsSpan(2));

        var outcome = HeaderProbe.Read(image);

        Assert.Equal(new(ImageFormat.Jpeg, 4000, 3000), outcome.Value);
    }

    [Fact]
    public void Read_WithSecondImageAfterEnd_CountsOnlyScansOfFirst()
    {
        var outcome = HeaderProbe.Read(TestHeaders.Jpeg(40, 30, scans: 2).Raw(TestHeaders.Jpeg(400, 300, scans: 5)));

        Assert.Equal(new(ImageFormat.Jpeg, 40, 30, Scans: 2), outcome.Value);
    }

    [Fact]
    public void Read_WithFillBytesAndRestartMarkers_SkipsThem()
    {
        var image = new ByteBuilder().Raw(0xFF, 0xD8).Raw(0xFF, 0xFF).Raw(TestHeaders.JpegFrame(40, 30))
            .Raw(TestHeaders.JpegScan).Raw(0xFF, 0xD0, 0x55, 0xFF, 0xD7, 0x55)
            .Raw(0xFF, 0xFF).Raw(TestHeaders.JpegScan).Raw(0xFF, 0x01, 0xFF, 0xD9);

        var outcome = HeaderProbe.Read(image);

        Assert.Equal(new(ImageFormat.Jpeg, 40, 30, Scans: 2), outcome.Value);
    }

    [Fact]
    public void Read_WithScanMarkersInsideSegment_IgnoresThem()
    {
        var image = new ByteBuilder().Raw(0xFF, 0xD8).Raw(TestHeaders.JpegFrame(40, 30)).Raw(TestHeaders.JpegScan)
            .Raw(0xFF, 0xFE).U16(2 + TestHeaders.JpegScan.Length).Raw(TestHeaders.JpegScan).Raw(0xFF, 0xD9);

        var outcome = HeaderProbe.Read(image);

        Assert.Equal(1, outcome.Value?.Scans);
    }

    [Theory]
    [InlineData(0, 10)]
    [InlineData(10, 0)]
    public void Read_WithZeroDimension_IsDamaged(int width, int height)
    {
        var outcome = HeaderProbe.Read(TestHeaders.Jpeg(width, height));

        Assert.Equal(ProbeFailure.Damaged, outcome.Error?.Failure);
        Assert.Equal(
            $"The JPEG header declares invalid dimensions of {width} × {height} pixels.", outcome.Error?.Reason);
    }

    [Fact]
    public void Read_WithoutScan_IsDamaged()
    {
        var outcome = HeaderProbe.Read(TestHeaders.Jpeg(10, 10, scans: 0));

        Assert.Equal(new(ProbeFailure.Damaged, "The JPEG file ends before its first scan."), outcome.Error);
    }

    [Fact]
    public void Read_WithScanBeforeFrameHeader_IsDamaged()
    {
        var image = new ByteBuilder().Raw(0xFF, 0xD8).Raw(TestHeaders.JpegScan).Raw(TestHeaders.JpegFrame(10, 10));

        var outcome = HeaderProbe.Read(image);

        Assert.Equal("The JPEG file has no frame header before its first scan.", outcome.Error?.Reason);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(8)]
    public void Read_WhenTruncatedBeforeDimensions_ReportsTruncation(int length)
    {
        byte[] image = TestHeaders.Jpeg(10, 10);

        var outcome = HeaderProbe.Read(image.AsSpan(0, length));

        Assert.Equal(new(ProbeFailure.Damaged, "The JPEG header is truncated."), outcome.Error);
    }
}
