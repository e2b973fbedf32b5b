using Millrace.Core.Identity;
using Millrace.Management.Tenants;
using Millrace.Urls;

namespace Millrace.Management.Tests.Tenants;

public sealed class PresetRulesTests
{
    private const string Site = "t-site";
    private const string Other = "t-other";

    [Theory]
    [InlineData(Other, "rs:fill:300:200/q:70", false, true)]
    [InlineData(Other, "rs:fill:wide", false, false)]
    [InlineData(Other, "300", false, false)]
    [InlineData(Other, "watermark=text:a", false, true)]
    [InlineData(Other, "watermark=upload", false, false)]
    [InlineData(Other, "watermark=upload", true, true)]
    [InlineData(Other, "wm:1", false, false)]
    [InlineData(Other, "wm:1/wmu:b3JpZ2luYWw6Ly8vbG9nby5wbmc", false, true)] // original:///logo.png
    [InlineData(Other, "wm:1/wmu:bG9jYWw6Ly8vbG9nby5wbmc", true, false)] // local:///logo.png
    [InlineData(Other, "pr:thumb", false, false)]
    [InlineData(Site, "pr:thumb", false, true)]
    public void Replace_AcceptsOnlyAPresetWhoseUrlsWork(string tenant, string text, bool hasWatermark, bool isSaved)
    {
        var result = CreateRules(hasWatermark).Replace(tenant, new(), new Dictionary<string, string> { ["a"] = text });

        Assert.Equal(isSaved, result.IsSuccess);
    }

    [Fact]
    public void Replace_KeepsAPresetThatWasBroken_ButBreaksNoOther()
    {
        var stored = new Dictionary<string, string> { ["broken"] = "wm:1", ["base"] = "w:5", ["card"] = "pr:base" };
        var (rules, before) = (CreateRules(hasWatermark: false), new TenantExtras { Presets = stored });

        Assert.True(rules.Replace(Other, before, Without("card")).IsSuccess);
        Assert.False(rules.Replace(Other, before, Without("base")).IsSuccess);

        Dictionary<string, string> Without(string name) => stored.Where(each => each.Key != name).ToDictionary();
    }

    private static PresetRules CreateRules(bool hasWatermark)
    {
        var settings = new ImageUrlRules { Presets = new Dictionary<string, string> { ["thumb"] = "w:300" } };
        return new(new SiteTenant(Site), new(settings), new(() => hasWatermark));
    }
}
