using System.Text;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Info;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Info;

/// <summary>Tests image info requests in a sandboxed kernel.</summary>
public sealed class ImageInspectionTests(Kernels kernels)
{
    private const InfoParts All = (InfoParts)(((int)InfoParts.Thumbhash << 1) - 1);

    [Fact]
    public async Task Inspect_WithPhotograph_ReturnsMetadataColorsAndHashes()
    {
        var found = await InspectAsync(TestFiles.Photo("exif6-seeding.jpg"), new InfoRequest(All, 5, 4, 3));

        Assert.Equal((6, "srgb", 3, "uchar"), (found.Orientation, found.ColorSpace, found.Bands, found.SampleFormat));
        Assert.Equal((false, false), (found.HasAlpha, found.HasTransparency));
        Assert.NotEmpty(found.Exif!);
        Assert.InRange(found.Palette!.Count, 2, 5);
        Assert.Equal(28, found.Blurhash!.Length);
        Assert.InRange(found.Thumbhash!.Length, 15, 30);
        Assert.NotNull(found.Average);
        Assert.Equal(6, found.DominantColors!.Count);
    }

    [Fact]
    public async Task Inspect_WithEveryCorpusPhotograph_Succeeds()
    {
        foreach (var photo in TestFiles.Photos)
        {
            var found = await InspectAsync(TestFiles.Photo(photo), new InfoRequest(All, 256, 9, 9));
            Assert.InRange(found.Orientation, 1, 8);
        }
    }

    [Fact]
    public async Task Inspect_WithSvg_UsesRenderedPixels()
    {
        const string red = "<svg xmlns='http://www.w3.org/2000/svg' width='20' height='10'>"
            + "<path fill='red' d='M0 0h20v10H0z'/></svg>";

        var found = await InspectAsync(Encoding.UTF8.GetBytes(red), new InfoRequest(All, 5, 4, 3));

        Assert.Equal(new InfoColor(255, 0, 0, 255), Assert.Single(found.Palette!));
    }

    [Fact]
    public async Task Inspect_WithDamagedImageOrInvalidRequest_Fails()
    {
        var photo = TestFiles.Photo(TestFiles.Photos[0]);

        var outcome = await kernels.InspectAsync(photo[..(photo.Length / 2)], new InfoRequest(All, 5, 4, 3).ToString());

        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
        Assert.Equal(ConversionFailure.TransformImpossible, (await kernels.InspectAsync(photo, "nothing")).Failure);
    }

    private async Task<ImageMetadata> InspectAsync(byte[] source, InfoRequest request)
    {
        var outcome = await kernels.InspectAsync(source, request.ToString());
        using var image = outcome.Image;
        Assert.True(image is not null, $"{outcome.Failure}: {outcome.Reason}");
        return ImageMetadata.Read(image.Bytes.Span)!;
    }
}
