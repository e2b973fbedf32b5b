using System.Text.RegularExpressions;
using CsCheck;
using Millrace.Urls.Mounting;

namespace Millrace.Urls.Tests.Mounting;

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
    [InlineData("https://example.com/p/", "https://example.com/p/..%2Fa.png", false)]
    [InlineData("https://example.com/p/", "https://example.com/p/%252e%252e%255Ca.png", false)]
    [InlineData("https://example.com/p/", "https://example.com/p/..;x/a.png", false)]
    [InlineData("https://example.com/p/", "https://example.com/p/..%20/a.png", false)]
    [InlineData("https://example.com/p/", "https://example.com/p/a..%2Fb.png?from=/../c", true)]
    [InlineData("https://example.com/", "https://example.com/p/..%2Fa.png", true)]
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

    [Fact]
    public void Pattern_ForAnyText_AgreesWithRegularExpression() =>
        Gen.Select(Gen.String[Gen.Char["ab*/"], 0, 6], Gen.String[Gen.Char["ab/"], 0, 8]).Sample(
            (pattern, source) => new SourcePattern(pattern).Matches(source)
                == Regex.IsMatch(source, "^" + pattern.Replace("*", "[^/]*", StringComparison.Ordinal)),
            seed: DialectTesting.Seed, iter: 5_000, threads: 1);
}
