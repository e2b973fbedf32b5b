using System.Text;
using ImageMagick;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Planes;

/// <summary>Tests that copyright notices survive on the fast route, and change nothing else in the result.</summary>
public sealed class NoticeTests(Kernels kernels)
{
    private const string Xmp =
        """
        <x:xmpmeta xmlns:x="adobe:ns:meta/"><r:RDF xmlns:r="http://www.w3.org/1999/02/22-rdf-syntax-ns#">
        <r:Description xmlns:d="http://purl.org/dc/elements/1.1/" d:rights="Reserved" d:title="Private"/>
        </r:RDF></x:xmpmeta>
        """;

    [Theory]
    [InlineData("jpeg", "jpeg", true)]
    [InlineData("jpeg", "jpeg&progressive=true", true)]
    [InlineData("jpeg", "webp", true)]
    [InlineData("jpeg", "avif", true, Traits = ["Suite", "engines"])]
    [InlineData("webp", "jpeg", true, Traits = ["Suite", "engines"])]
    [InlineData("avif", "jpeg", true, Traits = ["Suite", "engines"])]
    [InlineData("heic", "jpeg", true, Traits = ["Suite", "engines"])]
    [InlineData("png", "webp", true)]
    public async Task Notices_AreAddedToTheSamePixels(string from, string to, bool scalesPlanes)
    {
        var source = (await kernels.ConvertAsync(CreateJpeg(), "width=150&metadata=keep&format=" + from)).Bytes;
        var query = "width=61&format=" + to;

        var result = await kernels.ConvertAsync(source, query + "&metadata=copyright");

        Assert.Equal((scalesPlanes, true), (result.Route.ScalesPlanes, result.Route.EncodesPlanes));
        Assert.Equal((await kernels.RasterAsync(source, query)).Rgba, Raster.From(result.Bytes).Rgba);
        using var found = new MagickImage(result.Bytes);
        var exif = found.GetExifProfile()!;
        Assert.Equal("Ann", exif.GetValue(ExifTag.Artist)?.Value);
        Assert.Equal("Example (2024)", exif.GetValue(ExifTag.Copyright)?.Value);
        Assert.Null(exif.GetValue(ExifTag.Model));
        var xmp = Encoding.UTF8.GetString(found.GetXmpProfile()!.ToByteArray());
        Assert.Contains("Reserved", xmp, StringComparison.Ordinal);
        Assert.DoesNotContain("Private", xmp, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("jpeg")]
    [InlineData("webp")]
    public async Task Latin1Notice_IsWrittenAsUtf8(string format)
    {
        var source = CreateJpeg();
        source[source.AsSpan().IndexOf("(2024)"u8)] = 0xA9;

        var result = await kernels.ConvertAsync(source, "width=61&metadata=copyright&format=" + format);

        Assert.True(result.Bytes.AsSpan().IndexOf("Example ©2024)"u8) > 0);
    }

    private static byte[] CreateJpeg()
    {
        using var image = Raster.Noise(200, 120).ToMagick();
        var exif = new ExifProfile();
        exif.SetValue(ExifTag.Artist, "Ann");
        exif.SetValue(ExifTag.Copyright, "Example (2024)");
        exif.SetValue(ExifTag.Model, "Camera");
        image.SetProfile(exif);
        image.SetProfile(new XmpProfile(Encoding.UTF8.GetBytes(Xmp)));
        return image.ToByteArray(MagickFormat.Jpeg);
    }
}
