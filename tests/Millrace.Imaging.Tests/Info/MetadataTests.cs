using System.Text;
using CsCheck;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Info;

namespace Millrace.Imaging.Tests.Info;

public sealed class MetadataTests
{
    private const string Xmp = """
        <x:xmpmeta xmlns:x="adobe:ns:meta/"><rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#">
        <rdf:Description rdf:about="" xmlns:dc="http://purl.org/dc/elements/1.1/" dc:format="image/jpeg"
            xmlns:aux="http://ns.adobe.com/exif/1.0/aux/" aux:Lens="16-35">
          <dc:creator><rdf:Seq><rdf:li>Anna</rdf:li><rdf:li>Bert</rdf:li></rdf:Seq></dc:creator>
          <dc:title><rdf:Alt><rdf:li xml:lang="x-default">Sea</rdf:li><rdf:li>Meer</rdf:li></rdf:Alt></dc:title>
          <aux:Place rdf:parseType="Resource"><aux:City>Kiel</aux:City></aux:Place>
        </rdf:Description></rdf:RDF></x:xmpmeta>
        """;

    private static readonly byte[] Iptc =
    [
        0x1C, 1, 90, 0, 3, 0x1B, (byte)'%', (byte)'G', .. Field(5, "Sea"), .. Field(25, "water"),
        .. Field(25, "Küste"), .. Field(199, "unknown"),
    ];

    [Fact]
    public void Write_WithAllMetadata_UsesImgproxyFieldNames()
    {
        var found = new ImageMetadata
        {
            Orientation = 6,
            Exif = new Dictionary<string, string>
            {
                ["exif-ifd0-Model"] = "NIKON (D810) (NIKON (D810), ASCII, 13 components, 13 bytes)",
                ["exif-ifd2-ApertureValue"] = "8/1 (8.00 EV (f/16.0), Rational, 1 components, 8 bytes)",
                ["exif-ifd2-ExposureProgram"] = "1 (Manual, Short, 1 components, 2 bytes)",
                ["exif-ifd1-Model"] = "of the thumbnail",
            },
            Iptc = [.. "Photoshop 3.0\0"u8, .. Resource(0x03ED, Resolution), .. Resource(0x0404, Iptc)],
            Xmp = Encoding.UTF8.GetBytes(Xmp),
        };

        var json = Write(InfoParts.Size | InfoParts.Format | InfoParts.Dimensions | InfoParts.Exif | InfoParts.Iptc
            | InfoParts.Xmp, found);

        Assert.Equal(
            """
            {"format":"jpeg","mime_type":"image/jpeg","width":40,"height":30,"orientation":6,"size":123,
            "exif":{"Aperture":"8.00 EV (f/16.0)","Exposure Program":"Manual","Model":"NIKON (D810)"},
            "iptc":{"Name":"Sea","Keywords":["water","Küste"]},
            "photoshop":{"resolution":{"XResolution":240,"XResolutionUnit":"inches","WidthUnit":"inches",
            "YResolution":72.5,"YResolutionUnit":"inches","HeightUnit":"cm"}},
            "xmp":{"dc":{"format":"image/jpeg","creator":["Anna","Bert"],"title":"Sea"},
            "aux":{"Lens":"16-35","Place":{"City":"Kiel"}}}}
            """.ReplaceLineEndings(""), json);
        json = Write(InfoParts.Exif | InfoParts.ExifNames, found);
        Assert.Contains("\"ApertureValue\":", json, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_WithArbitraryBytes_NeverThrows()
    {
        Gen.Byte.Array[0, 60].Sample(bytes =>
        {
            IptcBlock.Read([.. Iptc.AsSpan(0, bytes.Length % Iptc.Length), .. bytes]);
            IptcBlock.Read([.. Resource(0x0404, Iptc).AsSpan(0, bytes.Length % 40), .. bytes]);
            XmpFields.Read([.. Encoding.UTF8.GetBytes(Xmp).AsSpan(0, 17 * bytes.Length % Xmp.Length), .. bytes]);
            ImageMetadata.Read(bytes);
        });
        Gen.String.Sample(text =>
        {
            ExifFields.Read(new Dictionary<string, string> { ["exif-ifd0-" + text] = text }, hasNames: false);
            InfoRequest.Read(text);
        });
    }

    [Theory]
    [InlineData("<!DOCTYPE a [<!ENTITY e SYSTEM \"file:///etc/hostname\">]><a>&e;</a>")]
    [InlineData("")]
    [InlineData("<a>")]
    public void Xmp_WhenInvalid_IsEmpty(string xml) => Assert.Empty(XmpFields.Read(Encoding.UTF8.GetBytes(xml)));

    [Theory]
    [InlineData("A &amp; B &#x263A;", "A & B ☺")]
    [InlineData("<![CDATA[<b>&amp;]]> > c", "<b>&amp; > c")]
    [InlineData("a<!-- <aux:X y='1'> -->b<?c <d ?>e", "abe")]
    [InlineData("Köln\r\nSüd", "Köln\nSüd")]
    public void Xmp_DecodesTextInEveryEncoding(string xml, string expected)
    {
        var packet = "<?xpacket begin='\uFEFF'?>" + Xmp.Replace("Sea", xml, StringComparison.Ordinal);
        foreach (var encoding in (Encoding[])[Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode])
        {
            var found = XmpFields.Read([.. encoding.GetPreamble(), .. encoding.GetBytes(packet)]);

            Assert.Equal(expected, ((Dictionary<string, object>)found["dc"])["title"]);
        }
    }

    [Theory]
    [InlineData("</aux:City>", "</aux:Town>")]
    [InlineData("</rdf:RDF></x:xmpmeta>", "")]
    [InlineData("aux:Lens=", "other:Lens=")]
    [InlineData("aux:Lens=", "dc:format=")]
    [InlineData("Kiel", "&#1;")]
    [InlineData("Kiel", "<![CDATA[")]
    public void Xmp_WithAFault_IsEmpty(string part, string fault) =>
        Assert.Empty(XmpFields.Read(Encoding.UTF8.GetBytes(Xmp.Replace(part, fault, StringComparison.Ordinal))));

    [Fact]
    public void Xmp_WhenDeeplyNested_IsEmptyWithoutStackOverflow()
    {
        const int levels = 100_000;
        var deep = string.Concat(Enumerable.Repeat("<a>", levels)) + string.Concat(Enumerable.Repeat("</a>", levels));

        Assert.Empty(XmpFields.Read(Encoding.UTF8.GetBytes(Xmp.Replace("Kiel", deep, StringComparison.Ordinal))));
    }

    [Fact]
    public void InfoRequest_RoundTripsAndRejectsInvalidText()
    {
        var requested = new InfoRequest(InfoParts.Exif | InfoParts.Thumbhash, 5, 4, 3);

        Assert.Equal(requested, InfoRequest.Read(requested.ToString()));
        Assert.Null(InfoRequest.Read("1-1-0-0"));
        Assert.Null(InfoRequest.Read("1-0-4-0"));
    }

    private static string Write(InfoParts parts, ImageMetadata found) => Encoding.UTF8.GetString(InfoSerializer.Write(
        parts, new ImageHeader(ImageFormat.Jpeg, 40, 30), 123, ImageMetadata.Read(found.ToBytes())!,
        new Dictionary<string, string>(), includeLocation: true));

    private static byte[] Resolution => [0, 240, 0, 0, 0, 1, 0, 1, 0, 72, 0x80, 0, 0, 1, 0, 2];

    private static byte[] Field(byte number, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        return [0x1C, 2, number, 0, (byte)bytes.Length, .. bytes];
    }

    private static byte[] Resource(ushort id, byte[] content) =>
    [
        .. "8BIM"u8, (byte)(id >> 8), (byte)id, 0, 0, 0, 0, 0, (byte)content.Length, .. content,
        .. new byte[content.Length % 2],
    ];
}
