using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.Transforms;

public sealed class TransformErrorTests
{
    private const string DprAllowed = "a dpr that keeps width and height between 1 and 65535, and padding and "
        + "watermark-margin between 0 and 10000";

    [Theory]
    [InlineData("width", "", "0", "-1", "+1", "65536", "1.5", "1e3", " 1", "1\0", "9999999999", "\u0661")]
    [InlineData("height", "0", "65536", "auto")]
    [InlineData("fit", "", "beside")]
    [InlineData("enlarge", "", "yes", "2")]
    [InlineData("dpr", "0", "0.09", "8.01", "1.123", "1.", ".5", "-1", "1,5")]
    [InlineData("extend", "on")]
    [InlineData("crop", "", "1", "1,2,3", "1,2,3,4,5", "0,1", "1,0", "0%,1", "100.01%,1", "1px,1")]
    [InlineData("crop", "1,2,0,4", "100%,0,1,1", "0,100%,1,1", "-1,0,1,1", "1;2")]
    [InlineData("gravity", "", "middle", "North", "1,2", "50%", "50%,101%", "50%,50%,50%", "1.234%,0%")]
    [InlineData("auto-orient", "none")]
    [InlineData("rotate", "361", "1.234", "--90", "-")]
    [InlineData("flip", "h", "true")]
    [InlineData("trim", "-1", "256", "True", "")]
    [InlineData("padding", "", "1,2,3", "1,2,3,4,5", "-1", "10001", "1,,2,3", "5%")]
    [InlineData("background", "", "red", "12", "12345", "1234567", "##fff", "ggg", "Transparent")]
    [InlineData("blur", "0.29", "1000.01", "1.234", "-1")]
    [InlineData("sharpen", "0.2", "10.01", "true")]
    [InlineData("pixelate", "1", "1001", "2.5")]
    [InlineData("grayscale", "")]
    [InlineData("resampling", "", "best")]
    [InlineData("page", "-1", "100000", "1.5")]
    [InlineData("pages", "0", "101")]
    [InlineData("thumbnail", "yes")]
    [InlineData("unsharp", "1", "0,24", "1,24,never", "1,1001")]
    [InlineData("blur-areas", "5", "5,0,0,1", "0.1,0,0,1,1", "5,0,0,0,1", "5,0,0,1,2", "5,0,0,1,1,")]
    [InlineData("progressive-blur", "5", "5,down,1,0", "5,across,0,1", "5,360,0,1", "101,down,0,1")]
    [InlineData("brightness", "256", "-256", "1.5", "--1")]
    [InlineData("contrast", "-1", "10.1", "NaN")]
    [InlineData("saturation", "", "1.00001")]
    [InlineData("monochrome", "0,fff", "1", "1,red", "1,fffe", "1,fff,000")]
    [InlineData("duotone", "1,000", "1.1,000,fff")]
    [InlineData("colorize", "1", "1,000,keep", "1,transparent")]
    [InlineData("gradient", "1,000", "1,000,down,1,1", "1,000,down,0,1,2")]
    [InlineData("format", "", "psd", "source")]
    [InlineData("or-format", "", "gif", "jpeg,", "auto")]
    [InlineData("max-bytes", "0", "1000000000", "5k")]
    [InlineData("auto-quality", "dssim", "dssim,0", "dssim,1", "dssim,0.02,80,70", "dssim,0.02,", "size,0", "ml,0.02")]
    [InlineData("dpi", "0", "65536")]
    [InlineData("subsampling", "420")]
    [InlineData("quant-table", "9")]
    [InlineData("colors", "3", "512")]
    [InlineData("depth", "16")]
    [InlineData("quality", "0", "101", "high")]
    [InlineData("progressive", "maybe")]
    [InlineData("lossless", "near")]
    [InlineData("effort", "-1", "10")]
    [InlineData("metadata", "all", "none")]
    [InlineData("color", "p3")]
    [InlineData("animation", "last")]
    [InlineData("frames", "0", "100001")]
    public void Parse_WithInvalidValue_ReportsParameterAndAllowedValues(string name, params string[] values)
    {
        foreach (var value in values)
        {
            var refusal = TransformParser.Parse([new(name, value)]).Error;

            Assert.Equal(new TransformError(name, value, TransformParameters.Find(name)!.Allowed), refusal);
        }
    }

    [Theory]
    [InlineData("watermark", "", "none", "http://example.com/logo.png", "sha256:12", "SHA256:")]
    [InlineData("watermark", "text:", "text:\u0001", "text:<i>a</i>", "text:<span font='serif 9'>a</span>",
        "text:<span size='1000000'>a</span>", "text:<span weight='light'>a</span>", "text:<big>a</big>", "text:a<")]
    [InlineData("watermark-size", "0,0", "10", "1001%,0", "a,b")]
    [InlineData("watermark-tiles", "-1,0", "10")]
    [InlineData("watermark-rotate", "360", "45.5")]
    [InlineData("watermark-shadow", "0.1", "101")]
    [InlineData("watermark-wrap", "-1", "1001%", "65536")]
    [InlineData("watermark-gravity", "smart", "0.5,0.5")]
    [InlineData("watermark-opacity", "0", "101")]
    [InlineData("watermark-scale", "0", "101", "50%")]
    [InlineData("watermark-margin", "-1", "10001")]
    public void Parse_WithInvalidWatermarkValue_ReportsParameter(string name, params string[] values) =>
        Parse_WithInvalidValue_ReportsParameterAndAllowedValues(name, values);

    [Theory]
    [InlineData("dpr=2", "dpr", "2", "dpr only together with width, height, padding or watermark-margin")]
    [InlineData("dpr=2&width=40000", "dpr", "2", DprAllowed)]
    [InlineData("dpr=0.1&height=4", "dpr", "0.1", DprAllowed)]
    [InlineData("dpr=2&padding=1,2,3,5001", "dpr", "2", DprAllowed)]
    [InlineData("fit=cover", "fit", "cover",
        "fit=cover, fit=contain or fit=fill only when both width and height are set")]
    [InlineData("fit=cover&width=300", "fit", "cover",
        "fit=cover, fit=contain or fit=fill only when both width and height are set")]
    [InlineData("fit=contain&height=300", "fit", "contain",
        "fit=cover, fit=contain or fit=fill only when both width and height are set")]
    [InlineData("fit=fill&height=300", "fit", "fill",
        "fit=cover, fit=contain or fit=fill only when both width and height are set")]
    [InlineData("fit=scale-down", "fit", "scale-down", "fit=scale-down only when width or height is set")]
    [InlineData("enlarge=1", "enlarge", "1", "enlarge=true only when width or height is set")]
    [InlineData("enlarge=true&fit=scale-down&width=3", "enlarge", "true",
        "fit=inside instead of fit=scale-down to enlarge the image")]
    [InlineData("extend=true", "extend", "true", "extend=true only when width or height is set")]
    [InlineData("gravity=north", "gravity", "north",
        "gravity only together with crop=W,H, fit=cover, fit=contain or extend=true")]
    [InlineData("gravity=smart&crop=1,2,3,4&width=9", "gravity", "smart",
        "gravity only together with crop=W,H, fit=cover, fit=contain or extend=true")]
    [InlineData("watermark-gravity=north", "watermark-gravity", "north",
        "watermark-gravity only together with watermark")]
    [InlineData("watermark-opacity=50", "watermark-opacity", "50", "watermark-opacity only together with watermark")]
    [InlineData("watermark-scale=100", "watermark-scale", "100", "watermark-scale only together with watermark")]
    [InlineData("watermark-margin=1", "watermark-margin", "1", "watermark-margin only together with watermark")]
    [InlineData("watermark-margin=1&watermark=upload", "watermark-margin", "1",
        "watermark-margin only when watermark-gravity is an edge or a corner, such as south-east")]
    [InlineData("quality=80&format=png", "quality", "80",
        "quality only when the output format is jpeg, webp, avif, heic or jxl")]
    [InlineData("quality=80&format=gif", "quality", "80",
        "quality only when the output format is jpeg, webp, avif, heic or jxl")]
    [InlineData("quality=80&format=tiff", "quality", "80",
        "quality only when the output format is jpeg, webp, avif, heic or jxl")]
    [InlineData("quality=80&format=webp&lossless=1", "quality", "80", "either quality or lossless=true, but not both")]
    [InlineData("progressive=1&format=webp", "progressive", "1",
        "progressive=true only when the output format is jpeg, png or gif")]
    [InlineData("progressive=1&format=avif", "progressive", "1",
        "progressive=true only when the output format is jpeg, png or gif")]
    [InlineData("progressive=1&format=tif", "progressive", "1",
        "progressive=true only when the output format is jpeg, png or gif")]
    [InlineData("lossless=1&format=jpg", "lossless", "1",
        "lossless=true only when the output format is png, webp, avif, tiff, heic, jxl, bmp or ico")]
    [InlineData("lossless=1&format=gif", "lossless", "1",
        "lossless=true only when the output format is png, webp, avif, tiff, heic, jxl, bmp or ico")]
    [InlineData("effort=5&format=tiff", "effort", "5",
        "effort only when the output format is jpeg, png, webp, avif, gif, heic or jxl")]
    [InlineData("animation=first&frames=2", "frames", "2", "more than one frame only together with animation=keep")]
    [InlineData("frames=2&format=avif", "frames", "2",
        "more than one frame only when the output format is webp, gif or png")]
    public void Parse_WithConflictingParameters_ReportsRequirement(
        string query, string name, string value, string allowed) =>
        Assert.Equal(new TransformError(name, value, allowed), TransformParser.Parse(query).Error);

    [Theory]
    [InlineData("quality=80&lossless=1&progressive=1&effort=9&frames=2")]
    [InlineData("format=auto&quality=80&lossless=1&progressive=1&effort=9&frames=2")]
    [InlineData("format=jpeg&progressive=1&quality=1&effort=0&animation=first")]
    [InlineData("format=avif&lossless=1&effort=0")]
    [InlineData("dpr=0.1&padding=1")]
    public void Parse_WhenOptionCanHaveEffect_AcceptsOption(string query) =>
        Assert.NotNull(TransformParser.Parse(query).Value?.Transform);
}
