using System.Text;
using System.Text.Json;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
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
    public async Task Inspect_WithDamagedImage_Fails()
    {
        var photo = TestFiles.Photo(TestFiles.Photos[0]);

        var outcome = await kernels.InspectAsync(photo[..(photo.Length / 2)], new InfoRequest(All, 5, 4, 3));

        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }

    // ExifTool 12.57 wrote the metadata of geotagged.jpg. Apart from a make, a byline and a title, it consists of GPS
    // fields and place names in Exif, IPTC and XMP.
    [Fact]
    public async Task Inspect_WithGeotaggedPhotograph_SerializesLocationOnlyIfIncluded()
    {
        const InfoParts parts = InfoParts.Exif | InfoParts.Iptc | InfoParts.Xmp;
        var path = Path.Combine(TestFiles.Root, "tests", "Millrace.Kernel.Tests", "Info", "geotagged.jpg");
        var source = await File.ReadAllBytesAsync(path, TestContext.Current.CancellationToken);
        var found = await InspectAsync(source, new InfoRequest(parts, 0, 0, 0));

        var (complete, filtered) = (Serialize(includeLocation: true), Serialize(includeLocation: false));

        Assert.True(complete.GetProperty("exif").TryGetProperty("Latitude", out _));
        Assert.Equal("HiddenCity", complete.GetProperty("iptc").GetProperty("City").GetString());
        Assert.True(complete.GetProperty("xmp").TryGetProperty("drone-dji", out _));
        Assert.Equal("Pinhole", filtered.GetProperty("exif").GetProperty("Manufacturer").GetString());
        Assert.DoesNotMatch("GPS|itude|Hidden|4321", filtered.GetProperty("exif").GetRawText());
        Assert.Equal("""{"Byline":["Anna"]}""", filtered.GetProperty("iptc").GetRawText());
        Assert.Equal("""{"dc":{"title":"Sea"}}""", filtered.GetProperty("xmp").GetRawText());

        JsonElement Serialize(bool includeLocation) => JsonElement.Parse(InfoSerializer.Write(
            parts, new ImageHeader(ImageFormat.Jpeg, 1, 1), source.Length, found, new Dictionary<string, string>(),
            includeLocation));
    }

    private async Task<ImageMetadata> InspectAsync(byte[] source, InfoRequest request)
    {
        var outcome = await kernels.InspectAsync(source, request);
        using var image = outcome.Image;
        Assert.True(image is not null, $"{outcome.Failure}: {outcome.Reason}");
        return ImageMetadata.Read(image.Bytes.Span)!;
    }
}
