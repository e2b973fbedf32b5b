using System.Text;
using Millrace.Imaging.Formats.Png;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Imaging.Formats.Xmp;

namespace Millrace.Imaging.Tests.Formats;

/// <summary>Tests the enumerators of TIFF entries, PNG chunks and XMP properties.</summary>
public sealed class ContainerReaderTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public void ExifOrientation_OfAnyIntegerType_IsReadAndReset(bool isLittleEndian, bool isLong)
    {
        byte[] start = isLittleEndian ? [.. "II*\0"u8, 8, 0, 0, 0, 1, 0] : [.. "MM\0*"u8, 0, 0, 0, 8, 0, 1];
        byte[] Create(int value) =>
            [.. "Exif\0\0"u8, .. start, .. TestHeaders.TiffEntry(isLittleEndian, 274, value, isLong)];
        var exif = Create(6);

        Assert.Equal(6, ExifOrientation.Read(exif));
        ExifOrientation.Reset(exif);
        Assert.Equal(Create(1), exif);
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(1, 1)]
    [InlineData(13, 0)]
    public void TiffEntries_EndBeforeATruncatedEntry(int missing, int expected)
    {
        var entry = TestHeaders.TiffEntry(littleEndian: true, 256, 9, wide: false);
        byte[] tiff = [.. "II*\0"u8, 8, 0, 0, 0, 0xFF, 0xFF, .. entry, .. entry];
        var count = 0;

        foreach (var _ in new TiffEntries(TiffDirectory.Open(tiff.AsSpan(..^missing)), directory: 8)) count++;

        Assert.Equal(expected, count);
    }

    [Theory]
    [InlineData(0u, "IHDR tEXt")]
    [InlineData(1u, "IHDR")]
    [InlineData(uint.MaxValue - 11, "IHDR")]
    public void PngChunks_EndBeforeATruncatedChunk(uint length, string expected)
    {
        byte[] header = TestHeaders.Png(2, 2);
        byte[] png = [.. header[..33], .. Enumerable.Reverse(BitConverter.GetBytes(length)), .. "tEXt1234"u8];
        var kinds = new List<string>();

        foreach (var chunk in new PngChunks(png)) kinds.Add(Encoding.ASCII.GetString(chunk.Kind));

        Assert.Equal(expected, string.Join(' ', kinds));
    }

    [Fact]
    public void XmpScanner_FindsThePropertiesOfEveryPacket()
    {
        var data = "<z>0</z><r:RDF><a xmlns:b='1' b:c = '2'>3<d/>4</a></r:RDF>\0<r:RDF><e f=\"5></r:RDF>"u8;
        var found = new List<string>();

        for (var scanner = new XmpScanner(data); scanner.MoveNext();)
            found.Add($"{Encoding.ASCII.GetString(scanner.Name)}={Encoding.ASCII.GetString(data[scanner.Value])}");

        Assert.Equal(["a=3", "b:c=2", "d=", "e="], found);
    }
}
