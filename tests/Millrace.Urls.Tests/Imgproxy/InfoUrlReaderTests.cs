using Millrace.Imaging.Info;
using Millrace.Primitives;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Tests.Imgproxy;

public sealed class InfoUrlReaderTests
{
    [Fact]
    public void Read_WithoutOptions_SelectsDefaultParts()
    {
        var url = Read("/s/plain/https://example.com/a.jpg").Value!;

        Assert.Equal("https://example.com/a.jpg", url.Source);
        Assert.Equal(InfoParts.Size | InfoParts.Format | InfoParts.Dimensions | InfoParts.Exif | InfoParts.Iptc
            | InfoParts.Xmp | InfoParts.OpaqueAverage, url.Parts);
    }

    [Fact]
    public void Read_WithOptions_EnablesAndDisablesParts()
    {
        var url = Read("/s/s:0/f:0/d:0/exif:1:1/iptc:0/xmp:0/avg:1:0/a:1:1/p:5/bh:4:3/chs:md5:sha256:md5/exp:1"
            + "/aHR0cHM6Ly9hL2I").Value!;

        Assert.Equal(InfoParts.Exif | InfoParts.ExifNames | InfoParts.Average | InfoParts.Alpha
            | InfoParts.Transparency, url.Parts);
        Assert.Equal((5, (4, 3)), (url.PaletteMax, url.Blurhash));
        Assert.Equal(["md5", "sha256"], url.Hashes);
        Assert.Equal(DateTimeOffset.UnixEpoch.AddSeconds(1), url.ExpiresAt);
    }

    [Theory]
    [InlineData("/s/p:1/plain/https://a/b", "p")]
    [InlineData("/s/bh:4:0/plain/https://a/b", "bh")]
    [InlineData("/s/chs:crc/plain/https://a/b", "chs")]
    [InlineData("/s/op:1/plain/https://a/b", "op")]
    [InlineData("/s/w:5/plain/https://a/b", "w")]
    [InlineData("/s/plain/https://a/b@png", "format")]
    [InlineData("/s/plain/", "source")]
    public void Read_WithInvalidPart_ReportsOption(string target, string option) =>
        Assert.Equal(option, Read(target).Error!.Option);

    private static Result<InfoUrl, ImageUrlError> Read(string target) =>
        InfoUrlReader.Read(SignedPath.Read(target)!.Value, ImageUrlRules.Default);
}
