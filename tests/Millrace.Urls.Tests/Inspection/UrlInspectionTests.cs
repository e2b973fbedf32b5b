using Millrace.Imaging.Formats;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Inspection;
using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Tests.Inspection;

public sealed class UrlInspectionTests
{
    private static readonly SigningPolicy Signing = new([new("one", "aa", "bb")], UrlSignature.BytesMax);

    private static readonly UrlOwner Owner = new("/img", Signing,
    [
        .. DialectMount.CreateAll(
        [
            new() { Name = "imgproxy" }, new() { Name = "thumbor", PathPrefix = "/th" },
            new() { Name = "cloudflare", BaseUrl = "https://a.example/" },
            new() { Name = "nextjs", BaseUrl = "https://a.example/" },
            new()
            {
                Name = "imagesharp", PathPrefix = "/is", BaseUrl = "https://a.example/", Key = "AQID",
                AllowUnsignedFiles = true,
            },
            new() { Name = "imgix", PathPrefix = "/ix", BaseUrl = "https://a.example/" },
        ]).Select(mount => new OwnerDialect(mount, mount.Apply(ImageUrlRules.Default), _ => true)),
    ]);

    [Theory]
    [InlineData("/x/rs:fill:300:0:1/plain", "rs:fill:300:0:1", "fill.*width 300.*height automatic.*enlarge on$")]
    [InlineData("/x/c:30:20:nowe:5:6/plain", "c:30:20:nowe:5:6", "width 30.*top left.*5, 6")]
    [InlineData("/x/bg:ff0000/plain", "bg:ff0000", ": ff0000$")]
    [InlineData("/x/sm:0/plain", "sm:0", "off$")]
    [InlineData("/x/br:17/w:300/rot:90/plain", "result", "90°.*300 pixels.*brightness.*17")]
    [InlineData("/th/unsafe/1x2:700x600/300x200/smart", "result", "700, 600.*300 × 200.*faces")]
    public void Explain_UsesTheValuesOfTheUrl(string start, string part, string pattern) => Assert.Matches(
        pattern, Explain(start + "/https://a.example/a.jpg", null).Parts.Single(each => each.Part == part).Meaning);

    [Theory]
    [InlineData("/is/a.jpg?cc=0.1,0,0.25,0&width=300&height=200", "result", "10%, 0%, 25%.*source.*300 × 200")]
    [InlineData("/is/a.jpg?width=300&hmac=00", "signature", "^invalid")]
    [InlineData("/is/a.jpg?width=300", "signature", "no signature")]
    [InlineData("/is/a.jpg?v=1", "signature", "^not needed")]
    [InlineData("/is/a.jpg?v=1", "result", "source file")]
    [InlineData("/ix/a.jpg?rect=0,0,30,40&w=0.5", "result", "30 × 40.*50%")]
    [InlineData("/ix/a.jpg?w=5&gam=9", "gam=9", "^ignored")]
    public void Explain_UsesTheValuesOfTheQuery(string url, string part, string pattern) =>
        Assert.Matches(pattern, Explain(url, null).Parts.Single(each => each.Part == part).Meaning);

    [Fact]
    public void Explain_AnyOption_PrintsNoPlaceholderOfTheReference()
    {
        var parts =
            from option in UrlOptionCatalogue.All
            from values in (string[])["", ":", "1", "1:1", "::1"]
            from part in Explain($"/x/{option.Name}:{values}/plain/https://a.example/a.jpg", null).Parts
            where !part.Rejected
            select part.Meaning;

        Assert.All(parts, meaning => Assert.DoesNotMatch("[A-Z_]{5}|Default", meaning), throwIfEmpty: true);
    }

    [Theory]
    [InlineData("original:///a b/100%@2x+é?.jpg", "https://a.example", "https://a.example/img/")]
    [InlineData("https://a.example/x/../y.jpg?q=1#z", "https://a.example/img/", "https://a.example/img/")]
    [InlineData("s3://b/k", "http://img/proxy", "http://img/proxy/img/")]
    public void Sign_ASource_GivesAUrlThatAClientDoesNotChange(string source, string baseUrl, string start)
    {
        var location = UrlSigner.Locate(new() { Source = source, Transform = "width=5" }, Owner, baseUrl, out _);

        var url = Assert.IsType<SigningResult.Done>(UrlSigner.Sign(location!, Owner)).Url.Url;

        var explained = Explain(new Uri(url).AbsoluteUri, baseUrl);
        Assert.StartsWith(start, url, StringComparison.Ordinal);
        Assert.Equal((true, source), (explained.Valid, explained.Source));
    }

    [Theory]
    [InlineData("original:///a.jpg", "&gravity=center", true)]
    [InlineData("original:///a.jpg", "", false)]
    [InlineData("local:///a.jpg", "&gravity=center", false)]
    public void Sign_ACenteredCrop_NamesTheCenterOnlyToOverrideAFocalPoint(string source, string gravity, bool isNamed)
    {
        var transform = "width=5&height=9&fit=cover" + gravity;

        var location = UrlSigner.Locate(new() { Source = source, Transform = transform }, Owner, null, out _);

        Assert.Equal(isNamed, location!.Target.Contains("/g:ce/", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("/x/w:5/plain/local:///a b/é.jpg")]
    [InlineData("/x/w:5/plain/local:///{a}|\"b\"<c>^`.jpg")]
    [InlineData("/th/unsafe/5x5/https://a.example/a b.jpg ?")]
    public void Sign_AUrlWithUnencodedCharacters_GivesAUrlThatAClientDoesNotChange(string text)
    {
        var location = UrlLocation.Split("https://a.example" + text, Owner.PathPrefix);

        var url = Assert.IsType<SigningResult.Done>(UrlSigner.Sign(location, Owner)).Url.Url;

        Assert.Equal(new Uri(url).AbsoluteUri, url);
        Assert.True(Explain(url, null).Valid);
    }

    [Theory]
    [InlineData("original:///a.jpg", "/unsafe/")]
    [InlineData("original:///public/a.jpg", "/public/unsafe/")]
    [InlineData("a.jpg", "/public/unsafe/")]
    public void Locate_ForASource_SelectsAMountThatCanNameIt(string source, string start)
    {
        var mounts = DialectMount.CreateAll(
        [
            new() { Name = "imgproxy" },
            new() { Name = "imgproxy", PathPrefix = "/public", BaseUrl = "original:///public/" },
        ]);
        var dialects = mounts.Select(mount => new OwnerDialect(mount, mount.Apply(ImageUrlRules.Default), _ => true));

        var location = UrlSigner.Locate(new() { Source = source }, new("", Signing, [.. dialects]), null, out _);

        Assert.StartsWith(start, location!.Target, StringComparison.Ordinal);
    }

    [Fact]
    public void SignAndExplain_WithRandomUrls_NeverThrowAndAgree()
    {
        string[] pieces =
        [
            "/", "/", "/", "/img", "/t/", "/th/", "/info", "/plain/", "/unsafe", "https://a.example", "w:5", "pr:", ":",
            "/cdn-cgi/image/", "/_next/image?url=", "&w=640&q=75", "width=5", "5x5", "%", "%3A", "@", "#", "?", " ",
            "é", "https://a\u05D0", "/is/a", "/ix/a", "&s=", "&hmac=",
        ];
        var random = new Random(7);
        for (var i = 0; i < 5_000; i++)
        {
            var text = string.Concat(random.GetItems(pieces, random.Next(9)));

            Assert.NotEmpty(Explain(text, null).Parts);
            if (UrlSigner.Sign(UrlLocation.Split(text, Owner.PathPrefix), Owner) is SigningResult.Done done)
                Assert.True(Explain(done.Url.Url, null).Valid, $"{text} -> {done.Url.Url}");
        }
    }

    [Theory]
    [InlineData("/x/f:png/f:auto/plain/local:///a", "image/webp", ImageFormat.Webp)]
    [InlineData("/x/format:auto/plain/local:///a", "image/avif", ImageFormat.Avif)]
    [InlineData("/x/plain/local:///a@auto", "*/*", ImageFormat.Jpeg)]
    [InlineData("/x/f:auto/f:png/plain/local:///a", "image/webp", ImageFormat.Png)]
    public void FormatAuto_FollowsTheAcceptHeader(string target, string accept, ImageFormat expected)
    {
        var url = ImageUrlReader.Read(target, ImageUrlRules.Default).Value;

        Assert.Equal(expected, url?.ChooseFormat(accept, new(ImageFormat.Jpeg, 9, 9)));
    }

    private static ExplainedUrl Explain(string url, string? baseUrl) =>
        UrlExplanation.Explain(UrlLocation.Split(url, Owner.PathPrefix, baseUrl), Owner, TimeProvider.System);
}
