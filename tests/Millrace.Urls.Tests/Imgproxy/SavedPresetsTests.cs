namespace Millrace.Urls.Tests.Imgproxy;

public sealed class SavedPresetsTests
{
    private const string Saved = "quality=60";

    [Theory]
    [InlineData("w:300/wm:1", false)]
    [InlineData("bl:5", false)]
    [InlineData("width=300&pixelate=8", false)]
    [InlineData("pr:marked", false)]
    [InlineData("w:300", true)]
    public void AddPresets_WithANameInTheSettings_KeepsWhatHidesOrMarks(string settings, bool isReplaced)
    {
        var presets = new Dictionary<string, string> { ["listing"] = settings, ["marked"] = "wm:1" };

        var rules = new ImageUrlRules { Presets = presets }
            .AddPresets(new Dictionary<string, string> { ["listing"] = Saved });

        Assert.Equal(isReplaced ? Saved : settings, rules.Presets["listing"]);
    }
}
