using ImageMagick;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Metadata;

[Trait("Suite", "engines")]
public sealed class WebpExifTests(Kernels kernels)
{
    private static readonly ExternalTool ExifTool = new("exiftool", "libimage-exiftool-perl");

    // A large result has another encoder.
    [Theory]
    [InlineData("metadata=keep")]
    [InlineData("metadata=keep&width=2100&enlarge=true")]
    [InlineData("metadata=copyright&lossless=true")]
    public async Task ExifChunk_StartsWithItsTiffHeader(string query)
    {
        var source = ExifTool.Run(
            Raster.Noise(40, 40).Encode(MagickFormat.Jpeg), "a.jpg", "a.jpg",
            "-Artist=Ada", "-XMP:Rights=Mine", "a.jpg");

        var webp = (await kernels.ConvertAsync(source, query + "&format=webp")).Bytes;

        Assert.Equal("Ada\tMine\t-", ExifTool.Print([("a", webp)], "-T", "-Artist", "-Rights", "-Warning", "a"));
        Assert.Equal(-1, webp.AsSpan().IndexOf("Exif\0\0"u8));
        Assert.Equal(webp.Length - 8, BitConverter.ToInt32(webp, 4));
    }
}
