using System.Text;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Info;

namespace Millrace.Imaging.Tests.Info;

public sealed class LocationFilterTests
{
    private const string Secret = "54321";

    [Theory]
    [InlineData("<v:GpsLongtitude>54321</v:GpsLongtitude>")]
    [InlineData("<v:LRFTargetLat>54321</v:LRFTargetLat>")]
    [InlineData("<v:LensSerialNumber>54321</v:LensSerialNumber>")]
    [InlineData("<v:OwnerName>54321</v:OwnerName>")]
    [InlineData("<v:CITY>54321</v:CITY>")]
    [InlineData("<geo:long xmlns:geo='urn:geo'>54321</geo:long>")]
    [InlineData("<v:Pose v:Latitude='54321'/>")]
    [InlineData("<v:Shots><rdf:Bag><rdf:li><rdf:Description v:City='54321'/></rdf:li></rdf:Bag></v:Shots>")]
    [InlineData("<v:Contact rdf:parseType='Resource'><v:CiAdrPcode>54321</v:CiAdrPcode></v:Contact>")]
    [InlineData("<v:hdrp_makernote>54321</v:hdrp_makernote>")]
    [InlineData("<v:Extra>{\"lat\":54321}</v:Extra>")]
    [InlineData("<v:Extra>&lt;lat>54321&lt;/lat></v:Extra>")]
    [InlineData("<v:image>/9j/4AAQSkZJRgABAgEASABIAAD/7QAsUGhvdG9zaG9wIDMuMAA4QklNA+0A&#xA;AAAAA54321</v:image>")]
    public void Write_WithoutLocation_OmitsXmpProperty(string property) => AssertOmitted(CreateXmp(property));

    [Theory]
    [InlineData("exif-ifd3-InteroperabilityIndex")]
    [InlineData("exif-ifd0-GPSLatitude")]
    [InlineData("exif-ifd2-MakerNote")]
    [InlineData("exif-ifd2-BodySerialNumber")]
    [InlineData("exif-ifd2-CameraOwnerName")]
    [InlineData("exif-ifd0-XMLPacket")]
    [InlineData("exif-ifd0-ImageResources")]
    [InlineData("exif-ifd0-IPTC/NAA")]
    public void Write_WithoutLocation_OmitsExifField(string name) =>
        AssertOmitted(new ImageMetadata { Exif = new Dictionary<string, string> { [name] = Secret } });

    [Theory]
    [InlineData("<v:Opacity>1</v:Opacity>")]
    [InlineData("<v:WebStatement>https://example.com/license</v:WebStatement>")]
    [InlineData("<v:MetadataDate>2020-01-01</v:MetadataDate>")]
    [InlineData("<v:description>A caption that is long enough to be taken for a block of Base64 text</v:description>")]
    [InlineData("<v:subject><rdf:Bag><rdf:li>sea</rdf:li></rdf:Bag></v:subject>")]
    public void Write_WithoutLocation_RetainsOtherXmpProperty(string property) => Assert.Equal(
        Write(CreateXmp(property), includeLocation: true), Write(CreateXmp(property), includeLocation: false));

    private static void AssertOmitted(ImageMetadata found)
    {
        Assert.Contains(Secret, Write(found, includeLocation: true), StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, Write(found, includeLocation: false), StringComparison.Ordinal);
    }

    private static ImageMetadata CreateXmp(string property) => new()
    {
        Xmp = Encoding.UTF8.GetBytes($"""
            <rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#" xmlns:v="urn:vendor">
            <rdf:Description>{property}</rdf:Description></rdf:RDF>
            """),
    };

    private static string Write(ImageMetadata found, bool includeLocation) => Encoding.UTF8.GetString(
        InfoSerializer.Write(
            InfoParts.Exif | InfoParts.Xmp, new ImageHeader(ImageFormat.Jpeg, 40, 30), 123, found,
            new Dictionary<string, string>(), includeLocation));
}
