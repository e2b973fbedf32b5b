using Millrace.Imaging.Tests.Transforms;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;

namespace Millrace.Urls.Tests.Imgproxy;

/// <summary>Fails when a transform parameter is lost between a query-string preset and the parsed URL.</summary>
public sealed class PresetCompletenessTests
{
    // page:0 changes nothing, but the preset is then merged into an existing transform instead of replacing it.
    [Theory]
    [InlineData("preset:example")]
    [InlineData("page:0/preset:example")]
    public void Read_WithAnyParameterInAPreset_KeepsTheParameter(string options) => Assert.All(
        TransformExamples.All.Where(example => !HasImageAmongWatermarks(example.Transform)),
        example =>
        {
            // Unlike the API, image URLs keep the copyright fields by default.
            var expected = example.Transform.Metadata == MetadataPolicy.Strip
                ? example.Transform with { Metadata = MetadataPolicy.Copyright }
                : example.Transform;

            Assert.Equal(expected.WithUrlCentering(), Read(options, example.Query));
        });

    [Theory]
    [InlineData("trim:5:fff:1:1", "trim=10", "trim=10")]
    [InlineData("jpeg_options:0:0:1", "quant-table=3", "quant-table=3")]
    [InlineData("brightness:5/blur:2", "contrast=2", "blur=2&brightness=5&contrast=2")]
    public void Read_WithAPresetAfterOptions_ReplacesOnlyTrimAndJpegAsGroups(
        string options, string preset, string expected) =>
        Assert.Equal(expected, Read($"keep_copyright:0/{options}/preset:example", preset)?.ToString());

    [Theory]
    [InlineData("wm:0.2:no/wmr:9/preset:example", "watermark=text:a&watermark-scale=5&watermark2=text:b")]
    [InlineData("preset:example/wmt:Yw", "watermark=text:c&watermark-scale=5&watermark2=text:b")]
    [InlineData("preset:example/wm:0.5", "watermark=text:a&watermark-opacity=50&watermark-size=own")]
    [InlineData("preset:example/wm:0", "")]
    public void Read_WithWatermarksInAPreset_AppliesOptionsFromLeftToRight(string options, string expected) =>
        Assert.Equal(
            TransformParser.Parse(expected).Value!.Transform.Watermark,
            Read(options, "watermark=text:a&watermark-scale=5&watermark2=text:b")!.Watermark);

    [Fact]
    public void Read_WithAnImageAmongSeveralWatermarks_IsRejected() =>
        Assert.Null(Read("preset:example", "watermark=upload&watermark2=upload"));

    private static bool HasImageAmongWatermarks(Transform transform) =>
        transform.HasImageWatermark() && transform.Watermark!.Next is not null;

    private static Transform? Read(string options, string preset)
    {
        var rules = new ImageUrlRules { Presets = new Dictionary<string, string> { ["example"] = preset } };
        return ImageUrlReader.Read($"/s/{options}/plain/https://example.com/a.jpg", rules).Value?.Transform;
    }
}
