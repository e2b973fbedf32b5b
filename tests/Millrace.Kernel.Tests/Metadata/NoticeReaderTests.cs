using System.Text.Json;
using ImageMagick;
using Millrace.Imaging.Info;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Metadata;

/// <summary>Tests that ExifTool and Exiv2 read the same notices from a result as from its source.</summary>
[Trait("Suite", "engines")]
public sealed class NoticeReaderTests(Kernels kernels)
{
    private static readonly ExternalTool ExifTool = new("exiftool", "libimage-exiftool-perl");
    private static readonly ExternalTool Exiv2 = new("exiv2", "exiv2");

    // Each notice has its name in ExifTool and in Exiv2.
    private static readonly (string Tag, string Key, string Text)[] Notices =
    [
        ("IFD0:Artist", "Exif.Image.Artist", "Zoë (staff)"),
        ("IFD0:Copyright", "Exif.Image.Copyright", "© 2027 Größe 写真"),
        ("XMP-dc:Rights", "Xmp.dc.rights", "Tous droits réservés & <more>"),
        ("XMP-dc:Creator", "Xmp.dc.creator", "Жанна"),
        ("XMP-photoshop:Credit", "Xmp.photoshop.Credit", "Crédit"),
        ("XMP-xmpRights:WebStatement", "Xmp.xmpRights.WebStatement", "https://example.com/license"),
        ("IPTC:CopyrightNotice", "Iptc.Application2.Copyright", "© Agentur"),
    ];

    private static readonly string[] Outputs =
    [
        "jpeg", "jpeg&progressive=true", "jpeg&dpi=300", "jpeg&effort=9", "png", "png&colors=16", "webp",
        "webp&lossless=true", "avif", "avif&padding=2", "tiff", "heic", "jxl",
    ];

    [Theory]
    [InlineData("jpeg", "copyright")]
    [InlineData("jpeg", "keep")]
    [InlineData("png", "copyright")]
    [InlineData("webp", "copyright")]
    [InlineData("avif", "copyright")]
    [InlineData("tiff", "copyright")]
    [InlineData("tiff", "keep")]
    public async Task Notices_AreReadableInEveryOutput(string format, string policy)
    {
        var plain = await kernels.ConvertAsync(Raster.Noise(96, 96).Encode(MagickFormat.Jpeg), "format=" + format);
        var source = Tag(
            plain.Bytes, format,
            ["-IPTC:CodedCharacterSet=UTF8", .. Notices.Select(each => $"-{each.Tag}={each.Text}")]);
        List<(string Name, byte[] Content)> files = [(format + "-source", source)];
        foreach (var output in Outputs)
        {
            var result = await kernels.ConvertAsync(source, $"width=64&metadata={policy}&format={output}");
            files.Add((output, result.Bytes));
        }

        string[] names = [.. files.Select(file => file.Name)];
        using var tags = JsonDocument.Parse(ExifTool.Print(files, ["-q", "-json", "-G1", .. names]));
        var keys = Exiv2.Print(files, ["-Pkv", .. names]).Split('\n').Select(line => line.Split(' ', 3,
            StringSplitOptions.RemoveEmptyEntries)).Where(parts => parts.Length == 3).ToList();

        var unreadable =
            from file in names.Zip(tags.RootElement.EnumerateArray())
            from notice in Notices
            where notice.Tag[..4] != "IPTC" || (HasIptc(format) && HasIptc(file.First))
            let first = file.Second.TryGetProperty(notice.Tag, out var value) ? value.GetString() : null
            let second = keys.Find(parts => parts[0] == file.First && parts[1] == notice.Key)?[2]
            where first != notice.Text || second?.EndsWith(notice.Text, StringComparison.Ordinal) != true
            select $"{file.First}: {notice.Tag} is '{first}' in ExifTool and '{second}' in Exiv2\n";
        var report = string.Concat(unreadable);
        Assert.True(report.Length == 0, report);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(300)]
    public async Task Latin1Notice_IsWrittenAsUtf8_AndChangesNoOtherField(int repetitions)
    {
        var text = string.Concat(Enumerable.Repeat("© Größe", repetitions));
        var source = Tag(
            Raster.Noise(96, 64).Encode(MagickFormat.Jpeg), "jpg",
            "-charset", "exif=latin", "-Copyright=" + text, "-Orientation#=6");

        var result = await kernels.ConvertAsync(source, "format=png&dpi=300&metadata=copyright");

        Assert.Equal(
            text + "\t1\t300",
            ExifTool.Print([("a", result.Bytes)], "-T", "-n", "-Copyright", "-Orientation", "-XResolution", "a"));
    }

    [Theory]
    [InlineData("webp")]
    [InlineData("avif")]
    [InlineData("png")]
    public async Task IptcNotices_InAFormatWithoutIptc_AreWrittenAsXmp(string format)
    {
        var source = Tag(
            Raster.Noise(96, 64).Encode(MagickFormat.Jpeg), "jpg",
            "-IPTC:CopyrightNotice=© A & B", "-IPTC:By-line=Zoë", "-IPTC:Credit=Old", "-XMP-photoshop:Credit=New");

        var result = await kernels.ConvertAsync(source, $"width=48&metadata=copyright&format={format}");

        Assert.Equal(
            "© A & B\tZoë\tNew",
            ExifTool.Print([("a", result.Bytes)], "-T", "-XMP:Rights", "-XMP:Creator", "-XMP:Credit", "a"));
    }

    [Theory]
    [InlineData("metadata=copyright&format=jpeg")]
    [InlineData("metadata=copyright&format=png")]
    [InlineData("metadata=keep&format=png")]
    public async Task PngTextNotices_AreWrittenAsExif(string transform)
    {
        var source = Tag(Raster.Noise(96, 64).Png(), "png", "-PNG:Author=Zoë", "-PNG:Copyright=© 写真");

        var result = await kernels.ConvertAsync(source, "width=48&" + transform);

        Assert.Equal(
            "Zoë\t© 写真", ExifTool.Print([("a", result.Bytes)], "-T", "-EXIF:Artist", "-EXIF:Copyright", "a"));
    }

    // Photoshop records the metadata of placed images inside that of the document.
    [Fact]
    public async Task NoticeOfAPlacedImage_IsNotCopied()
    {
        using var image = Raster.Noise(16, 16).ToMagick();
        image.SetProfile(new XmpProfile("""
            <x:xmpmeta xmlns:x="adobe:ns:meta/"><r:RDF xmlns:r="http://www.w3.org/1999/02/22-rdf-syntax-ns#"
            xmlns:p="http://ns.adobe.com/photoshop/1.0/" xmlns:m="http://ns.adobe.com/xap/1.0/mm/"><r:Description>
            <m:Pantry><r:Bag><r:li><r:Description p:Credit="Other"/></r:li></r:Bag></m:Pantry>
            <Credit xmlns="http://ns.adobe.com/photoshop/1.0/">Own</Credit></r:Description></r:RDF></x:xmpmeta>
            """u8.ToArray()));

        var result = await kernels.ConvertAsync(image.ToByteArray(MagickFormat.Jpeg), "width=8&metadata=copyright");

        Assert.Equal("Own", Exiv2.Print([("a", result.Bytes)], "-PXv", "a"));
    }

    [Fact]
    public async Task Inspect_NamesTheValuesOfACamera()
    {
        string[] others =
        [
            "ExposureProgram", "MeteringMode", "LightSource", "SensingMethod", "CustomRendered", "ExposureMode",
            "WhiteBalance", "SceneCaptureType", "GainControl", "Contrast", "Saturation", "Sharpness", "Flash",
            "SubjectDistanceRange", "ColorSpace", "YCbCrPositioning",
        ];
        var source = Tag(
            Raster.Noise(8, 8).Encode(MagickFormat.Jpeg), "jpg",
            [
                "-Orientation#=6", "-EXIF:ResolutionUnit#=2", "-FocalPlaneResolutionUnit#=77", "-Artist=Zoë (staff)",
                "-Copyright=© Größe 写真", .. others.Select(name => $"-EXIF:{name}#=1"),
            ]);

        var found = ExifFields.Read((await kernels.DescribeAsync(source, new(InfoParts.Exif, 0, 0, 0))).Exif!, true);

        Assert.Equal(
            ("Right-top", "Inch", "77", "Zoë (staff)", "© Größe 写真"),
            (found["Orientation"], found["ResolutionUnit"], found["FocalPlaneResolutionUnit"], found["Artist"],
                found["Copyright"]));
        Assert.All(others, name => Assert.Matches("^[A-Za-z ]+$", found[name]));
    }

    [Theory]
    [InlineData("118")]
    [InlineData(null)]
    public async Task Inspect_ReportsTheResolutionOfTheFile(string? resolution)
    {
        var tagged = Tag(Raster.Noise(8, 8).Encode(MagickFormat.Jpeg), "jpg", "-IFD0:ResolutionUnit#=3");
        var source = Tag(tagged, "jpg", "-IFD0:XResolution=" + resolution, "-IFD0:YResolution=" + resolution);

        var found = ExifFields.Read((await kernels.DescribeAsync(source, new(InfoParts.Exif, 0, 0, 0))).Exif!, true);

        Assert.Equal(("Centimeter", resolution), (found["ResolutionUnit"], found.GetValueOrDefault("XResolution")));
    }

    private static bool HasIptc(string format) => format.Split('&', '-')[0] is "jpeg" or "tiff";

    private static byte[] Tag(byte[] image, string extension, params string[] arguments) =>
        ExifTool.Run(image, "a." + extension, "a." + extension, [.. arguments, "a." + extension]);
}
