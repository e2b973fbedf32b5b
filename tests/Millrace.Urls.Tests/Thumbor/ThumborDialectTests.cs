using System.Text.Json.Nodes;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;
using Millrace.Urls.Thumbor;

namespace Millrace.Urls.Tests.Thumbor;

public sealed class ThumborDialectTests
{
    private const string Path = "fit-in/300x200/filters:format(webp):quality(70)/example.com/a/photo.jpg";
    private const string Truncated = "vPTrzfu9EVzJmIsVAdFpTBAQb0wu6FEhndXBTDhd";

    private static readonly ThumborDialect Dialect = new();

    // The signatures with the key ACME-SEC are from thumbor's own tests.
    [Theory]
    [InlineData("millrace-example", 0, "/Ja5GrAnQLr2-OJmvBHGOUWyVOzY=/" + Path, true)]
    [InlineData("millrace-example", 0, "/Ja5GrAnQLr2-OJmvBHGOUWyVOzY%3D/" + Path + "?v=2", true)]
    [InlineData("millrace-example", 40, $"/{Truncated}/{Path}", true)]
    [InlineData("ACME-SEC", 0, "/_wIUeSaeHw8dricKG2MGhqu5thk=/smart/image.jpg", true)]
    [InlineData("ACME-SEC", 0, "/lc6e3kkm_2Ww7NWho8HPOe-sqLU=/smart/alabama1_ap620%C3%A9.jpg", true)]
    [InlineData("ACME-SEC", 0, "/_wIUeSaeHw8dricKG2MGhqu5thk=/smart/other.jpg", false)]
    [InlineData("another", 0, "/_wIUeSaeHw8dricKG2MGhqu5thk=/smart/image.jpg", false)]
    [InlineData("millrace-example", 0, $"/{Truncated}/{Path}", false)]
    [InlineData("millrace-example", 40, "/vPTrzfu9/" + Path, false)]
    [InlineData("millrace-example", 0, "/unsafe/" + Path, false)]
    public void Parse_WithSignature_AcceptsOnlyTheRightOne(string key, int length, string target, bool isValid)
    {
        var pair = DialectMount.CreatePair(System.Text.Encoding.UTF8.GetBytes(key));
        var signing = new SigningPolicy([pair], 32) { SignatureLength = length };

        var result = Dialect.Parse(target, signing, DialectTesting.Local);

        Assert.IsType(isValid ? typeof(ParsedImageUrl) : typeof(InvalidSignature), result);
    }

    [Theory]
    [InlineData("/", 0, "Ja5GrAnQLr2-OJmvBHGOUWyVOzY=")]
    [InlineData("/_wIUeSaeHw8dricKG2MGhqu5thk=/", 0, "Ja5GrAnQLr2-OJmvBHGOUWyVOzY=")]
    [InlineData("/unsafe/", 40, Truncated)]
    public void Sign_AddsOrReplacesTheSignature(string start, int length, string signature) => Assert.Equal(
        $"/{signature}/{Path}",
        Dialect.Sign(
            start + Path, new([DialectMount.CreatePair([.. "millrace-example"u8])], 32) { SignatureLength = length }));

    [Theory]
    [InlineData("local:///", "300x200/a%20b%2520.jpg?v=1", "local:///a b%20.jpg")]
    [InlineData("local:///", "300x200/640x480/a.jpg", "local:///640x480/a.jpg")]
    [InlineData("local:///", "stretch/a.jpg", "local:///stretch/a.jpg")]
    [InlineData("local:///", "smart/fit-in/a.jpg", "local:///fit-in/a.jpg")]
    [InlineData("local:///", "https%3A%2F%2Fexample.com%2Fa.jpg%3Fv%3D1", "https://example.com/a.jpg?v=1")]
    [InlineData("", "http:/example.com/a%23b.jpg", "http://example.com/a%23b.jpg")]
    [InlineData("", "300x200/example.com/a.jpg", "https://example.com/a.jpg")]
    [InlineData("https://example.com/p/", "filters:grayscale()/filters:quality(5)/a", "https://example.com/p/a")]
    public void Parse_ResolvesTheSource(string baseUrl, string path, string source) =>
        Assert.Equal(source, Dialect.ReadImage("/unsafe/" + path, new() { BaseUrl = baseUrl }).Source);

    [Theory]
    [InlineData("/unsafe/", "path")]
    [InlineData("/unsafe/300x200/", "source")]
    [InlineData("/unsafe/a%0A.jpg", "source")]
    [InlineData("/unsafe/%2E%2E/a.jpg", "source")]
    [InlineData("/unsafe/%252E%252E/a.jpg", "source")]
    [InlineData("/unsafe/99999999999999999999999999x1/a.jpg", "size")]
    [InlineData("/unsafe/filters:watermark(../b.png,0,0,0)/a.jpg", "watermark")]
    public void Parse_WithInvalidUrl_NamesThePart(string target, string option)
    {
        var result = Dialect.Parse(target, DialectTesting.Unsigned, new() { BaseUrl = "https://example.com/p/" });

        Assert.Equal(option, Assert.IsType<InvalidUrl>(result).Error.Option);
    }

    [Theory]
    [InlineData("format(jpg):quality(70):max_bytes(900)", "format=jpeg&quality=70&max-bytes=900")]
    [InlineData("grayscale():saturation(1.5):strip_exif():strip_icc()", "grayscale=true&saturation=1.5")]
    [InlineData("brightness(20):contrast(100)", "brightness=204&contrast=4")]
    [InlineData("contrast(100):brightness(20)", "brightness=51&contrast=4")]
    [InlineData("blur(50,2):sharpen(2,1.5,true)", "blur=2&sharpen=1.5")]
    [InlineData("background_color(LightGrey)", "background=d3d3d3")]
    [InlineData("rotate(90)", "rotate=270")]
    [InlineData("round_corner(20%7C10,255,0,0)", "corners=20,10,f00")]
    [InlineData("fill(auto,true):round_corner(20,0,0,0,1)", "fill=auto,behind&corners=20,20,transparent")]
    [InlineData("padding(red,1,2):round_corner(4,5,blue)", "fill=f00,behind&padding=2,1&corners=4,5,00f")]
    [InlineData("rgb(20,0,-100):hue(290):invert():saturation(-50)", "rgb=51,0,-255&hue=-70&invert=true&saturation=0.5")]
    [InlineData("modulate(-50,30,20):pixelate()", "contrast=0.5&brightness=-64&saturation=1.3&hue=20&pixelate=10")]
    [InlineData("page(3):bitdepth(3):palette():lossless()", "page=2&frames=1&colors=16&palette=true&lossless=true")]
    [InlineData("autojpg():max_frames(3)", "format=jpeg")]
    [InlineData(
        "watermark(a,repeat,b-5):label(%3C1%3E,0.1,center,30,red)",
        "watermark=upload&watermark-gravity=south-west,0,-5&watermark-repeat=horizontal&watermark-size=own"
        + "&watermark2=text:<span color='%23ff0000'>%26lt;1%26gt;</span>"
        + "&watermark2-gravity=west,10%25,0&watermark2-size=0,30")]
    [InlineData(
        "watermark(logos/b.png,-0,10p,25,30,none)",
        "watermark=upload&watermark-gravity=north-east,0,10%25&watermark-opacity=75&watermark-size=30%25,0")]
    public void Parse_WithFilters_SetsTheTransform(string filters, string query)
    {
        var url = Dialect.ReadImage($"/unsafe/filters:{filters}/a.jpg");

        Assert.Equal(TransformParser.Parse("auto-orient=false&" + query).Value?.Transform, url.Transform);
        Assert.Empty(url.IgnoredOptions);
    }

    [Theory]
    [InlineData("fill(red):blur(6):saturation(10)", "fill=f00,behind&blur=3&saturation=1.1")]
    [InlineData("blur(1,2):contrast(50)", "blur=2&contrast=2.9544")]
    public void Parse_WithImagorFilters_UsesItsFormulas(string filters, string query) => Assert.Equal(
        TransformParser.Parse("auto-orient=false&" + query).Value?.Transform,
        Dialect.ReadImage(
            $"/unsafe/filters:{filters}/a", DialectTesting.Local with { FollowsImagor = true }).Transform);

    [Theory]
    [InlineData("focal(300x50)")]
    [InlineData("focal(0.75x0.5)")]
    [InlineData("focal(0.5x0:1x1)")]
    public void Resolve_WithFocalPointOfImagor_CropsAroundIt(string filter) => Assert.Equal(
        new Extent(250),
        Dialect.ReadImage($"/unsafe/100x100/filters:{filter}/a").ResolveTransform(null, new(ImageFormat.Png, 400, 100))
            .Crop!.X);

    [Theory]
    [InlineData("debug", "debug")]
    [InlineData("trim:bottom-right", "trim:bottom-right")]
    [InlineData("trim/adaptive-fit-in/10x10", "trim")]
    [InlineData("filters:noise(20):grayscale()", "noise(20)")]
    [InlineData("filters:quality(high)", "quality(high)")]
    [InlineData("filters:rotate(45)", "rotate(45)")]
    [InlineData("filters:watermark(a):watermark(b):label(c):watermark(d):watermark(e)", "watermark(e)")]
    public void Parse_WithUnsupportedOption_ReportsIt(string options, string ignored) =>
        Assert.Equal([ignored], Dialect.ReadImage($"/unsafe/{options}/a.jpg").IgnoredOptions);

    [Theory]
    [InlineData(false, 50)]
    [InlineData(true, 200)]
    public void Resolve_WithRotatedSource_FollowsTheOrientationRule(bool respects, int height)
    {
        var url = Dialect.ReadImage("/unsafe/100x0/a", DialectTesting.Local with { RespectsOrientation = respects });

        var transform = url.ResolveTransform(null, new(ImageFormat.Jpeg, 400, 200) { Shape = new(400, 200, 6) });

        Assert.Equal((respects, height), (transform.AutoOrient, transform.Height));
    }

    [Fact]
    public void Layout_WithDifferentFocalBoxes_HasDifferentCacheText() => Assert.NotEqual(
        Dialect.ReadImage("/unsafe/9x9/filters:focal(0x0:2x2)/a").Layout!.ToString(),
        Dialect.ReadImage("/unsafe/9x9/filters:focal(0x0:2x4)/a").Layout!.ToString());

    [Fact]
    public void Meta_ListsTheOperations()
    {
        var result = Dialect.Parse(
            "/unsafe/meta/10x0:410x200/-100x100/right/a%20b.jpg", DialectTesting.Unsigned, DialectTesting.Local);

        var json = Assert.IsType<ParsedInfoUrl>(result).Url.Report!.Write(new(ImageFormat.Gif, 600, 300, 2), 1);

        var expected = """
            {"thumbor": {
              "source": {"url": "a b.jpg", "width": 600, "height": 300, "frameCount": 2},
              "operations": [
                {"type": "crop", "left": 10, "top": 0, "right": 410, "bottom": 200},
                {"type": "crop", "left": 200, "top": 0, "right": 400, "bottom": 200},
                {"type": "resize", "width": 100, "height": 100},
                {"type": "flip_horizontally"}],
              "target": {"width": 100, "height": 100},
              "focal_points": [{"x": 400, "y": 100, "z": 1, "height": 1, "width": 1, "origin": "alignment"}]}}
            """;
        Assert.Equal(JsonNode.Parse(expected)!.ToJsonString(), JsonNode.Parse(json)!.ToJsonString());
    }
}
