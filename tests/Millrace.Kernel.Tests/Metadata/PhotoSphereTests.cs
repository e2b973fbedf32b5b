using ImageMagick;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Metadata;

/// <summary>Tests the XMP properties that measure the image in pixels, as ExifTool reads them.</summary>
[Trait("Suite", "engines")]
public sealed class PhotoSphereTests(Kernels kernels)
{
    private static readonly ExternalTool ExifTool = new("exiftool", "libimage-exiftool-perl");

    private static readonly (string Name, string Value)[] Fields =
    [
        ("XMP-GPano:ProjectionType", "equirectangular"), ("XMP-GPano:FullPanoWidthPixels", "960"),
        ("XMP-GPano:FullPanoHeightPixels", "480"), ("XMP-GPano:CroppedAreaImageWidthPixels", "480"),
        ("XMP-GPano:CroppedAreaImageHeightPixels", "320"), ("XMP-GPano:CroppedAreaLeftPixels", "240"),
        ("XMP-GPano:CroppedAreaTopPixels", "80"), ("XMP-exif:ExifImageWidth", "480"),
    ];

    [Theory]
    [InlineData("width=240", false, "equirectangular 480 240 240 160 120 40 240")]
    [InlineData("width=240&format=webp", true, "equirectangular 480 240 240 160 120 40 240")]
    [InlineData("crop=40,20,200,100&width=100&format=png", true, "equirectangular 480 240 100 50 140 50 100")]
    [InlineData("width=160&height=160&fit=cover", false, "equirectangular 480 240 160 160 160 40 160")]
    [InlineData("rotate=90", false, "- - - - - - - 320")]
    [InlineData("padding=10", true, "- - - - - - - 500")]
    public async Task KeptProperties_DescribeTheResult(string query, bool usesAttributes, string expected)
    {
        string[] options = usesAttributes ? ["-api", "Compact=Shorthand"] : [];
        var source = ExifTool.Run(
            Raster.Noise(480, 320).Encode(MagickFormat.Jpeg), "a.jpg", "a.jpg",
            [.. options, .. Fields.Select(field => $"-{field.Name}={field.Value}"), "a.jpg"]);

        var result = await kernels.ConvertAsync(source, query + "&metadata=keep");

        var found = ExifTool.Print([("a", result.Bytes)], ["-T", .. Fields.Select(field => "-" + field.Name), "a"]);
        Assert.Equal(expected, found.Replace('\t', ' '));
    }
}
