using System.Text;
using CsCheck;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Tests;
using Millrace.Imaging.Transforms;
using Millrace.Urls.NextJs;

namespace Millrace.Urls.Tests.NextJs;

public sealed class NextJsDialectTests
{
    private const string Site = "https://site.example/";

    private static readonly string[] Fragments =
    [
        "&url=", "&w=", "&q=", "%2F", "/", "//", "https://", "a.jpg", "%25", "%", "%0A", "%FF", "+", "?", "#", "64",
        "0", "99999999999", "_next/image", "..", "\\", "\0", "\ud800", "=", "&",
    ];

    [Theory]
    [InlineData(ImageFormat.Tiff)]
    [InlineData(ImageFormat.Heic)]
    [InlineData(ImageFormat.Jxl)]
    public void Parse_ConvertsSourcesThatBrowsersCannotShow(ImageFormat format)
    {
        var url = Read("url=/a&w=64&q=75", new() { BaseUrl = Site });
        var source = new ImageHeader(format, 600, 400);

        Assert.False(url.SourceFormats!.IsUnprocessed(source));
        Assert.Equal(ImageFormat.Webp, url.ChooseFormat("image/webp,*/*", source));
        Assert.True(url.ChooseFormat("*/*", source) is ImageFormat.Jpeg or ImageFormat.Png);
    }

    [Theory]
    [InlineData("%2Fa%2520b.jpg%3Fv%3D1", Site, Site + "a%20b.jpg?v=1")]
    [InlineData("%2Fa%2520b.jpg%3Fv%3D1", "local:///", "local:///a b.jpg")]
    [InlineData("/a+b%2B.jpg", "s3://bucket", "s3://bucket/a b+.jpg")]
    [InlineData("/a+b%2B.jpg", Site, Site + "a%20b%2B.jpg")]
    [InlineData("%2Fmy%20photo%20(1).jpg", Site, Site + "my%20photo%20(1).jpg")]
    [InlineData("https%3A%2F%2Fcdn.example%2Fa.jpg", "", "https://cdn.example/a.jpg")]
    public void Parse_ResolvesTheSource(string url, string baseUrl, string source) =>
        Assert.Equal(source, Read($"url={url}&w=64&q=75", new() { BaseUrl = baseUrl }).Source);

    [Theory]
    [InlineData("w=64&q=75", "url")]
    [InlineData("url=/a&url=/b&w=64&q=75", "url")]
    [InlineData("url=a.jpg&w=64&q=75", "url")]
    [InlineData("url=//other.example/a.jpg&w=64&q=75", "url")]
    [InlineData("url=local:///a.jpg&w=64&q=75", "url")]
    [InlineData("url=/a%0Ab&w=64&q=75", "url")]
    [InlineData("url=/_next/%2569mage?url=a&w=64&q=75", "url")]
    [InlineData("url=" + Site + "_next/image&w=64&q=75", "url")]
    [InlineData("url=/a&w=0&q=75", "w")]
    [InlineData("url=/a&w=64.0&q=75", "w")]
    [InlineData("url=/a&w=64%00&q=75", "w")]
    [InlineData("url=/a&w=64", "q")]
    [InlineData("url=/a&w=64&q=101", "q")]
    public void Parse_InvalidParameter_NamesIt(string query, string name) =>
        Assert.Equal(name, Assert.IsType<InvalidUrl>(Parse("/_next/image?" + query, Site)).Error.Option);

    [Theory]
    [InlineData(ImageFormat.Jpeg, "image/avif,image/webp", "width=64&format=avif&quality=44")]
    [InlineData(ImageFormat.Png, "image/webp", "width=64&format=webp&quality=70")]
    [InlineData(ImageFormat.Png, "*/*", "width=64&format=png")]
    [InlineData(ImageFormat.Webp, "image/*", "width=64&format=jpeg&quality=70")]
    public void ResolveTransform_FollowsTheAcceptHeader(ImageFormat source, string accept, string transform)
    {
        var url = Read("url=/a&w=64&q=70&dpl=1", new()
        {
            BaseUrl = Site,
            AutoFormats = [ImageFormat.Avif, ImageFormat.Webp],
        });

        Assert.Equal(transform, url.ResolveTransform(accept, new(source, 100, 100)).ToString());
        Assert.Equal(["dpl"], url.IgnoredOptions);
    }

    [Theory]
    [InlineData("/a.jpg", 60, 14_400, "must-revalidate")]
    [InlineData("/a.jpg", 20_000, 20_000, "must-revalidate")]
    [InlineData("/_next/static/media/a.1f2e.jpg", 0, 315_360_000, "immutable")]
    public void GetCachePolicy_UsesTheLongerLifetime(string path, int sourceSeconds, int seconds, string directive)
    {
        var url = Read($"url={path}&w=64&q=75", new() { BaseUrl = Site });

        var policy = new NextJsDialect().GetCachePolicy(url, ttl: null, TimeSpan.FromSeconds(sourceSeconds));

        Assert.Equal(new CachePolicy(TimeSpan.FromSeconds(seconds), directive), policy);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Parse_SvgSource_IsRejectedOrSanitized(bool allowsSvg)
    {
        var url = Read("url=/a.svg&w=64&q=75", new() { BaseUrl = Site, AllowsSvg = allowsSvg });

        Assert.NotEqual(allowsSvg, url.SourceFormats!.Rejected.Contains(ImageFormat.Svg));
        Assert.Equal(ImageFormat.Svg, url.ResolveTransform("image/webp", new(ImageFormat.Svg, 9, 9)).Format);
    }

    [Fact]
    public void Parse_WithRandomTargetsAndFuzzSeeds_NeverThrows()
    {
        var text = Gen.OneOf(Fragments).Array[0, 5].Select(parts => string.Concat(parts));
        Gen.Select(text, text, (url, rest) => $"/_next/image?w=64&q=75&url=/{url}{rest}")
            .Sample(Check, iter: 10_000, seed: "0N0XIzNsQ0O2", threads: 1);
        Assert.All(Corpus.FuzzSeeds("nextjs"), seed => Check(Encoding.UTF8.GetString(seed)), throwIfEmpty: true);
    }

    private static void Check(string target)
    {
        foreach (var baseUrl in (string[])[Site, "local:///"])
        {
            if (Parse(target, baseUrl) is not ParsedImageUrl { Url: var url }) continue;
            Assert.DoesNotContain(url.Source, char.IsControl);
            Assert.Equal(url.Transform, TransformParser.Parse(url.Transform.ToString()).Value?.Transform);
        }
    }

    private static UrlParseResult Parse(string target, string baseUrl) =>
        new NextJsDialect().Parse(target, new([], 32), new() { BaseUrl = baseUrl });

    private static ImageUrl Read(string query, ImageUrlRules rules) =>
        Assert.IsType<ParsedImageUrl>(new NextJsDialect().Parse("/_next/image?" + query, new([], 32), rules)).Url;
}
