using Millrace.Imaging.Tests.Transforms;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;

namespace Millrace.Urls.Tests.Imgproxy;

public sealed class UrlOptionWriterTests
{
    [Theory]
    [InlineData("", "")]
    [InlineData("width=300&height=200&fit=cover&gravity=smart&format=webp", "w:300/h:200/rt:fill/g:sm/f:webp")]
    [InlineData("width=300&height=200&fit=contain&background=ff000080", "w:300/h:200/bg:ff0000/ex:1/bga:0.502")]
    [InlineData("width=100&dpr=2&format=auto", "w:200/f:auto")]
    [InlineData("crop=10%25,0,80%25,100%25", "c:0.8:0/g:nowe:0.1:0")]
    [InlineData("grayscale=true", "sa:0")]
    [InlineData("format=jpeg&progressive=true", "f:jpg/jpgo:1:0:0:0:0:0")]
    [InlineData(
        "watermark=text:Hi&watermark-gravity=south-east&watermark-margin=8&watermark-scale=20",
        "wm:1:soea:8:8:0.2/wmt:SGk")]
    public void Write_WithSupportedParameters_ReturnsTheirOptions(string query, string expected)
    {
        var written = Write(query);

        Assert.Equal(expected, string.Join('/', written.Options));
        Assert.Empty(written.Unsupported);
    }

    [Theory]
    [InlineData("width=10&effort=2", "effort")]
    [InlineData("format=avif&lossless=true", "lossless")]
    [InlineData("frames=5", "frames")]
    public void Write_WithAParameterThatUrlsLack_NamesTheParameter(string query, string parameter) =>
        Assert.Equal([parameter], Write(query).Unsupported);

    // A new parameter fails this test until it has a URL option or is added to the list.
    [Fact]
    public void Write_WithTheExampleOfEveryParameter_SupportsAllButTheKnownExceptions()
    {
        var unsupported = TransformExamples.All.SelectMany(
            example => UrlOptionWriter.Write(example.Transform).Unsupported);

        Assert.Equal(
            "corners effort extend face-zoom fill fit frames hue invert lossless on-damage or-format or-source "
            + "palette rgb subsampling trim-margin watermark-gravity watermark-repeat watermark-wrap watermark2 "
            + "watermark2-rotate",
            string.Join(" ", unsupported.Distinct().Order(StringComparer.Ordinal)));
    }

    private static WrittenUrlOptions Write(string query) =>
        UrlOptionWriter.Write(TransformParser.Parse(query).Value!.Transform);
}
