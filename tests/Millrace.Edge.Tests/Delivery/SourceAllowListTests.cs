using Millrace.Edge.Delivery.Sources;

namespace Millrace.Edge.Tests.Delivery;

public sealed class SourceAllowListTests
{
    [Theory]
    [InlineData("https://example.com", "https://example.com/a.png", true)]
    [InlineData("https://example.com", "https://example.com:8443/a.png", true)]
    [InlineData("https://example.com", "https://example.com.elsewhere.org/a.png", false)]
    [InlineData("https://", "https://example.com/a.png", true)]
    [InlineData("https://", "http://example.com/a.png", false)]
    [InlineData("https://*.example.com/", "https://img.example.com/a.png", true)]
    [InlineData("https://*.example.com/", "https://elsewhere.org?.example.com/a.png", false)]
    [InlineData("https://*.example.com/", "https://elsewhere.org#.example.com/a.png", false)]
    [InlineData("https://example.com/my photos/", "https://example.com/my%20photos/ü.png", true)]
    public void Allows_WebUrl_MatchesNormalizedUrl(string allowed, string url, bool isCovered) =>
        Assert.Equal(isCovered, new SourceAllowList([allowed]).Allows(new Uri(url)));

    [Theory]
    [InlineData("local:///my photos/", "local:///my photos/ü.png", true)]
    [InlineData("s3://photos", "s3://photos/a.png", true)]
    [InlineData("s3://photos", "s3://photos-private/a.png", false)]
    [InlineData("s3://", "s3://photos/../private/a.png", false)]
    [InlineData("s3://", "s3://photos/a..b/...png", true)]
    public void Allows_StoreSource_MatchesName(string allowed, string source, bool isCovered) =>
        Assert.Equal(isCovered, new SourceAllowList([allowed]).Allows(source));
}
