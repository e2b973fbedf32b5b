using System.Text;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Imaging.Tests.Formats;

public sealed class UnsupportedFormatsTests
{
    public static TheoryData<string, string> Samples => new()
    {
        { "<?xml version='1.0'?><feed/>", "XML" },
        { "<!DOCTYPE html><body>404</body>", "HTML" },
        { "\0\0\0\u0018ftypM4A \0\0\0\0mp42isom", "This kind of ISO media file" },
        { "\0\0\0\u000CjP  \r\n\u0087\n", "JPEG 2000" },
        { "\u00FFO\u00FFQ", "JPEG 2000" },
        { "%!PS-Adobe-3.0 EPSF", "PostScript (PS, EPS)" },
        { "P6\n3 2\n255\n", "Netpbm (PBM, PGM, PPM, PAM)" },
        { "PK\u0003\u0004\u0014", "ZIP" },
        { "\u001F\u008B\u0008", "gzip" },
        { "RIFF\0\0\0\0WAVEfmt ", "A RIFF file other than WebP" },
        { "{\"error\": \"no such image\"}", "Text" },
        { "GIF88a", "Text" },
        { "\u0001\u0002\u0003\u0004", "A file of unknown type" },
        { "\u00FF\u00D8", "A file of unknown type" },
    };

    [Theory]
    [MemberData(nameof(Samples))]
    public void Read_WithUnsupportedFormat_NamesItAndListsSupportedFormats(string latin1, string name)
    {
        var outcome = HeaderProbe.Read(Encoding.Latin1.GetBytes(latin1));

        var reason = $"{name} is not supported. The supported formats are "
            + "JPEG, PNG, WebP, AVIF, GIF, TIFF, HEIC, JPEG XL, BMP, ICO, SVG, PSD and PDF.";
        Assert.Equal(new(ProbeFailure.UnsupportedFormat, reason), outcome.Error);
    }

    [Fact]
    public void Read_WithNoBytes_IsEmpty()
    {
        Assert.Equal(new(ProbeFailure.Empty, "The image is empty."), HeaderProbe.Read([]).Error);
    }
}
