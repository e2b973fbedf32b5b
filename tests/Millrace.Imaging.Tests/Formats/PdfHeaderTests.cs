using System.Text;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Imaging.Tests.Formats;

/// <summary>Tests the detection of a PDF signature that is not at the start of the file.</summary>
public sealed class PdfHeaderTests
{
    private const string Document = "%PDF-1.7\n1 0 obj\n<</MediaBox[0 0 20 10]>>";

    [Theory]
    [InlineData("\r\n" + Document, ImageFormat.Pdf)]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Type: application/pdf\r\n\r\n" + Document, ImageFormat.Pdf)]
    [InlineData("<svg><!-- " + Document + " --></svg>", ImageFormat.Svg)]
    [InlineData("GIF89a" + Document, ImageFormat.Gif)]
    [InlineData("\xFF\xD8\xFF\xFE" + Document, ImageFormat.Jpeg)]
    [InlineData("PK\u0003\u0004" + Document, null)]
    [InlineData("%!PS-Adobe-3.0\n" + Document, null)]
    [InlineData("<html>A PDF starts with %PDF-1.7.</html>", null)]
    [InlineData(" %PDF-", null)]
    public void DetectFormat_PrefersOtherFormats(string latin1, ImageFormat? format) =>
        Assert.Equal(format, HeaderProbe.DetectFormat(Encoding.Latin1.GetBytes(latin1)));

    [Theory]
    [InlineData(1024, "", ImageFormat.Pdf)]
    [InlineData(1025, "", null)]
    [InlineData(257, "ustar", null)]
    public void DetectFormat_AfterPadding_AcceptsOnlyWhatViewersDo(int length, string magic, ImageFormat? format) =>
        Assert.Equal(
            format, HeaderProbe.DetectFormat(Encoding.Latin1.GetBytes(new string('\0', length) + magic + Document)));
}
