using System.Text;
using CsCheck;
using Millrace.Imaging.Tests;
using Millrace.Imaging.Tests.Transforms;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Tests.Imgproxy;

public sealed class ImageUrlFuzzTests
{
    // A fixed seed makes failures reproducible.
    private const string Seed = "0N0XIzNsQ0O2";

    private static readonly ImageUrlRules Rules = new()
    {
        Presets = new Dictionary<string, string>
        {
            ["default"] = "q:80",
            ["a"] = "w:300/pr:b:a",
            ["b"] = "pr:a:a:b/h:200/rt:fill",
        },
        SourceKey = SourceKey.Parse(new string('a', 64)),
        BaseUrl = "https://example.com/",
        Replacements = [new SourceReplacement(new SourcePattern("local://*/"), "s3://${1}/")],
    };

    [Theory]
    [InlineData(20_000)]
    [InlineData(10_000_000, Traits = ["Length", "long"])]
    public void Read_WithRandomTarget_ReturnsEitherUrlOrError(int targets) =>
        ImageUrlGen.Target.Sample(Check, iter: targets, seed: Seed, threads: targets > 20_000 ? -1 : 1);

    [Fact]
    public void Read_WithArbitraryText_NeverThrows() =>
        Gen.OneOf(Gen.String, Gen.String["/:@.%3A01abwhrsplain"]).Sample(Check, iter: 20_000, seed: Seed, threads: 1);

    [Fact]
    public void Read_WithFuzzSeeds_NeverThrows() =>
        Assert.All(Corpus.FuzzSeeds("pictureurl"), seed => Check(Encoding.UTF8.GetString(seed)), throwIfEmpty: true);

    [Fact]
    public void Read_WithAnyTransformAsPreset_ReturnsThatTransform() => TransformGen.Query.Sample(query =>
    {
        if (TransformParser.Parse(query).Value?.Transform is not { Watermark: null } transform || query.Length == 0)
            return;
        var rules = new ImageUrlRules { Presets = new Dictionary<string, string> { ["a"] = query } };

        var reading = ImageUrlReader.Read("/s/pr:a/plain/https://a/b", rules);

        var metadata = transform.Metadata == MetadataPolicy.Strip ? MetadataPolicy.Copyright : transform.Metadata;
        Assert.Equal(transform.WithUrlCentering() with { Metadata = metadata }, reading.Value?.Transform);
    }, iter: 5_000, seed: Seed, threads: 1);

    private static void Check(string target)
    {
        var reading = ImageUrlReader.Read(target, Rules);
        Assert.True(reading.Value is null ^ reading.Error is null);
        Assert.NotNull(reading.Value?.ToString() ?? reading.Error?.ToString());
        if (SignedPath.Read(target) is { } path)
        {
            var info = InfoUrlReader.Read(path, Rules);
            Assert.True(info.Value is null ^ info.Error is null);
        }
        if (reading.Value is not { } url) return;
        // Every transform that a URL can express must also be a valid API transform.
        Assert.Equal(url.Transform, TransformParser.Parse(url.Transform.ToString()).Value?.Transform);
        var mended = SignedPath.Read(target, Rules.PathPrefix)!.Value.Path;
        Assert.Equal(mended, SignedPath.Read("/s" + mended)?.Path);
    }
}
