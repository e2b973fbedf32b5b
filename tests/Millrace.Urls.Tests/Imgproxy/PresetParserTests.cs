using Millrace.Urls.Imgproxy;

namespace Millrace.Urls.Tests.Imgproxy;

public sealed class PresetParserTests
{
    private static readonly Dictionary<string, string> Presets = new()
    {
        ["default"] = "bl:5",
        ["card"] = "width=300&height=200&fit=cover",
        ["small"] = "width=30&quality=50",
        ["url"] = "w:40/pr:small/f:webp",
        ["empty"] = "",
    };

    [Theory]
    [InlineData("preset=card", "width=300&height=200&fit=cover")]
    [InlineData("height=9&preset=card,small", "width=30&height=9&fit=cover&quality=50")]
    [InlineData("preset=card&fit=inside&dpr=2", "width=600&height=400")]
    [InlineData("?preset=url&metadata=strip", "width=30&format=webp&quality=50")]
    [InlineData("preset=empty&width=5", "width=5")]
    public void Parse_AppliesPresetsInOrderAndThenTheOtherParameters(string query, string expected) =>
        Assert.Equal(expected, PresetParser.Parse(query, Presets).Value?.Transform.ToString());

    [Theory]
    [InlineData("preset=none", "preset")]
    [InlineData("preset=", "preset")]
    [InlineData("preset=card&preset=small", "preset")]
    [InlineData("preset=%zz", "preset")]
    [InlineData("preset=card&width=1&width=2", "width")]
    public void Parse_WhenInvalid_NamesTheParameter(string query, string parameter) =>
        Assert.Equal(parameter, PresetParser.Parse(query, Presets).Error?.Parameter);
}
