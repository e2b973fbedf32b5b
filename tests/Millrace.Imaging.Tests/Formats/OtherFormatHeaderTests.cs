using System.Text;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Imaging.Tests.Formats;

/// <summary>Tests the header probe for HEIC, JPEG XL, BMP, ICO, PSD, SVG, PDF and BigTIFF.</summary>
public sealed class OtherFormatHeaderTests
{
    private static readonly byte[] PngInIcon = TestHeaders.Png(300, 200);

    public static TheoryData<string, byte[], ImageFormat, int, int> Samples => new()
    {
        { "heic", Heic("heic", "mif1heic"), ImageFormat.Heic, 8, 6 },
        { "heif of any kind", Heic("mif1", "mif1"), ImageFormat.Heic, 8, 6 },
        { "jxl, small", [0xFF, 0x0A, 0x09, 0x04], ImageFormat.Jxl, 24, 40 },
        { "jxl, with a ratio", [0xFF, 0x0A, 0x3A, 0x1F, 0x05], ImageFormat.Jxl, 1777, 1000 },
        { "jxl, in boxes", JxlBoxes("jxlc", []), ImageFormat.Jxl, 24, 40 },
        { "jxl, in parts", JxlBoxes("jxlp", [0, 0, 0, 0]), ImageFormat.Jxl, 24, 40 },
        { "bmp", Bmp(40, 20, 10), ImageFormat.Bmp, 20, 10 },
        { "bmp, upside down", Bmp(124, 20, -10), ImageFormat.Bmp, 20, 10 },
        {
            "bmp of OS/2", new ByteBuilder(true).Text("BM").Raw(new byte[12]).U32(12).U16(20).U16(10),
            ImageFormat.Bmp, 20, 10
        },
        { "ico", Icon(Dib(16, 32), Dib(48, 96), Dib(32, 64)), ImageFormat.Ico, 48, 48 },
        { "ico with a png", Icon(Dib(16, 32), PngInIcon), ImageFormat.Ico, 300, 200 },
        { "psd", Psd(1, 20, 10), ImageFormat.Psd, 20, 10 },
        { "psb", Psd(2, 200_000, 10), ImageFormat.Psd, 200_000, 10 },
        { "pdf", Latin("%PDF-1.4\n<</MediaBox [0 0 595.28 841.89]>>"), ImageFormat.Pdf, 596, 842 },
        { "pdf, compressed", Latin("%PDF-1.7\n"), ImageFormat.Pdf, 612, 792 },
        { "big tiff", BigTiff(true, 1), ImageFormat.Tiff, 20, 10 },
        { "big tiff, big-endian", BigTiff(false, 1), ImageFormat.Tiff, 20, 10 },
    };

    [Theory]
    [MemberData(nameof(Samples))]
    public void Read_ReportsFormatAndDimensions(string name, byte[] bytes, ImageFormat format, int width, int height)
    {
        var outcome = HeaderProbe.Read(bytes);

        Assert.True(outcome.Value is not null, $"{name}: {outcome.Error?.Reason}");
        Assert.Equal(new(format, width, height), outcome.Value);
    }

    [Theory]
    [InlineData("<svg width='20' height='10'/>", 20, 10)]
    [InlineData("<svg width=\"1in\" height=\"25.4mm\">", 96, 96)]
    [InlineData("<svg width='100%' height='100%' viewBox='0 0 40 30'>", 40, 30)]
    [InlineData("<svg viewBox='0,0,40,30' width='80'>", 80, 60)]
    [InlineData("<svg>", 300, 150)]
    [InlineData("<svg width='210mm' height='297mm'>", 794, 1123)]
    [InlineData("<svg width='100.4' height='72pt'>", 100, 96)]
    [InlineData("<svg viewBox='0 0 4e12 2e12'>", 100_000_000, 50_000_000)]
    [InlineData("<svg style='width: 90px; height: 1in'>", 90, 96)]
    [InlineData(
        "\n<?xml version='1.0'?>\n<!-- <a> --><!DOCTYPE svg [<!ENTITY a 'b'>]>\n<s:svg height='7' width='9'>", 9, 7)]
    [InlineData("\uFEFF<SVG width='1e3' height='.5'>", 1000, 1)]
    public void Read_WithSvg_ReportsDimensions(string text, int width, int height)
    {
        Encoding[] encodings = [Encoding.UTF8, new UnicodeEncoding(false, true), new UnicodeEncoding(true, true)];
        foreach (var encoding in encodings)
        {
            byte[] bytes = [.. encoding.GetPreamble(), .. encoding.GetBytes(text.TrimStart('\uFEFF'))];

            Assert.Equal(new(ImageFormat.Svg, width, height), HeaderProbe.Read(bytes).Value);
        }
    }

    [Theory]
    [InlineData("<html><svg width='9' height='9'/></html>")]
    [InlineData("<!-- <svg")]
    [InlineData("see <svg>")]
    [InlineData("BMW is a car")]
    public void Read_WithTextThatResemblesImage_IsUnsupported(string text) =>
        Assert.Equal(ProbeFailure.UnsupportedFormat, HeaderProbe.Read(Encoding.UTF8.GetBytes(text)).Error?.Failure);

    [Theory]
    [MemberData(nameof(Samples))]
    public void Read_WhenTruncated_NeverThrows(string name, byte[] bytes, ImageFormat format, int width, int height)
    {
        Assert.NotEmpty(name + format + width + height);
        for (var length = 0; length < bytes.Length; length++)
            ProbeAssert.Valid(HeaderProbe.Read(bytes.AsSpan(0, length)));
    }

    [Fact]
    public void Read_WithBigTiff_CountsPages() => Assert.Equal(3, HeaderProbe.Read(BigTiff(true, 3)).Value?.Frames);

    [Fact]
    public void Read_WithDecompressionBomb_ReportsDeclaredSize()
    {
        Assert.Equal(900_000_000, HeaderProbe.Read(Bmp(40, 30_000, 30_000)).Value?.PixelsPerFrame);
        Assert.Equal(90_000_000_000, HeaderProbe.Read(Psd(2, 300_000, 300_000)).Value?.PixelsPerFrame);
        Assert.Equal(1_000_000_000_000, HeaderProbe.Read("<svg width='1e6' height='1e6'>"u8).Value?.PixelsPerFrame);
    }

    [Fact]
    public void Read_WithHeic_ChecksEncodedDimensions()
    {
        var photo = HeaderProbe.Read(Corpus.FuzzSeed("probe", "photo.heic"));
        Assert.Equal(new(ImageFormat.Heic, 2000, 1125), photo.Value);

        // This file contains 12,000 × 12,000 pixels but declares 8 × 8.
        var outcome = HeaderProbe.Read(Corpus.FuzzSeed("probe", "lying.heic"));
        Assert.Equal("The HEIC header declares fewer pixels than the encoded image contains.", outcome.Error?.Reason);
    }

    private static byte[] Latin(string text) => Encoding.Latin1.GetBytes(text);

    private static byte[] Heic(string major, string compatible) => new ByteBuilder()
        .Raw(TestHeaders.FileType(major, compatible)).Raw(TestHeaders.AvifMeta(TestHeaders.SpatialExtents(8, 6), [1]));

    private static byte[] JxlBoxes(string kind, byte[] number) => new ByteBuilder()
        .Raw(TestHeaders.Box("JXL ", 0x0D, 0x0A, 0x87, 0x0A)).Raw(TestHeaders.FileType("jxl ", "jxl "))
        .Raw(TestHeaders.Box(kind, [.. number, 0xFF, 0x0A, 0x09, 0x04]));

    private static byte[] Bmp(int header, int width, int height) => new ByteBuilder(littleEndian: true)
        .Text("BM").Raw(new byte[12]).U32(header).U32(width).U32(height);

    private static byte[] Dib(int width, int height) =>
        new ByteBuilder(littleEndian: true).U32(40).U32(width).U32(height);

    private static byte[] Icon(params byte[][] images)
    {
        var file = new ByteBuilder(littleEndian: true).U16(0).U16(1).U16(images.Length);
        var at = 6 + (images.Length * 16);
        foreach (var image in images)
        {
            file.U32(0).U32(0).U32(image.Length).U32(at);
            at += image.Length;
        }
        foreach (var image in images) file.Raw(image);
        return file;
    }

    private static byte[] Psd(int version, int width, int height) => new ByteBuilder()
        .Text("8BPS").U16(version).Raw(new byte[6]).U16(3).U32(height).U32(width).U16(8).U16(3);

    private static byte[] BigTiff(bool littleEndian, int pages)
    {
        const int page = 8 + (2 * 20) + 8;
        var file = new ByteBuilder(littleEndian).Text(littleEndian ? "II" : "MM").U16(43).U16(8).U16(0);
        Long(file, 16);
        for (var i = 1; i <= pages; i++)
        {
            Long(file, 2);
            Long(file.U16(256).U16(3), 1).U16(20).Raw(new byte[6]);
            Long(file.U16(257).U16(3), 1).U16(10).Raw(new byte[6]);
            Long(file, i == pages ? 0 : 16 + (i * page));
        }
        return file;

        ByteBuilder Long(ByteBuilder draft, int value) =>
            littleEndian ? draft.U32(value).U32(0) : draft.U32(0).U32(value);
    }
}
