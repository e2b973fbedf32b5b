using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Imaging.Tests.Formats;

public sealed class AvifHeaderTests
{
    [Fact]
    public void Read_WhenTinyFileDeclares144Megapixels_ReportsDeclaredSize()
    {
        byte[] file = TestHeaders.Avif(TestHeaders.SpatialExtents(12_000, 12_000), 1);

        Assert.True(file.Length < 200);
        Assert.Equal(new(ImageFormat.Avif, 12_000, 12_000), HeaderProbe.Read(file).Value);
    }

    [Fact]
    public void Read_WithTilesAndThumbnails_ReportsPrimaryItemDimensions()
    {
        var properties = new ByteBuilder().Raw(TestHeaders.SpatialExtents(9000, 9000)).Raw(
            TestHeaders.Box("pixi", 0, 0, 0, 0, 1, 8))
            .Raw(TestHeaders.SpatialExtents(640, 480)).Raw(TestHeaders.SpatialExtents(320, 240));

        var outcome = HeaderProbe.Read(TestHeaders.Avif(properties, 2, 0x83));

        Assert.Equal(new(ImageFormat.Avif, 640, 480), outcome.Value);
    }

    [Fact]
    public void Read_WhenPrimaryItemHasNoDimensions_ReportsLargest()
    {
        var properties = new ByteBuilder().Raw(TestHeaders.SpatialExtents(320, 240)).Raw(
            TestHeaders.SpatialExtents(640, 480))
            .Raw(TestHeaders.SpatialExtents(100, 100));

        var outcome = HeaderProbe.Read(TestHeaders.Avif(properties, 9));

        Assert.Equal(new(ImageFormat.Avif, 640, 480), outcome.Value);
    }

    [Fact]
    public void Read_WithWideItemAndPropertyIndexes_FindsDimensions()
    {
        var primary = TestHeaders.Box("pitm", new ByteBuilder().Raw(1, 0, 0, 0).U32(70_000));
        var association = TestHeaders.Box("ipma", new ByteBuilder().Raw(1, 0, 0, 1).U32(2)
            .U32(5).Raw(1).U16(1).U32(70_000).Raw(2).U16(0x8003).U16(2));
        var properties = TestHeaders.Box(
            "ipco", new ByteBuilder().Raw(TestHeaders.SpatialExtents(9, 9)).Raw(TestHeaders.SpatialExtents(8, 6)));
        var all = TestHeaders.Box("iprp", new ByteBuilder().Raw(properties).Raw(association));
        var file = new ByteBuilder().Raw(TestHeaders.FileType("mif1", "avif"))
            .Raw(TestHeaders.Box("meta", new ByteBuilder().U32(0).Raw(all).Raw(primary)));

        Assert.Equal(new(ImageFormat.Avif, 8, 6), HeaderProbe.Read(file).Value);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Read_WithExtendedOrUnboundedMetaSize_FindsDimensions(bool isLong)
    {
        var meta = TestHeaders.AvifMeta(TestHeaders.SpatialExtents(8, 6), [1]).AsSpan(8);
        var file = new ByteBuilder().Raw(TestHeaders.FileType("avif", "avif")).U32(isLong ? 1 : 0).Text("meta");

        var outcome = HeaderProbe.Read((isLong ? file.U64((ulong)meta.Length + 16) : file).Raw(meta));

        Assert.Equal(new(ImageFormat.Avif, 8, 6), outcome.Value);
    }

    [Theory]
    [InlineData(0UL)]
    [InlineData(ulong.MaxValue)]
    public void Read_WithInvalidBoxSize_IsDamaged(ulong size)
    {
        var file = new ByteBuilder().Raw(TestHeaders.FileType("avif", "avif")).U32(1).Text("free").U64(size)
            .Raw(TestHeaders.AvifMeta(TestHeaders.SpatialExtents(8, 6), [1]));

        Assert.Equal(ProbeFailure.Damaged, HeaderProbe.Read(file).Error?.Failure);
    }

    [Fact]
    public void Read_WithTooManyBoxes_IsDamaged()
    {
        var file = new ByteBuilder().Raw(TestHeaders.FileType("avif", "avif")).Repeat(5000, TestHeaders.Box("free"))
            .Raw(TestHeaders.AvifMeta(TestHeaders.SpatialExtents(8, 6), [1]));

        Assert.Equal(ProbeFailure.Damaged, HeaderProbe.Read(file).Error?.Failure);
    }

    [Fact]
    public void Read_WhenSequenceHasStillImage_CountsOneFrame()
    {
        var file = new ByteBuilder().Raw(TestHeaders.FileType("avis", "avifavis"))
            .Raw(TestHeaders.AvifMeta(TestHeaders.SpatialExtents(8, 6), [1])).Raw(TestHeaders.Box("moov"));

        Assert.Equal(new(ImageFormat.Avif, 8, 6), HeaderProbe.Read(file).Value);
    }

    [Fact]
    public void Read_WhenSequenceHasNoStillImage_IsUnsupported()
    {
        var file = new ByteBuilder().Raw(TestHeaders.FileType("avis", "avis")).Raw(TestHeaders.Box("moov"));

        var outcome = HeaderProbe.Read(file);

        Assert.Equal(ProbeFailure.UnsupportedFormat, outcome.Error?.Failure);
        Assert.Contains("without a still image is not supported", outcome.Error?.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 9)]
    [InlineData(9, 0)]
    [InlineData(0, 0)]
    [InlineData(0xFFFFFFFF, 1)]
    public void Read_WithInvalidDimension_IsDamaged(long width, long height)
    {
        Assert.Equal(ProbeFailure.Damaged,
            HeaderProbe.Read(TestHeaders.Avif(TestHeaders.SpatialExtents(width, height), 1)).Error?.Failure);
    }
}
