using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;

namespace Millrace.Urls.Tests.Imgproxy;

public sealed class ImageUrlRulesTests
{
    private const string Photo = "/plain/https://example.com/a.jpg";

    [Fact]
    public void Read_WithDefaultPreset_AppliesPresetBeforeUrlOptions()
    {
        var rules = Presets(("default", "w:100/q:50"), ("thumb", "rs:fill:30:20"));

        Assert.Equal((100, null, 50), GetSizeAndQuality(Read("/s" + Photo, rules)));
        Assert.Equal((100, null, 70), GetSizeAndQuality(Read("/s/q:70" + Photo, rules)));
        Assert.Equal((30, 20, 50), GetSizeAndQuality(Read("/s/pr:thumb" + Photo, rules)));
    }

    [Fact]
    public void Read_WithQueryStringPreset_AppliesItsParameters()
    {
        var rules = Presets(("thumb", "width=30&height=20&fit=cover&grayscale=true"));

        var transform = Read("/s/q:70/w:50/pr:thumb/h:40" + Photo, rules);

        Assert.Equal(TransformParser.Parse("width=30&height=40&fit=cover&grayscale=true&quality=70&metadata=copyright")
            .Value!.Transform.WithUrlCentering(), transform);
    }

    [Fact]
    public void Read_WithCircularPresets_AppliesEachOnce()
    {
        var rules = Presets(("a", "w:1/pr:b"), ("b", "h:2/pr:a:b/q:3"));

        Assert.Equal((1, 2, 3), GetSizeAndQuality(Read("/s/pr:a" + Photo, rules)));
    }

    [Fact]
    public void Read_WhenPresetsExpandToTooManyOptions_IsRejected()
    {
        var rules = new ImageUrlRules
        {
            Presets = Enumerable.Range(0, 20).ToDictionary(
                at => $"p{at}", at => at == 19 ? "w:1" : $"pr:p{at + 1}:p{at + 1}:p{at + 1}"),
        };

        Assert.Contains("at most 1000", ImageUrlReader.Read("/s/pr:p0" + Photo, rules).Error!.Allowed);
    }

    [Fact]
    public void Read_WhenPresetsAreNestedTooDeeply_IsRejected()
    {
        var rules = new ImageUrlRules
        {
            Presets = Enumerable.Range(0, 100).ToDictionary(at => $"p{at}", at => $"pr:p{at + 1}"),
        };

        Assert.Contains("32 deep", ImageUrlReader.Read("/s/pr:p0" + Photo, rules).Error!.Allowed);
    }

    [Fact]
    public void Read_WhenOnlyPresetsAreAllowed_AcceptsOnlyPresetNames()
    {
        var rules = Presets(("a", "w:1"), ("b", "h:2")) with { OnlyPresets = true };

        Assert.Equal((1, 2, null), GetSizeAndQuality(Read("/s/a:b" + Photo, rules)));
        Assert.Equal("w", ImageUrlReader.Read("/s/w:5" + Photo, rules).Error!.Value);
    }

    [Fact]
    public void Read_WithRestrictedOptions_DoesNotRestrictPresets()
    {
        var rules = Presets(("a", "w:1/h:2")) with { AllowedOptions = new HashSet<string> { "w", "preset" } };

        Assert.Equal(5, Read("/s/width:5" + Photo, rules).Width);
        Assert.Equal(2, Read("/s/pr:a" + Photo, rules).Height);
        Assert.Equal("h", ImageUrlReader.Read("/s/h:5" + Photo, rules).Error!.Option);
    }

    [Theory]
    [InlineData("a.jpg", "https://cdn.example.com/a.jpg")]
    [InlineData("https://cdn.example.com/a.jpg", "https://cdn.example.com/a.jpg")]
    [InlineData("mys3://photos/a.jpg", "https://cdn.example.com/photos/a$1.jpg")]
    [InlineData("old/2020/05/a.jpg", "https://cdn.example.com/2020-05/a.jpg")]
    public void Read_WithReplacementsAndBaseUrl_ResolvesSource(string source, string whole)
    {
        var rules = new ImageUrlRules
        {
            BaseUrl = "https://cdn.example.com/",
            Replacements =
            [
                new(new SourcePattern("mys3://*/a"), "https://cdn.example.com/${1}/a$1"),
                new(new SourcePattern("old/*/*/"), "${1}-${2}/"),
            ],
        };

        Assert.Equal(whole, ImageUrlReader.Read("/s/plain/" + source, rules).Value!.Source);
    }

    [Theory]
    [InlineData("https://*.example.com/", "https://a.example.com/b", true)]
    [InlineData("https://*.example.com/", "https://a/b.example.com/", false)]
    [InlineData("https://example.com/", "https://example.com.evil.org/", false)]
    [InlineData("https://a.b", "https://axb", false)]
    [InlineData("local://", "local:///a.jpg", true)]
    public void Matches_ComparesPrefix(string pattern, string source, bool covers) =>
        Assert.Equal(covers, new SourcePattern(pattern).Matches(source));

    [Theory]
    [InlineData("", "image/avif,image/webp,*/*", false, ImageFormat.Avif)]
    [InlineData("", "image/avif,image/webp,*/*", true, ImageFormat.Webp)]
    [InlineData("", "image/avif;q=0,image/webp", false, ImageFormat.Webp)]
    [InlineData("", "*/*", false, ImageFormat.Gif)]
    [InlineData("@png", "image/avif", false, ImageFormat.Png)]
    [InlineData("@png", "image/webp", false, ImageFormat.Webp)]
    public void ChooseFormat_WithNegotiation_PicksBestAcceptedFormat(
        string extension, string accept, bool isAnimated, ImageFormat format)
    {
        var rules = new ImageUrlRules
        {
            AutoFormats = [ImageFormat.Avif, ImageFormat.Webp],
            EnforcedFormats = [ImageFormat.Webp],
        };

        var url = ImageUrlReader.Read($"/s{Photo}{extension}", rules).Value!;

        Assert.Equal(OutputFormat.Auto, url.Transform.Format);
        Assert.Equal(format, url.ChooseFormat(accept, new(ImageFormat.Gif, 9, 9, isAnimated ? 2 : 1)));
    }

    private static (int? Width, int? Height, int? Quality) GetSizeAndQuality(Transform t) =>
        (t.Width, t.Height, t.Quality);

    private static ImageUrlRules Presets(params (string Name, string Options)[] presets) =>
        new() { Presets = presets.ToDictionary(preset => preset.Name, preset => preset.Options) };

    private static Transform Read(string target, ImageUrlRules rules)
    {
        var reading = ImageUrlReader.Read(target, rules);
        Assert.Null(reading.Error?.ToString());
        return reading.Value!.Transform;
    }
}
