using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Tests.Formats;

namespace Millrace.Imaging.Tests.Conversions;

public sealed class SourceCheckTests
{
    private static readonly ImageLimits Limits = new()
    {
        PixelsMax = 50_000_000,
        PixelsAllFramesMax = 200_000_000,
        FramesMax = 500,
    };

    [Fact]
    public void Check_WhenPhotograph_Passes()
    {
        var verdict = SourceCheck.Check(Corpus.Read("p01-aitzgorri.jpg"), int.MaxValue, Limits);

        Assert.Equal(new(new ImageHeader(ImageFormat.Jpeg, 1600, 1065), null, ""), verdict);
    }

    [Fact]
    public void Check_WhenTooManyBytes_RejectsWithoutProbing()
    {
        var verdict = SourceCheck.Check(new byte[1001], 1, Limits with { BytesMax = 1000 });

        Assert.Equal(new(null, ConversionFailure.TooManyBytes,
            "The image is 1,001 bytes; the limit is 1,000 bytes (Limits:BytesMax)."), verdict);
    }

    [Fact]
    public void Check_WhenEmpty_IsEmpty()
    {
        Assert.Equal(ConversionFailure.Empty, SourceCheck.Check([], 1, Limits).Failure);
    }

    [Fact]
    public void Check_WhenFormatIsUnsupported_ReturnsUnsupported()
    {
        var verdict = SourceCheck.Check("<feed/>"u8, 1, Limits);

        Assert.Equal(new(null, ConversionFailure.UnsupportedFormat,
            $"XML is not supported. The supported formats are {ImageFormats.Titles}."), verdict);
    }

    [Fact]
    public void Check_WhenHeaderIsDamaged_IsDamaged()
    {
        Assert.Equal(ConversionFailure.Damaged, SourceCheck.Check(TestHeaders.Png(0, 0), 1, Limits).Failure);
    }

    [Fact]
    public void Check_WhenTooManyPixels_ReportsSizeAndLimit()
    {
        var verdict = SourceCheck.Check(TestHeaders.Jpeg(20_000, 20_000), 1, Limits);

        Assert.Equal(ConversionFailure.TooManyPixels, verdict.Failure);
        Assert.Equal(20_000, verdict.Header?.Width);
        Assert.Equal(
            "The image has 400.0 million pixels (20000 × 20000); at most 50.0 million are allowed (Limits:PixelsMax).",
            verdict.Reason);
    }

    [Theory]
    [InlineData(10_000, 5000, null)]
    [InlineData(10_000, 5001, ConversionFailure.TooManyPixels)]
    [InlineData(65_536, 762, null)]
    [InlineData(65_536, 763, ConversionFailure.TooManyPixels)]
    [InlineData(int.MaxValue, int.MaxValue, ConversionFailure.TooManyPixels)]
    public void Check_AtPixelLimit_RejectsOnlyLargerImages(int width, int height, ConversionFailure? failure)
    {
        Assert.Equal(failure, SourceCheck.Check(TestHeaders.Png(width, height), 1, Limits).Failure);
    }

    [Fact]
    public void Check_WhenAvifDeclares144Megapixels_RejectsFromHeader()
    {
        var verdict = SourceCheck.Check(TestHeaders.Avif(TestHeaders.SpatialExtents(12_000, 12_000), 1), 1, Limits);

        Assert.Equal(
            "The image has 144.0 million pixels (12000 × 12000); at most 50.0 million are allowed (Limits:PixelsMax).",
            verdict.Reason);
    }

    [Theory]
    [InlineData(int.MaxValue, ConversionFailure.TooManyFrames)]
    [InlineData(501, ConversionFailure.TooManyFrames)]
    [InlineData(500, null)]
    [InlineData(1, null)]
    public void Check_WithManyFrames_CountsOnlyUsedFrames(int used, ConversionFailure? failure)
    {
        var file = TestHeaders.GifScreen(9, 9).Repeat(4000, TestHeaders.GifFrame(0, 0, 9, 9));

        var verdict = SourceCheck.Check(file, used, Limits);

        Assert.Equal(failure, verdict.Failure);
        Assert.Equal(4000, verdict.Header?.Frames);
    }

    [Fact]
    public void Check_WhenTooManyFrames_ReportsCountAndLimit()
    {
        var file = TestHeaders.GifScreen(9, 9).Repeat(4000, TestHeaders.GifFrame(0, 0, 9, 9));

        Assert.Equal("The image has 4,000 frames; at most 500 are allowed (Limits:FramesMax).",
            SourceCheck.Check(file, int.MaxValue, Limits).Reason);
    }

    [Fact]
    public void Check_WhenTotalPixelsExceedLimit_ReportsTotalAndLimit()
    {
        var file = TestHeaders.GifScreen(1000, 1000).Repeat(201, TestHeaders.GifFrame(0, 0, 9, 9));

        var all = SourceCheck.Check(file, int.MaxValue, Limits);
        var fewer = SourceCheck.Check(file, 200, Limits);

        Assert.Equal(ConversionFailure.TooManyPixels, all.Failure);
        Assert.Equal(
            "The image has 201.0 million pixels (201 × 1000 × 1000); at most 200.0 million are allowed "
            + "(Limits:PixelsAllFramesMax).", all.Reason);
        Assert.Null(fewer.Failure);
    }

    [Theory]
    [InlineData(100, null)]
    [InlineData(101, ConversionFailure.TooManyScans)]
    [InlineData(1_000_000, ConversionFailure.TooManyScans)]
    public void Check_WithManyScans_EnforcesLimit(int scans, ConversionFailure? failure)
    {
        Assert.Equal(failure, SourceCheck.Check(TestHeaders.Jpeg(10, 10, 0xC2, scans), 1, Limits).Failure);
    }

    [Fact]
    public void Check_WhenFrameLimitIsZero_Throws()
    {
        Assert.Throws<ArgumentOutOfRangeException>(() => SourceCheck.Check("x"u8, 0, Limits));
    }
}
