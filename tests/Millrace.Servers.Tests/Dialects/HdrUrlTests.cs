using ImageMagick;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Formats.Probing;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Dialects;

public sealed class HdrUrlTests
{
    private const string Settings = """
        { "Pictures": {
          "Url": { "KeepHdr": true, "AutoFormats": ["webp", "avif"] },
          "Dialects": [{ "Name": "imgproxy" }, { "Name": "thumbor", "PathPrefix": "/thumbor" }] } }
        """;

    [Fact]
    public async Task ImageUrl_WithKeepHdr_NegotiatesAFormatThatKeepsIt()
    {
        using var images = new TemporaryDirectory();
        using var plain = new MagickImage(MagickColors.Gray, 60, 40);
        var jpeg = plain.ToByteArray(MagickFormat.Jpeg);
        images.Write("plain.jpg", jpeg);
        images.Write("gain.jpg", AddGainMap(jpeg));
        images.Write("pq.png", AddPqCurve(plain.ToByteArray(MagickFormat.Png48)));
        await using var service = await Service.StartAsync(["--images", images.Path], Settings);
        service.Client.DefaultRequestHeaders.Add("Accept", "image/avif,image/webp,*/*");

        await AssertAsync("/unsafe/w:30/plain/local:///gain.jpg", ImageFormat.Jpeg, HdrKind.GainMap);
        await AssertAsync("/thumbor/unsafe/30x0/gain.jpg", ImageFormat.Jpeg, HdrKind.GainMap);
        await AssertAsync("/unsafe/w:30/plain/local:///pq.png", ImageFormat.Avif, HdrKind.Curve);
        await AssertAsync("/unsafe/w:30/plain/local:///plain.jpg", ImageFormat.Webp, HdrKind.None);
        await AssertAsync("/unsafe/w:30/ph:0/plain/local:///gain.jpg", ImageFormat.Webp, HdrKind.None);
        await AssertAsync("/unsafe/w:30/f:png/plain/local:///gain.jpg", ImageFormat.Png, HdrKind.None, "hdr");

        async Task AssertAsync(string url, ImageFormat format, HdrKind kind, string? warning = null)
        {
            using var response = await service.Client.GetAsync(url, TestContext.Current.CancellationToken);
            var bytes = await response.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken);
            response.Headers.TryGetValues("Millrace-Warning", out var warnings);
            Assert.Equal(
                (url, format, kind, warning),
                (url, HeaderProbe.DetectFormat(bytes), HdrProbe.Detect(bytes, format), warnings?.Single()));
        }
    }

    // Readers find the second image without the index, which only has to exist.
    private static byte[] AddGainMap(byte[] jpeg) =>
    [
        0xFF, 0xD8, .. JpegSegments.Build(JpegSegments.App2, JpegSegments.IndexName, new byte[8]), .. jpeg[2..],
        0xFF, 0xD8, .. JpegSegments.Build(JpegSegments.App1, JpegSegments.XmpName, [.. """
            <x:xmpmeta xmlns:x="adobe:ns:meta/"><rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#">
            <rdf:Description xmlns:hdrgm="http://ns.adobe.com/hdr-gain-map/1.0/" hdrgm:Version="1.0"
            hdrgm:GainMapMax="2" hdrgm:HDRCapacityMax="2"/></rdf:RDF></x:xmpmeta>
            """u8]),
        .. jpeg[2..],
    ];

    // Inserts a cICP chunk with its checksum after the header.
    private static byte[] AddPqCurve(byte[] png) =>
        [.. png[..33], 0, 0, 0, 4, .. "cICP"u8, 9, 16, 0, 1, 0x4D, 0x23, 0x23, 0xFE, .. png[33..]];
}
