using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Cloudflare;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Tests;

/// <summary>Tests unusual spellings and combinations that the replaced servers accept.</summary>
public sealed class ReplacedServerTests
{
    private static readonly ImgproxyDialect Imgproxy = new();

    [Theory]
    [InlineData("/w:150", "w:150")]
    [InlineData("", "w:0")]
    [InlineData("f:webp/webpo:lossy:true", "f:webp")]
    [InlineData("f:webp/webpo:lossless/webpo::1:photo", "f:webp/webpo:lossless")]
    [InlineData("fq:jpeg:0", "q:0")]
    [InlineData("aq:none:0.03:50:90/aq:dssim", "aq:dssim:0.03:50:90")]
    [InlineData("aq:size:9000:10/aq::::60", "aq:size:9000:10:60")]
    [InlineData("aq:size:9000/aq:dssim", "aq:dssim")]
    [InlineData("aq:dssim:0.02:70:80/aq:dssim:::50", "aq:dssim:0.02::50")]
    public void Imgproxy_WithAnotherSpelling_GivesTheSameTransform(string options, string plain) =>
        Assert.Equal(Read(plain).ResolveFor(300, 200), Read(options).ResolveFor(300, 200));

    [Theory]
    [InlineData("c:200:100:nowe/rot:90", 200, 100)]
    [InlineData("c:200:200/car:2/rot:270", 200, 100)]
    [InlineData("w:100/pd:3/dpr:1.5", 158, 108)]
    [InlineData("w:100/pd:5/dpr:1.5", 166, 116)]
    public void Imgproxy_GivesItsSize(string options, int width, int height) =>
        Assert.Equal((width, height), Read(options).GetSize(300, 200));

    [Theory]
    [InlineData("crop=10,20,30,40&rotate=90")]
    [InlineData("crop=30,40&crop-ratio=1.5&gravity=north,5,6&rotate=270&flip=horizontal")]
    [InlineData("crop=30,40&gravity=east&rotate=270")]
    public void CropOfATransform_KeepsItsAreaAsAPresetAndAsOptions(string query)
    {
        var transform = TransformParser.Parse(query + "&centering=imgproxy").Value!.Transform;
        var rules = DialectTesting.Local with { Presets = new Dictionary<string, string> { ["p"] = query } };
        var written = UrlOptionWriter.Write(transform);

        Assert.Empty(written.Unsupported);
        Assert.All(
            [Read("c:1:1/pr:p", rules), Read(string.Join('/', written.Options))],
            url => Assert.Equal(
                Geometry.GetCropRegion(transform, 300, 200), Geometry.GetCropRegion(url.Transform, 300, 200)));
    }

    [Theory]
    [InlineData("/w:150/plain/a", true)]
    [InlineData("//w:150/plain/a", true)]
    [InlineData("/w:151/plain/a", false)]
    public void Imgproxy_WithADoubledSlash_AcceptsTheSignatureOfEitherPath(string path, bool isValid)
    {
        var signing = new SigningPolicy([new("a", "01", "02")], 32);
        var target = $"/{UrlSignature.Sign(path, signing.Pairs[0], 32)}//w:150/plain/a";

        Assert.Equal(isValid, Imgproxy.Parse(target, signing, DialectTesting.Local) is ParsedImageUrl);
    }

    [Fact]
    public void AutoQuality_ForAvif_HasTheRangeOfImgproxy() =>
        Assert.Equal((60, 65), EncodingDefaults.QualityRange(ImageFormat.Avif));

    [Theory]
    [InlineData("width=-,quality=85", "quality=85")]
    [InlineData("w=100,h=-", "w=100")]
    [InlineData("w=100,h=auto", "w=100")]
    [InlineData("format=auto,quality=auto", "format=auto")]
    public void Cloudflare_WithAPlaceholder_UsesTheDefault(string options, string plain) => Assert.Equal(
        new CloudflareDialect().ReadImage($"/cdn-cgi/image/{plain}/a").Transform,
        new CloudflareDialect().ReadImage($"/cdn-cgi/image/{options}/a").Transform);

    private static ImageUrl Read(string options, ImageUrlRules? rules = null) =>
        Imgproxy.ReadImage($"/unsafe/{options}/plain/a", rules);
}
