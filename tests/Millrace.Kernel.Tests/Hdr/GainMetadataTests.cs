using System.Text;
using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;
using static Millrace.Imaging.Formats.Jpeg.JpegSegments;

namespace Millrace.Kernel.Tests.Hdr;

/// <summary>Describes one gain map in each way that programs do, and reads the results with libultrahdr.</summary>
public sealed class GainMetadataTests(Kernels kernels)
{
    private const string Keep = "hdr=keep&width=96";
    private const string Adobe =
        "xmlns:hdrgm='http://ns.adobe.com/hdr-gain-map/1.0/' hdrgm:Version='1.0' hdrgm:HDRCapacityMax='2' ";

    private const string Apple =
        "xmlns:HDRGainMap='http://ns.apple.com/HDRGainMap/1.0/' HDRGainMap:HDRGainMapVersion='131072' ";

    private const string List = "><hdrgm:GainMapMax><rdf:Seq><rdf:li>2</rdf:li>";
    private const string ListEnd = "</rdf:Seq></hdrgm:GainMapMax>";

    private static readonly byte[] Levels = [0, 180, 255];
    private static readonly byte[] Steps = Raster
        .Paint(192, 128, (x, _) => new(Levels[x / 64], Levels[x / 64], Levels[x / 64])).Encode(MagickFormat.Jpeg);

    [Theory]
    [InlineData("hdrgm:GainMapMin='-1' hdrgm:GainMapMax='2'>", -1, 2)]
    [InlineData("><hdrgm:GainMapMax> 2.0 </hdrgm:GainMapMax>", 0, 2)]
    [InlineData(List + ListEnd, 0, 2)]
    [InlineData("hdrgm:GainMapMin='-0.5'" + List + "<rdf:li>2</rdf:li><rdf:li>1.5</rdf:li>" + ListEnd, -0.5, 1.5)]
    public Task Convert_WithXmp_KeepsTheGain(string properties, double min, double blueMax) => AssertGainAsync(
        Join(ToXmp(Adobe + properties)),
        (step, channel) => double.Lerp(min, channel == 2 ? blueMax : 2, Levels[step] / 255.0));

    [Theory]
    [InlineData(0x40, new[] { 0, 1, 3, 1, -1, 2, 6, 2, 1, 1, 0, 1, 0, 1 })]
    [InlineData(0x48, new[] { 2, 0, 6, -1, 6, 2, 0, 0 })]
    public Task Convert_WithIsoMetadata_PrefersItToXmp(byte flags, int[] numbers)
    {
        byte[] iso = [0, 0, 0, 0, flags, .. numbers.SelectMany(one => Enumerable.Reverse(BitConverter.GetBytes(one)))];

        return AssertGainAsync(
            Join([.. ToXmp(Adobe + "hdrgm:GainMapMax='2'>"), .. Build(App2, GainMapName, iso)]),
            (step, _) => double.Lerp(-0.5, 3, Levels[step] / 255.0));
    }

    [Fact]
    public Task Convert_WithOtherImagesAroundTheGainMap_KeepsTheGain() => AssertGainAsync(
        [.. Join(ToXmp(Adobe + "hdrgm:GainMapMax='2'>"), between: Steps), .. Steps],
        (step, _) => 2 * Levels[step] / 255.0);

    // Half of the light is the sample 180 in Rec. 709.
    [Theory]
    [InlineData("HDRGainMap:HDRGainMapHeadroom='4'>", false)]
    [InlineData("><HDRGainMap:HDRGainMapHeadroom>4.0</HDRGainMap:HDRGainMapHeadroom>", false)]
    [InlineData("><HDRGainMap:HDRGainMapHeadroom>4.0</HDRGainMap:HDRGainMapHeadroom>", true)]
    public Task Convert_WithAppleHeadroom_UsesItAsAFactor(string properties, bool hasNote) => AssertGainAsync(
        Join(ToXmp(Apple + properties), between: hasNote ? IphoneFile.MakerNote : null),
        (step, _) => Math.Log2(1 + (1.5 * step)));

    [Theory]
    [InlineData(Adobe + ">")]
    [InlineData(Adobe + "hdrgm:GainMapMax='1e9'>")]
    [InlineData(Adobe + "hdrgm:GainMapMax='2' hdrgm:Gamma='0'>")]
    [InlineData(Adobe + "hdrgm:GainMapMax='2' hdrgm:GainMapMin='low'>")]
    [InlineData(Adobe + "hdrgm:GainMapMax='2' hdrgm:BaseRenditionIsHDR='True'>")]
    [InlineData(Adobe + List + "<rdf:li>2</rdf:li>" + ListEnd)]
    [InlineData(Apple + "HDRGainMap:HDRGainMapHeadroom='-4'>")]
    public async Task Convert_WithUnusableMetadata_Warns(string properties) =>
        Assert.Equal(ImageWarnings.Hdr, (await kernels.ConvertAsync(Join(ToXmp(properties)), Keep)).Warnings);

    private async Task AssertGainAsync(byte[] source, Func<int, int, double> expected)
    {
        var result = await kernels.ConvertAsync(source, Keep);

        Assert.Equal(ImageWarnings.None, result.Warnings);
        var stops = UltraHdr.ReadStops(result.Bytes);
        foreach (var step in Enumerable.Range(0, Levels.Length))
        {
            Assert.All(
                stops(16 + (32 * step), 32), (actual, channel) => Assert.Equal(expected(step, channel), actual, 0.05));
        }
    }

    private static byte[] Join(byte[] segments, byte[]? between = null) =>
    [
        0xFF, 0xD8, .. Build(App2, IndexName, new byte[8]), .. Steps[2..], .. between ?? [],
        0xFF, 0xD8, .. segments, .. Steps[2..],
    ];

    private static byte[] ToXmp(string description) => Build(App1, XmpName, Encoding.UTF8.GetBytes(
        "<x:xmpmeta xmlns:x='adobe:ns:meta/'><rdf:RDF xmlns:rdf='http://www.w3.org/1999/02/22-rdf-syntax-ns#'>"
        + $"<rdf:Description {description}</rdf:Description></rdf:RDF></x:xmpmeta>"));
}
