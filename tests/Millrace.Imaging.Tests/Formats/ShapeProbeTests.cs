using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Imaging.Tests.Formats;

/// <summary>Exif orientations are tested against real encoders and the kernel in <c>PathDialectTests</c>.</summary>
public sealed class ShapeProbeTests
{
    [Theory]
    [InlineData(0, 19, 9)]
    [InlineData(1, 9, 19)]
    [InlineData(2, 19, 9)]
    public void AddShape_WithCroppedAndRotatedAvif_ReturnsTheDecodedSize(byte quarterTurns, int width, int height)
    {
        var properties = new ByteBuilder().Raw(TestHeaders.SpatialExtents(20, 10))
            .Raw(TestHeaders.Box("clap", new ByteBuilder().U32(19).U32(1).U32(18).U32(2)))
            .Raw(TestHeaders.Box("irot", [quarterTurns]));

        Assert.Equal(new ImageShape(width, height), ReadShape(TestHeaders.Avif(properties, 1, 2, 3)));
    }

    // The start of a file that cjxl encoded from a JPEG of 60 × 40 pixels with orientation 6.
    [Fact]
    public void AddShape_WithRotatedJxl_SwapsTheSides() =>
        Assert.Equal(new ImageShape(40, 60), ReadShape(Convert.FromHexString("ff0a092d10505c12")));

    [Fact]
    public void AddShape_WithUprightImage_LeavesTheHeaderUnchanged() => Assert.Null(ReadShape(TestHeaders.Png(20, 10)));

    private static ImageShape? ReadShape(ReadOnlySpan<byte> bytes) =>
        ShapeProbe.AddShape(HeaderProbe.Read(bytes).Value!, bytes).Shape;
}
