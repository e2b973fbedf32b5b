using ImageMagick;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Metadata;

/// <summary>Tests which EXIF, XMP and IPTC metadata is preserved.</summary>
public sealed class MetadataTests(Kernels kernels)
{
    private const string Owner = "(c) Example";
    private const string Secret = "SECRET-PLACE";
    private const string Formats = "jpeg png webp avif tiff heic jxl";

    private static readonly byte[] Source = Tagged();

    public static TheoryData<string> All() => [.. Formats.Split(' ')];

    [Theory]
    [MemberData(nameof(All))]
    [Trait("Suite", "engines")]
    public async Task Strip_RemovesAllMetadata(string format)
    {
        var result = await kernels.ConvertAsync(Source, "width=40&format=" + format);

        using var image = new MagickImage(result.Bytes);
        Assert.Null(image.GetExifProfile()?.GetValue(ExifTag.Copyright));
        Assert.Null(image.GetXmpProfile());
        Assert.Null(image.GetIptcProfile());
        AssertNoTrace(result.Bytes, Owner, Secret);
    }

    [Theory]
    [InlineData("jpeg")]
    [InlineData("png")]
    [InlineData("webp")]
    [InlineData("avif")]
    [InlineData("heic", Traits = ["Suite", "engines"])]
    [InlineData("jxl", Traits = ["Suite", "engines"])]
    public async Task Copyright_KeepsOnlyCopyrightAndArtist(string format)
    {
        var result = await kernels.ConvertAsync(Source, "width=40&metadata=copyright&format=" + format);

        using var image = new MagickImage(result.Bytes);
        var exif = image.GetExifProfile();
        Assert.Equal(Owner, exif?.GetValue(ExifTag.Copyright)?.Value);
        Assert.Equal("Someone", exif?.GetValue(ExifTag.Artist)?.Value);
        Assert.Null(exif!.GetValue(ExifTag.GPSLatitude));
        Assert.Null(image.GetXmpProfile());
        Assert.Null(image.GetIptcProfile());
        Assert.Equal(0u, exif.ThumbnailLength);
        AssertNoTrace(result.Bytes, Secret);
    }

    [Theory]
    [InlineData("Photo (Agency)")]
    [InlineData("a")]
    [InlineData("One, ASCII, 2 (three) components")]
    public async Task Copyright_WithAnyText_PreservesText(string text)
    {
        var exif = new ExifProfile();
        exif.SetValue(ExifTag.Artist, text);
        using var tagged = Raster.Noise(32, 32).ToMagick();
        tagged.SetProfile(exif);

        var result = await kernels.ConvertAsync(tagged.ToByteArray(MagickFormat.Jpeg), "metadata=copyright");

        using var image = new MagickImage(result.Bytes);
        Assert.Equal(text, image.GetExifProfile()?.GetValue(ExifTag.Artist)?.Value);
    }

    [Theory]
    [InlineData("jpeg", true)]
    [InlineData("webp", false)]
    public async Task Copyright_OnlyInIptcAndXmp_IsKept(string format, bool holdsIptc)
    {
        using var tagged = Raster.Noise(32, 32).ToMagick();
        var iptc = new IptcProfile();
        iptc.SetValue(IptcTag.CopyrightNotice, Owner);
        iptc.SetValue(IptcTag.City, Secret);
        tagged.SetProfile(iptc);
        tagged.SetProfile(new XmpProfile(System.Text.Encoding.UTF8.GetBytes(
            "<x:xmpmeta xmlns:x='adobe:ns:meta/'><rdf:RDF xmlns:rdf='http://www.w3.org/1999/02/22-rdf-syntax-ns#'>"
            + "<rdf:Description rdf:about='' xmlns:dc='http://purl.org/dc/elements/1.1/' "
            + $"dc:source='{Secret}'><dc:rights><rdf:Alt><rdf:li xml:lang='x-default'>{Owner}</rdf:li></rdf:Alt>"
            + "</dc:rights></rdf:Description></rdf:RDF></x:xmpmeta>")));

        var result = await kernels.ConvertAsync(
            tagged.ToByteArray(MagickFormat.Jpeg), "metadata=copyright&format=" + format);

        using var image = new MagickImage(result.Bytes);
        Assert.Contains(Owner, image.GetXmpProfile()?.ToXDocument()?.ToString() ?? "", StringComparison.Ordinal);
        if (holdsIptc) Assert.Equal(Owner, image.GetIptcProfile()?.GetValue(IptcTag.CopyrightNotice)?.Value);
        AssertNoTrace(result.Bytes, Secret);
    }

    [Fact]
    public async Task Copyright_WhenAbsent_AddsNothing()
    {
        var plain = Raster.Noise(32, 32).Encode(MagickFormat.Jpeg);

        var result = await kernels.ConvertAsync(plain, "metadata=copyright");

        using var image = new MagickImage(result.Bytes);
        Assert.Null(image.GetExifProfile()?.GetValue(ExifTag.Copyright));
    }

    [Theory]
    [InlineData("jpeg", true)]
    [InlineData("png", false)]
    [InlineData("webp", false)]
    [InlineData("tiff", true)]
    [InlineData("heic", false, Traits = ["Suite", "engines"])]
    [InlineData("jxl", false, Traits = ["Suite", "engines"])]
    public async Task Keep_PreservesAllMetadataAndResetsOrientation(string format, bool holdsIptc)
    {
        var result = await kernels.ConvertAsync(Source, "width=40&metadata=keep&format=" + format);

        using var image = new MagickImage(result.Bytes);
        Assert.Equal((40u, 60u), (image.Width, image.Height));

        // libvips compresses XMP in a PNG, so only the chunk keyword is visible in the raw bytes.
        var xmp = format == "png" ? "XML:com.adobe.xmp"u8 : "adobe:ns:meta/"u8;
        Assert.True(result.Bytes.AsSpan().IndexOf(xmp) > 0, "The XMP data is missing.");
        if (holdsIptc) Assert.NotNull(image.GetIptcProfile());
        Assert.True(
            image.Orientation is Orientation.TopLeft or Orientation.Undefined, "The orientation was not reset.");
        if (format == "tiff") return;
        var exif = image.GetExifProfile();
        Assert.Equal(Owner, exif?.GetValue(ExifTag.Copyright)?.Value);
        Assert.NotNull(exif!.GetValue(ExifTag.GPSLatitude));
        Assert.True(exif.GetValue(ExifTag.Orientation) is null or { Value: 1 }, "The EXIF orientation was not reset.");
    }

    [Fact]
    public async Task Keep_RemovesTheXmpOrientation()
    {
        var result = await kernels.ConvertAsync(Source, "width=40&metadata=keep");

        AssertNoTrace(result.Bytes, "tiff:Orientation");
        Assert.True(result.Bytes.AsSpan().IndexOf("dc:source"u8) > 0, "The other XMP properties are missing.");
    }

    [Fact]
    public async Task Copyright_WithoutTheSourceResolution_Declares72Dpi()
    {
        var result = await kernels.ConvertAsync(Source, "width=20&metadata=copyright&format=png");

        using var image = new MagickImage(result.Bytes);
        Assert.Equal(72, image.Density.ChangeUnits(DensityUnit.PixelsPerInch).X, tolerance: 0.1);
    }

    // A request for the embedded thumbnail makes libvips scale a JPEG.
    [Theory]
    [InlineData("metadata=keep", true)]
    [InlineData("metadata=keep", false)]
    [InlineData("color=keep", true)]
    [InlineData("metadata=copyright&color=keep", true)]
    [InlineData("metadata=keep&color=keep&height=20&fit=cover&gravity=smart", true)]
    [InlineData("metadata=keep&color=keep&grayscale=true", true)]
    public async Task Keep_WritesTheSameMetadataOnBothRoutes(string options, bool hasExif)
    {
        using var photo = new MagickImage(Source) { Density = new(118, DensityUnit.PixelsPerCentimeter) };
        if (!hasExif) photo.RemoveProfile("exif");
        photo.SetProfile(ColorProfiles.AdobeRGB1998);
        var source = photo.ToByteArray(MagickFormat.Jpeg);

        var found = await kernels.ConvertAsync(source, "width=30&" + options);

        var expected = await kernels.ConvertAsync(source, "width=30&thumbnail=true&" + options);
        Assert.Equal(("fast_scaler", "general"), (found.Route.Name, expected.Route.Name));
        Assert.Equal(GetMetadata(expected.Bytes), GetMetadata(found.Bytes));
    }

    [Theory]
    [InlineData("metadata=keep&color=keep&format=jpeg", "trellis=true")]
    [InlineData("metadata=copyright&color=keep&format=jpeg", "trellis=true")]
    [InlineData("metadata=keep&color=keep&format=webp", "effort=5")]
    public async Task Keep_InALargeResult_WritesTheMetadataOfLibvips(string options, string libvipsOption)
    {
        using var photo = new MagickImage(Source);
        photo.SetProfile(ColorProfiles.AdobeRGB1998);
        var (source, query) = (photo.ToByteArray(MagickFormat.Jpeg), "width=1700&enlarge=true&" + options);

        var found = await kernels.ConvertAsync(source, query);

        var expected = await kernels.ConvertAsync(source, $"{query}&{libvipsOption}");
        Assert.Equal(("fast", "general"), (found.Route.Name, expected.Route.Name));
        Assert.Equal(GetMetadata(expected.Bytes), GetMetadata(found.Bytes));
        using var decoded = new MagickImage(found.Bytes);
        Assert.Equal(photo.GetColorProfile(), decoded.GetColorProfile());
    }

    // Returns the segments before the quantization tables of a JPEG, or the chunks around the frame of a WebP.
    private static byte[] GetMetadata(byte[] file)
    {
        var end = 2;
        if (file.AsSpan().StartsWith("RIFF"u8))
        {
            var frame = file.AsSpan().IndexOf("VP8 "u8);
            end = frame + 8 + ((BitConverter.ToInt32(file, frame + 4) + 1) & ~1);
            return [.. file[8..frame], .. file[end..]];
        }
        while (file[end + 1] != 0xDB) end += 2 + (file[end + 2] << 8) + file[end + 3];
        return file[..end];
    }

    [Theory]
    [InlineData("")]
    [InlineData("crop=30,20&width=20")]
    [InlineData("trim=1")]
    [InlineData("rotate=90")]
    public async Task Keep_AfterAutoOrient_ResetsOrientationTag(string transform)
    {
        var result = await kernels.ConvertAsync(Source, transform + "&metadata=keep&format=jpeg");

        using var image = new MagickImage(result.Bytes);
        Assert.True(image.Orientation is Orientation.TopLeft or Orientation.Undefined, image.Orientation.ToString());
    }

    [Theory]
    [InlineData("width=30")]
    [InlineData("crop=30,20")]
    public async Task Keep_WithoutAutoOrient_PreservesOrientationTag(string transform)
    {
        var result = await kernels.ConvertAsync(Source, transform + "&auto-orient=false&metadata=keep&format=jpeg");

        using var image = new MagickImage(result.Bytes);
        Assert.Equal((30u, 20u), (image.Width, image.Height));
        Assert.Equal(Orientation.RightTop, image.Orientation);
    }

    // A round trip through the format must not lose metadata or apply the orientation twice.
    [Theory]
    [InlineData("heic", Traits = ["Suite", "engines"])]
    [InlineData("jxl", Traits = ["Suite", "engines"])]
    public async Task Keep_WithHeicOrJpegXlSource_PreservesMetadata(string format)
    {
        var there = await kernels.ConvertAsync(Source, "metadata=keep&format=" + format);

        var back = await kernels.ConvertAsync(there.Bytes, "metadata=keep&format=jpeg");

        using var image = new MagickImage(back.Bytes);
        Assert.Equal((40u, 60u), (image.Width, image.Height));
        Assert.True(image.Orientation is Orientation.TopLeft or Orientation.Undefined, image.Orientation.ToString());
        Assert.Equal(Owner, image.GetExifProfile()?.GetValue(ExifTag.Copyright)?.Value);
        Assert.NotNull(image.GetXmpProfile());
    }

    [Fact]
    public async Task Keep_DropsThumbnailThatWouldRevealCroppedArea()
    {
        Assert.NotEqual(0u, new MagickImage(Source).GetExifProfile()!.ThumbnailLength);

        var result = await kernels.ConvertAsync(Source, "crop=10,10&metadata=keep");

        using var image = new MagickImage(result.Bytes);
        Assert.Equal(0u, image.GetExifProfile()!.ThumbnailLength);
    }

    [Theory]
    [InlineData("jpeg")]
    [InlineData("tiff")]
    [InlineData("webp")]
    public async Task Keep_DropsOtherThumbnailsAndReferencesToVideos(string format)
    {
        using var tagged = Raster.Noise(60, 40).ToMagick();
        tagged.SetProfile(new ImageProfile("8bim", "8BIM\x04\x0C\0\0\0\0\0\x06pixels"u8.ToArray()));
        tagged.SetProfile(new XmpProfile("""
            <x:xmpmeta xmlns:x="x:x"><rdf:RDF xmlns:rdf="x:r" xmlns:xmp="x:p" xmlns:GCamera="x:c">
            <rdf:Description GCamera:MotionPhoto="video" xmp:Label="Kept"><xmp:Thumbnails>pixels</xmp:Thumbnails>
            </rdf:Description></rdf:RDF></x:xmpmeta>
            """u8.ToArray()));

        var result = await kernels.ConvertAsync(
            tagged.ToByteArray(MagickFormat.Jpeg), "blur=9&metadata=keep&format=" + format);

        using var image = new MagickImage(result.Bytes);
        Assert.Contains("Kept", $"{image.GetXmpProfile()!.ToXDocument()}", StringComparison.Ordinal);
        AssertNoTrace([.. result.Bytes, .. image.GetXmpProfile()!.ToByteArray()], "pixels", "video");
    }

    [Fact]
    public async Task Keep_DoesNotPreserveColorProfile()
    {
        using var tagged = new MagickImage(Source);
        tagged.SetProfile(ColorProfiles.AdobeRGB1998);

        var result = await kernels.ConvertAsync(tagged.ToByteArray(MagickFormat.Jpeg), "metadata=keep");

        using var image = new MagickImage(result.Bytes);
        Assert.Null(image.GetColorProfile());
    }

    private static void AssertNoTrace(byte[] bytes, params string[] texts)
    {
        foreach (var text in texts)
        {
            var at = bytes.AsSpan().IndexOf(System.Text.Encoding.ASCII.GetBytes(text));
            Assert.True(at < 0, $"The output still contains '{text}'.");
        }
    }

    // Stored as 60 × 40 pixels with an orientation that displays it as 40 × 60.
    private static byte[] Tagged()
    {
        var exif = new ExifProfile();
        exif.SetValue(ExifTag.Copyright, Owner);
        exif.SetValue(ExifTag.Artist, "Someone");
        exif.SetValue(ExifTag.ImageDescription, Secret);
        exif.SetValue(ExifTag.Orientation, (ushort)1);
        exif.SetValue(ExifTag.GPSLatitudeRef, "N");
        exif.SetValue(ExifTag.GPSLatitude, [new Rational(51), new Rational(30), new Rational(0)]);
        using var image = Raster.Noise(60, 40).ToMagick();
        image.SetProfile(exif);
        image.SetProfile(new XmpProfile(System.Text.Encoding.UTF8.GetBytes(
            "<?xpacket begin='' id='W5M0MpCehiHzreSzNTczkc9d'?><x:xmpmeta xmlns:x='adobe:ns:meta/'><rdf:RDF "
            + "xmlns:rdf='http://www.w3.org/1999/02/22-rdf-syntax-ns#'><rdf:Description rdf:about='' "
            + "xmlns:tiff='http://ns.adobe.com/tiff/1.0/' tiff:Orientation='6' "
            + $"xmlns:dc='http://purl.org/dc/elements/1.1/' dc:source='{Secret}'/></rdf:RDF></x:xmpmeta>"
            + "<?xpacket end='w'?>")));
        var iptc = new IptcProfile();
        iptc.SetValue(IptcTag.City, Secret);
        image.SetProfile(iptc);
        return Oriented.SetOrientation(ExifThumbnail.AddTo(image.ToByteArray(MagickFormat.Jpeg)), 6);
    }
}
