using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Info;
using Millrace.Urls;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests the settings that restrict what info URLs reveal.</summary>
public sealed class InfoPrivacyTests
{
    private const string Info = "/info/unsafe/plain/local:///photo.png";

    private static readonly ImageMetadata Metadata = new()
    {
        Orientation = 1,
        Exif = new Dictionary<string, string>
        {
            ["exif-ifd0-Make"] = "Acme (Acme, ASCII, 5 components, 5 bytes)",
            ["exif-ifd3-GPSLatitude"] = "48/1 51/1 2997/100 (48, 51, 29.97, Rational, 3 components, 24 bytes)",
            ["exif-ifd3-GPSLongitude"] = "2/1 17/1 4013/100 (2, 17, 40.13, Rational, 3 components, 24 bytes)",
        },
    };

    [Theory]
    [InlineData(false, null, "200")]
    [InlineData(false, "false", "404 not-found")]
    [InlineData(true, null, "404 not-found")]
    [InlineData(true, "false", "404 not-found")]
    [InlineData(true, "true", "200")]
    public async Task GetInfo_IsServedOnlyIfEnabled(bool onlyPresets, string? enabled, string outcome)
    {
        await using var server = await ImageUrlServer.StartAsync(
            Converters.Echo, ImageUrlServer.With(new ImageUrlRules { OnlyPresets = onlyPresets }),
            enabled is null ? [] : [("Pictures:Info:Enabled", enabled)]);

        var reply = await ImageReply.ReadAsync(server.GetAsync(Info));

        Assert.Equal(outcome, reply.Outcome);
        Assert.Equal(reply.Status == 200, server.Originals.Opened > 0);
    }

    [Theory]
    [InlineData(null, true, false)]
    [InlineData("false", true, false)]
    [InlineData("true", true, true)]
    [InlineData("true", false, false)]
    public async Task GetInfo_IncludesLocationOnlyIfEnabledAndSigned(string? location, bool isSigned, bool isIncluded)
    {
        (string, string)[] settings = location is null ? [] : [("Pictures:Info:Location", location)];
        await using var server = await ImageUrlServer.StartAsync(
            (_, _) => Task.FromResult(CreateOutcome()), [.. settings, .. ImageUrlServer.SigningPair]);

        foreach (var path in new[] { "/size:1/plain/local:///photo.png", "/exif:1:1/plain/local:///photo.png" })
        {
            var url = "/info" + (isSigned ? ImageUrlServer.Sign(path) : "/unsafe" + path);
            var text = (await ImageReply.ReadAsync(server.GetAsync(url))).Text;
            Assert.Contains("Acme", text, StringComparison.Ordinal);
            Assert.All(["Latitude", "29.97", "Longitude", "40.13"], part =>
                Assert.Equal(isIncluded, text.Contains(part, StringComparison.Ordinal)));
        }
    }

    private static ConversionOutcome CreateOutcome() => ConversionOutcome.From(
        new ConvertedImage(
            Metadata.ToBytes(), ImageFormat.Jpeg, 40, 30, 1, new ImageHeader(ImageFormat.Png, 40, 30), null),
        default);
}
