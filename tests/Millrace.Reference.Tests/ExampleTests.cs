using Millrace.Imaging.Transforms;
using Millrace.Reference.Tests.Examples;
using Millrace.Urls;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Signing;

namespace Millrace.Reference.Tests;

/// <summary>Verifies that every option has an example, and that every example is valid.</summary>
public sealed class ExampleTests
{
    private static readonly ImageUrlRules Rules = new()
    {
        AllowsLimits = true,
        Presets = new Dictionary<string, string> { [UrlExamples.PresetName] = UrlExamples.PresetOptions },
    };

    [Fact]
    public void UrlOptions_EachHaveAnExample() => AssertCovered(
        UrlOptionCatalogue.All.Where(option => option.IsSupported).Select(option => option.Name),
        [.. UrlExamples.WithImage.Keys, .. UrlExamples.WithoutImage.Keys], nameof(UrlExamples));

    [Fact]
    public void InfoOptions_EachHaveAnExample() => AssertCovered(
        InfoOptions.All.Where(option => option.IsSupported).Select(option => option.Name),
        [.. UrlExamples.Info.Keys], nameof(UrlExamples));

    [Fact]
    public void TransformParameters_EachHaveAnExample() => AssertCovered(
        TransformParameters.All.Select(parameter => parameter.Name),
        [.. TransformExamples.WithImage.Keys, .. TransformExamples.WithoutImage.Keys], nameof(TransformExamples));

    [Fact]
    public void UrlExamples_ParseAndUseTheirOption() => Assert.All(
        GroupTexts(UrlExamples.WithImage, UrlExamples.WithoutImage), group =>
        {
            Assert.All(group, text => Assert.Null(ImageUrlReader.Read(CreatePath(text), Rules).Error));
            var names = group.SelectMany(text => text.Split('/')).Select(option => option.Split(':')[0]);
            Assert.Contains(group.Key, names.Select(name => UrlOptionCatalogue.Find(name)?.Name));
        });

    [Fact]
    public void InfoExamples_ParseAndUseTheirOption() => Assert.All(UrlExamples.Info, example =>
    {
        Assert.Null(InfoUrlReader.Read(CreatePath(example.Value), Rules).Error);
        Assert.Equal(example.Key, InfoOptions.Find(example.Value.Split(':')[0])?.Name);
    });

    [Fact]
    public void TransformExamples_ParseAndUseTheirParameter() => Assert.All(
        GroupTexts(TransformExamples.WithImage, TransformExamples.WithoutImage), group =>
        {
            Assert.All(group, text => Assert.Null(TransformParser.Parse(text).Error));
            Assert.Contains(group.Key, group.SelectMany(text => text.Split('&')).Select(pair => pair.Split('=')[0]));
        });

    [Fact]
    public void Fit_HasAnExampleForEachValue()
    {
        var shown = TransformExamples.WithImage["fit"].SelectMany(example => example.Text.Split('&')).ToList();

        Assert.All(TransformParameters.Find("fit")!.Choices, value => Assert.Contains($"fit={value}", shown));
    }

    private static SignedPath CreatePath(string options) =>
        new("-".AsMemory(), $"/{options}/plain/local:///photo.webp");

    private static ILookup<string, string> GroupTexts(
        Dictionary<string, Example[]> withImage, Dictionary<string, string> withoutImage) => withImage
        .SelectMany(option => option.Value.Select(example => KeyValuePair.Create(option.Key, example.Text)))
        .Concat(withoutImage)
        .ToLookup(pair => pair.Key, pair => pair.Value);

    private static void AssertCovered(IEnumerable<string> catalogue, List<string> examples, string file)
    {
        var names = catalogue.ToList();
        var missing = names.Except(examples).ToList();
        Assert.True(missing.Count == 0, $"Add examples to {file}.cs for: {string.Join(", ", missing)}.");
        Assert.Equal(names.Order(StringComparer.Ordinal), examples.Order(StringComparer.Ordinal));
    }
}
