using Millrace.Imaging.Dialects;
using Millrace.Imaging.Formats;
using Millrace.Urls.ImageSharp;
using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Tests.Queries;

/// <summary>The geometry is compared with ImageSharp in <c>ImageSharpOracleTests</c>.</summary>
public sealed class ImageSharpDialectTests
{
    // "millrace-example" in Base64.
    private const string Key = "bWlsbHJhY2UtZXhhbXBsZQ==";
    private const string Token = "&hmac=abeb5af067a4a7c9b7205bd06518f1324cd48a0ba26b223fae695552d141caec";
    private const string Commands = "rxy=0.5,0.25&width=300&height=200&format=webp";

    private static readonly ImageSharpDialect Dialect = new();

    [Theory]
    [InlineData(Key, "/media/AB12/Photo.jpg?" + Commands + "&v=1db0" + Token, true)]
    [InlineData(Key, "/media/%61b12/photo.jpg?x&RXY=0.5%2C0.25&width=9&height=200&format=webp&width=300" + Token, true)]
    [InlineData("AQIDBAU=",
        "/testimage.png?width=50&hmac=54edff059ad28d0f0ec2494de1dce0e6152e8d26e53e2efb249cdae93e30acbc", true)]
    [InlineData(Key, "/media/ab12/photo.jpg?v=2", false)]
    [InlineData(Key, "/media/ab12/photo.jpg?" + Commands, false)]
    [InlineData(Key, "/media/ab12/other.jpg?" + Commands + Token, false)]
    [InlineData(Key, "/media/ab12/photo.jpg?" + Commands + "&cc=0.1,0,0,0" + Token, false)]
    [InlineData(Key, "/media/ab12/photo.jpg?" + Commands + Token + "&WIDTH=3000", false)]
    [InlineData(Key, "/media/ab12/photo.jpg?width=300&rxy=0.5,0.25&height=200&format=webp" + Token, false)]
    [InlineData("AQIDBAU=", "/media/ab12/photo.jpg?" + Commands + Token, false)]
    public void Parse_WithKey_AcceptsOnlyTheRightSignature(string key, string target, bool isValid) => Assert.IsType(
        isValid ? typeof(ParsedImageUrl) : typeof(InvalidSignature), Parse(new() { Key = key }, target));

    [Fact]
    public void Parse_UnderPathPrefix_AcceptsASignatureOfTheWholePath() => Assert.IsType<ParsedImageUrl>(
        Parse(new() { Key = Key, PathPrefix = "/media" }, "/ab12/photo.jpg?" + Commands + Token));

    [Fact]
    public void Parse_WithoutCommands_NeedsASignatureIfTheMountUsesTheOwnersPairs() =>
        Assert.IsType<InvalidSignature>(Parse(new(), "/photo.jpg"));

    [Fact]
    public void Settings_WithAKeyThatIsNotBase64_AreRejected() =>
        Assert.NotNull(DialectSettingsCheck.Check([new() { Name = "imagesharp", Key = "not Base64!" }]));

    [Theory]
    [InlineData("WIDTH=100&Height=100&RMODE=Max&v=1&rnd=2", 100, 50, "")]
    [InlineData("width=400&height=100&rmode=min", 200, 100, "")]
    [InlineData("width=99.6&height=-5", 100, 50, "")]
    [InlineData("width=5&width=100&height=100&rmode=manual", 100, 100, "")]
    [InlineData("width=100&height=100&rmode=other&mode=max", 100, 100, "ignored-rmode ignored-mode")]
    [InlineData("width=wide&format=xyz&quality=50", 1000, 500, "ignored-width ignored-format")]
    [InlineData("cc=0.0000000000000001263187085796,0.1,0.5,1E-16", 500, 450, "")]
    [InlineData("cc=0.6,0,0.6,0&compand=true&orient=false", 1000, 500, "ignored-cc ignored-compand ignored-orient")]
    [InlineData("width=100&height=100&cc=0.5,0,0,0", 50, 100, "")]
    [InlineData("width=100&height=100&rmode=pad&cc=0.5,0,0,0", 100, 100, "ignored-order")]
    public void Parse_IsLenient_AndReportsWhatItIgnores(string query, int width, int height, string warnings)
    {
        var url = Dialect.ReadImage("/a.jpg?" + query);

        Assert.Equal(((width, height), warnings), (url.GetSize(1000, 500), string.Join(' ', url.Warnings)));
    }

    [Theory]
    [InlineData("a.jpg?", "000000")]
    [InlineData("a.jpg?format=png&", "00000000")]
    [InlineData("a.png?format=JPG&", "000000")]
    [InlineData("a.jpg?rcolor=255,0,0,128&", "800000")]
    [InlineData("a.png?rcolor=%23f00&", "ff0000")]
    public void Padding_IsBlackOnlyInAJpeg(string start, string color) => Assert.Equal(
        color, Dialect.ReadImage($"/{start}width=9&height=9&rmode=pad").ResolveFor(20, 10).Fill?.ToString());

    [Theory]
    [InlineData("width=9", ImageFormat.Jpeg, 75)]
    [InlineData("quality=60&format=webp", ImageFormat.Webp, 60)]
    [InlineData("format=avif&quality=80", ImageFormat.Avif, 64)]
    [InlineData("format=png&quality=80", ImageFormat.Png, null)]
    public void FormatAndQuality_SelectTheEncoder(string query, ImageFormat format, int? quality)
    {
        var transform = Dialect.ReadImage("/a.jpg?" + query).ResolveFor(20, 10);

        Assert.Equal((format, quality), (transform.Format.Explicit, transform.Quality));
    }

    [Theory]
    [InlineData("/a.jpg?width=64&v=1&other=2", true)]
    [InlineData("/a.jpg?width=64&rmode=MAX", false)]
    [InlineData("/a.jpg?width=64&rmode=max", true)]
    [InlineData("/a.jpg?width=65", false)]
    [InlineData("/a.jpg?width=64&bgcolor=red", false)]
    [InlineData("/a.jpg", false)]
    [InlineData("/x/../a.jpg?width=64", false)]
    public void Parse_OnARestrictedMount_AcceptsOnlyWhatIsListed(string target, bool isValid) => Assert.IsType(
        isValid ? typeof(ParsedImageUrl) : typeof(InvalidUrl),
        Parse(new() { AllowUnsigned = true, Sizes = ["64"], Options = ["width", "rmode=max"] }, target));

    private static UrlParseResult Parse(DialectSettings settings, string target)
    {
        var mount = DialectMount.CreateAll([settings with { Name = "imagesharp" }]).Single();
        var signing = mount.Apply(new SigningPolicy([new("one", "aa", "bb")], 32));
        return mount.Parse(target, signing, mount.Apply(DialectTesting.Local));
    }
}
