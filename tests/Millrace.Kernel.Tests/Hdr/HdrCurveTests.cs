using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Hdr;

[Trait("Suite", "engines")]
public sealed class HdrCurveTests(Kernels kernels)
{
    private static readonly Raster Samples = Raster.Paint(128, 64, (x, y) => new((byte)(2 * x), (byte)(4 * y), 150));

    [Theory]
    [InlineData("avif", 16)]
    [InlineData("avif", 18)]
    [InlineData("heic", 16)]
    [InlineData("heic", 18)]
    public async Task Convert_KeepingHdr_KeepsTheSamplesAndTheirEncoding(string format, int transfer)
    {
        var result = await kernels.ConvertAsync(
            Encode(format, transfer), "hdr=keep&format=avif&quality=95&crop=64,0,64,64&flip=vertical");

        Assert.Equal(ImageWarnings.None, result.Warnings);
        Assert.Equal($"10/9/{transfer}", AvifInfo.ReadCoding(result.Bytes));
        Assert.Equal(ColorDescription.FromCodePoints(9, transfer), HeaderProbe.ReadColor(result.Bytes, result.Format));
        var decoded = new ExternalTool("avifdec", "libavif-bin").Run(
            result.Bytes, "a.avif", "a.png", "-d", "8", "a.avif", "a.png");
        ImageComparison.AssertMatches(
            Raster.Paint(64, 64, (x, y) => Samples[64 + x, 63 - y]), Raster.From(decoded), new(1.5, 5, 5));
    }

    [Theory]
    [InlineData("format=jpeg")]
    [InlineData("format=avif&padding=5")]
    [InlineData("format=avif&lossless=true")]
    public async Task Convert_UnableToKeepHdr_MapsTheTonesWithAWarning(string query)
    {
        var source = Encode("avif", 16);

        var (kept, plain) =
            (await kernels.ConvertAsync(source, query + "&hdr=keep"), await kernels.ConvertAsync(source, query));

        Assert.Equal((ImageWarnings.Hdr, ImageWarnings.None), (kept.Warnings, plain.Warnings));
        Assert.Equal(plain.Bytes, kept.Bytes);
    }

    private static byte[] Encode(string format, int transfer)
    {
        if (format == "avif") return Encoders.Avif([Samples], $"-d 10 --cicp 9/{transfer}/9");
        // The heif-enc of Debian 12 writes no code points, so they replace a profile.
        using var image = Samples.ToMagick();
        image.SetProfile(ColorProfiles.AdobeRGB1998);
        var heic = Encoders.Heic(image.ToByteArray(MagickFormat.Png48), "-q", "100", "-b", "10", "-p", "chroma=444");
        byte[] box = [.. "colrnclx"u8, 0, 9, 0, (byte)transfer, 0, 6, 0x80];
        box.CopyTo(heic, heic.AsSpan().IndexOf("colr"u8));
        return heic;
    }
}
