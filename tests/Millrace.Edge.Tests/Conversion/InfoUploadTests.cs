using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Info;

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
}
