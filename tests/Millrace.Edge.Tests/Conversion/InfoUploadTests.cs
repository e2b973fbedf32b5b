using System.Security.Cryptography;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Edge.Conversion;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Info;
using Millrace.Urls.Imgproxy;

namespace Millrace.Edge.Tests.Conversion;

/// <summary>Tests <c>POST /v1/images:info</c>.</summary>
public sealed class InfoUploadTests
{
    [Fact]
    public async Task PostInfo_IncludesLocation()
    {
        var found = new ImageMetadata { Exif = new Dictionary<string, string> { ["exif-ifd3-GPSLatitude"] = "54" } };
        var header = new ImageHeader(ImageFormat.Png, 40, 30);
        await using var server = await EdgeServer.StartAsync((_, _) => Task.FromResult(ConversionOutcome.From(
            new ConvertedImage(found.ToBytes(), ImageFormat.Jpeg, 40, 30, 1, header, null), default)));

        using var response = await server.Client.PostAsync(
            "/v1/images:info", FakeImages.Body(), TestContext.Current.CancellationToken);

        Assert.Contains("\"Latitude\":\"54\"", await response.TextAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task PostInfo_WithAnimationOverFrameLimit_IsInspectedAndMeteredAsOneFrame()
    {
        await using var server = await EdgeServer.StartAsync(Converters.Echo);
        using var body = FakeImages.Body(FakeImages.Gif(4, 3, new ImageLimits().FramesMax + 1));

        using var response = await server.Client.PostAsync(
            "/v1/images:info", body, TestContext.Current.CancellationToken);

        var record = Assert.Single(server.Usage.Records);
        Assert.Equal(200, (int)response.StatusCode);
        Assert.Equal((Lane.Interactive, UsageClass.Standard, 12L), (record.Lane, record.Class, record.Pixels));
    }

    [Fact]
    public async Task PostInfo_RecordsTheSizeOfTheResponse()
    {
        await using var server = await EdgeServer.StartAsync(Converters.Echo);

        using var response = await server.Client.PostAsync(
            "/v1/images:info", FakeImages.Body(), TestContext.Current.CancellationToken);

        Assert.Equal(200, (int)response.StatusCode);
        Assert.Equal(response.Content.Headers.ContentLength, Assert.Single(server.Usage.Records).BytesOut);
    }

    [Fact]
    public void ETag_ForInfo_MatchesVersion02()
    {
        var info = InfoUrlReader.ReadQuery("").Value! with { Parts = InfoParts.Size, Blurhash = (4, 3) };
        var expected = SHA256.HashData([1, .. "build\ntell:1-0-4-3"u8]);

        Assert.Equal($"\"{System.Convert.ToHexStringLower(expected, 0, 16)}\"", ResultETag.Compute([1], info, "build"));
    }
}
