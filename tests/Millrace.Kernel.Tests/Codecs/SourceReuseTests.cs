using ImageMagick;
using Millrace.Imaging.Formats.Probing;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>Tests that a conversion that changes no pixel does not make a file larger.</summary>
public sealed class SourceReuseTests(Kernels kernels)
{
    private const string Secret = "Private note";

    [Theory]
    [InlineData(MagickFormat.Jpeg, "")]
    [InlineData(MagickFormat.Jpeg, "width=5000&format=jpeg&quality=90&metadata=copyright")]
    [InlineData(MagickFormat.Jpeg, "format=jpeg&progressive=true&or-source=true")]
    [InlineData(MagickFormat.Pjpeg, "format=webp&or-source=true")]
    [InlineData(MagickFormat.WebP, "format=webp")]
    [InlineData(MagickFormat.Png8, "format=jpeg&quality=100&or-source=true")]
    [InlineData(MagickFormat.Gif, "format=webp&quality=100&or-source=true")]
    public async Task SmallSource_IsReturnedWithoutItsMetadata(MagickFormat format, string query)
    {
        byte[] source = [.. Create(format), .. "Private note after the image"u8];

        var found = await kernels.ConvertAsync(source, query);

        Assert.Equal(HeaderProbe.DetectFormat(source), found.Format);
        Assert.InRange(found.Bytes.Length, 1, source.Length);
        Assert.Equal(Raster.From(source).Rgba, Raster.From(found.Bytes).Rgba);
        Assert.Equal(-1, found.Bytes.AsSpan().IndexOf("Private"u8));
    }

    [Fact]
    public async Task SmallAvif_IsReturnedAsItIs()
    {
        var source = (await kernels.ConvertAsync(Create(MagickFormat.Jpeg), "format=avif&quality=20")).Bytes;

        Assert.Equal(source, (await kernels.ConvertAsync(source, "")).Bytes);
    }

    [Theory]
    [InlineData("format=webp")]
    [InlineData("progressive=true")]
    [InlineData("flip=horizontal")]
    [InlineData("crop=0,0,200,100")]
    [InlineData("sharpen=1")]
    [InlineData("subsampling=off")]
    public async Task RequestForAChange_IsEncoded(string query)
    {
        var source = Create(MagickFormat.Jpeg);

        Assert.NotEqual(Raster.From(source).Rgba, (await kernels.RasterAsync(source, query)).Rgba);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task SourceThatDependsOnItsMetadata_IsEncoded(bool hasProfile)
    {
        var source = Create(MagickFormat.Jpeg, hasProfile);
        if (!hasProfile) source = Oriented.SetOrientation(source, 3);

        var found = await kernels.RasterAsync(source, "");

        Assert.InRange(found.Error(await kernels.RasterAsync(source, "format=png")), 0, 4);
        Assert.NotEqual(Raster.From(source).Rgba, found.Rgba);
    }

    [Fact]
    public async Task TruncatedSource_IsStillRejected()
    {
        var source = Create(MagickFormat.Jpeg);

        Assert.NotNull((await kernels.TryAsync([.. source[..^400], 0xFF, 0xD9], "")).Failure);
    }

    private static byte[] Create(MagickFormat format, bool hasProfile = false)
    {
        using var image = Raster.From(TestFiles.Photo("p2x-kodak5.jpg")).Crop(0, 0, 240, 160).ToMagick();
        image.HasAlpha = false;
        if (format is MagickFormat.Png8 or MagickFormat.Gif) image.Quantize(new QuantizeSettings { Colors = 4 });
        var exif = new ExifProfile();
        exif.SetValue(ExifTag.ImageDescription, Secret);
        exif.SetValue(ExifTag.Orientation, (ushort)1);
        image.SetProfile(exif);
        if (hasProfile) image.SetProfile(ColorProfiles.AdobeRGB1998);
        (image.Comment, image.Quality) = (Secret, 20);
        return image.ToByteArray(format);
    }
}
