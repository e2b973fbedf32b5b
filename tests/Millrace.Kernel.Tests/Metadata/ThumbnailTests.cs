using ImageMagick;
using Millrace.Imaging.Formats;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Metadata;

/// <summary>A thumbnail would show what a request has blurred or cropped, so no result contains one.</summary>
[Trait("Suite", "engines")]
public sealed class ThumbnailTests(Kernels kernels)
{
    public static TheoryData<string> Formats() => [.. ImageFormats.OutputFormats.Select(format => format.Name())];

    [Theory]
    [MemberData(nameof(Formats))]
    public Task Result_HasNoExifThumbnail(string format) =>
        AssertNoThumbnailAsync(ExifThumbnail.AddTo(CreatePhoto([1, 2, 3])), format);

    // Olympus, Nikon and Pentax cameras store a preview there.
    [Theory]
    [MemberData(nameof(Formats))]
    public Task Result_HasNoPreviewInTheMakerNote(string format) =>
        AssertNoThumbnailAsync(CreatePhoto([.. "Maker\0"u8, .. ExifThumbnail.Bytes]), format);

    [Fact]
    public async Task MakerNote_WithoutAPreview_IsKept()
    {
        var source = ExifThumbnail.AddTo(CreatePhoto([.. "Maker\0lens data"u8]));

        var result = await kernels.ConvertAsync(source, "blur=5&metadata=keep");

        Assert.True(result.Bytes.AsSpan().IndexOf("lens data"u8) > 0);
    }

    private static byte[] CreatePhoto(byte[] makerNote)
    {
        var exif = new ExifProfile();
        exif.SetValue(ExifTag.Artist, "Someone");
        exif.SetValue(ExifTag.MakerNote, makerNote);
        using var image = Raster.Noise(64, 48).ToMagick();
        image.SetProfile(exif);
        return image.ToByteArray(MagickFormat.Jpeg);
    }

    private async Task AssertNoThumbnailAsync(byte[] source, string format)
    {
        Assert.True(HasThumbnail(source));
        foreach (var policy in (string[])["keep", "copyright", "strip"])
        {
            foreach (var change in (string[])["blur=5", "crop=32,32", "width=40&resampling=cubic"])
            {
                var result = await kernels.ConvertAsync(source, $"{change}&metadata={policy}&format={format}");

                Assert.False(HasThumbnail(result.Bytes), $"{change}&metadata={policy}");
            }
        }
    }

    // No encoder compresses Exif data.
    private static bool HasThumbnail(byte[] file) => file.AsSpan().IndexOf(ExifThumbnail.Bytes) >= 0;
}
