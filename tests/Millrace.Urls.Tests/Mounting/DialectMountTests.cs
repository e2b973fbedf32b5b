using Millrace.Imaging.Dialects;
using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Tests.Mounting;

public sealed class DialectMountTests
{
    private static readonly SigningPolicy Unsigned = new([], 32) { AllowsUnsigned = true };
    private static readonly DialectSettings Imgproxy = new() { Name = "imgproxy" };

    [Theory]
    [InlineData("imgproxy", "w rs=fill:3:2", "/_/width:3/resize:fill:3:2/plain/a", null)]
    [InlineData("imgproxy", "w rs=fill:3:2", "/_/rs:fill:3:2:1/plain/a", "resize")]
    [InlineData("imgproxy", "width", "/_/w:3/cb:1/plain/a", "cachebuster")]
    [InlineData("imgproxy", "width", "/_/raw:1/plain/a", "raw")]
    [InlineData("imgproxy", "width", "/info/_/plain/a", "info")]
    [InlineData("cloudflare", "width fit=cover", "/cdn-cgi/image/w=3,fit=cover,unknown=1/a", null)]
    [InlineData("cloudflare", "width", "/cdn-cgi/image/w=3,brightness=1.1/a", "brightness")]
    [InlineData("cloudflare", "metadata=none", "/cdn-cgi/image/metadata=keep/a", "metadata")]
    [InlineData("thumbor", "size align=top blur=2", "/unsafe/3x2/top/filters:blur(2)/a", null)]
    [InlineData("thumbor", "size blur=2", "/unsafe/3x2/filters:blur(3)/a", "blur")]
    [InlineData("thumbor", "size", "/unsafe/1x1:9x9/3x2/a", "crop")]
    [InlineData("nextjs", "w", "/_next/image?w=64&q=75&url=/%C3%A9%20(1)@2x.jpg", null)]
    [InlineData("nextjs", "w", "/_next/image?w=64&q=75&url=/a%3Fx=1", "source")]
    [InlineData("nextjs", "w", "/_next/image?w=64&q=75&url=/a//b", "source")]
    [InlineData("nextjs", "w", "/_next/image?w=64&q=75&url=/%2561", "source")]
    [InlineData("nextjs", "w", "/_next/image?w=64&q=75&url=https://A.example/a", "source")]
    [InlineData("nextjs", "w", "/_next/image?w=64&q=75&url=https://a.example/a%231", "source")]
    [InlineData("cloudflare", "format", "/cdn-cgi/image/f=json/a?x=1", "source")]
    public void Parse_WithRestrictions_RejectsOtherVariants(string dialect, string options, string url, string? error)
    {
        var settings = new DialectSettings { Name = dialect, Options = options.Split(' '), PlainSources = true };
        var mount = DialectMount.CreateAll([settings]).Single();

        var result = mount.Parse(url, Unsigned, mount.Apply(new ImageUrlRules { BaseUrl = "https://a.example/" }));

        Assert.Equal((error, error is null), ((result as InvalidUrl)?.Error.Option, result is ParsedImageUrl));
    }

    [Theory]
    [InlineData("640", "w:640", true)]
    [InlineData("640", "w:320/dpr:2", true)]
    [InlineData("640", "w:640/dpr:2", false)]
    [InlineData("640", "s:640:480", false)]
    [InlineData("640", "q:70", false)]
    [InlineData("640", "w:640/raw:1", false)]
    [InlineData("640", "w:640/z:2", false)]
    [InlineData("640", "w:640/pd:500", false)]
    [InlineData("640", "w:640/mh:5000", false)]
    [InlineData("640x*", "s:640:481", true)]
    [InlineData("640x*", "w:640", true)]
    [InlineData("640x480", "rs:fill:640:480", true)]
    [InlineData("640x480", "rs:fill:480:640", false)]
    [InlineData("x480", "h:480", true)]
    [InlineData("original", "q:70", true)]
    [InlineData("original", "dpr:8/el:1", false)]
    [InlineData("300x200", "rs:fill:300:200/dpr:8", false)]
    [InlineData("600x400", "rs:fill:300:200/dpr:2", true)]
    [InlineData("640", "w:640/skp:jpg", false)]
    public void Parse_WithAllowedSizes_AcceptsOnlyThose(string size, string options, bool isAllowed) =>
        Assert.Equal(isAllowed, Parse(Imgproxy with { Sizes = [size] }, options) is ParsedImageUrl);

    [Theory]
    [InlineData("thumbor", "/unsafe/640x0/a.jpg", true)]
    [InlineData("thumbor", "/unsafe/640xorig/a.jpg", false)]
    [InlineData("cloudflare", "/cdn-cgi/image/width=640/a.jpg", true)]
    [InlineData("cloudflare", "/cdn-cgi/image/width=640,fit=scale-up/a.jpg", false)]
    public void Parse_WithAllowedWidth_RejectsTheSizeOfTheSource(string dialect, string target, bool isAllowed)
    {
        var mount = DialectMount.CreateAll([new() { Name = dialect, Sizes = ["640"] }]).Single();

        Assert.Equal(isAllowed, mount.Parse(target, Unsigned, new() { BaseUrl = "local:///" }) is ParsedImageUrl);
    }

    [Fact]
    public void Apply_WithOwnKey_RequiresSignaturesOnAnUnsignedServer() => Assert.False(
        DialectMount.CreateAll([new() { Name = "thumbor", Key = "secret" }]).Single().Apply(Unsigned).AllowsUnsigned);

    [Theory]
    [InlineData("q:70", true)]
    [InlineData("w:5", true)]
    [InlineData("q:71", false)]
    [InlineData("fq:webp:71", false)]
    public void Parse_WithAllowedQualities_AcceptsOnlyThose(string options, bool isAllowed) =>
        Assert.Equal(isAllowed, Parse(Imgproxy with { Qualities = [70] }, options) is ParsedImageUrl);

    [Fact]
    public void Check_WithInvalidSettings_ReturnsAnError()
    {
        DialectSettings[] invalid =
        [
            new(), Imgproxy with { PathPrefix = "img" }, Imgproxy with { PathPrefix = "/img/" },
            Imgproxy with { PathPrefix = "/v1" }, Imgproxy with { PathPrefix = "/t/anna" },
            Imgproxy with { Host = "a.example:80" }, Imgproxy with { BaseUrl = "example.com" },
            Imgproxy with { Sources = [""] }, Imgproxy with { Sizes = ["0"] }, Imgproxy with { Sizes = ["1x2x3"] },
            Imgproxy with { Sizes = [null!] }, Imgproxy with { Qualities = [101] },
            Imgproxy with { AutoFormats = ["svg"] }, Imgproxy with { Ttl = TimeSpan.FromSeconds(-1) },
            Imgproxy with { Key = "secret" }, new() { Name = "nextjs", Key = "secret" },
        ];

        Assert.All(invalid, settings => Assert.NotNull(DialectSettingsCheck.Check([settings])));
        Assert.NotNull(DialectSettingsCheck.Check([Imgproxy, Imgproxy with { PathPrefix = "" }]));
        Assert.Null(DialectSettingsCheck.Check([Imgproxy, new() { Name = "nextjs", BaseUrl = "local:///" }]));
    }

    [Fact]
    public void GetExample_OfEveryDialect_IsAcceptedOnceItIsSigned() => Assert.All(UrlDialects.All, dialect =>
    {
        var signing = new SigningPolicy([new("a", "6b6579", "00")], 32);
        var rules = new ImageUrlRules { BaseUrl = "local:///" };
        var example = dialect.GetExample("a%20b/c.jpg");

        var signed = Assert.IsType<ParsedImageUrl>(dialect.Parse(dialect.Sign(example, signing), signing, rules));

        Assert.Equal("local:///a b/c.jpg", signed.Url.Source);
        Assert.Equal(dialect.HasSignatures, dialect.Parse(example, signing, rules) is InvalidSignature);
    });

    private static UrlParseResult Parse(DialectSettings settings, string options) => DialectMount.CreateAll([settings])
        .Single().Parse($"/unsafe/{options}/plain/local:///a.jpg", Unsigned, ImageUrlRules.Default);
}
