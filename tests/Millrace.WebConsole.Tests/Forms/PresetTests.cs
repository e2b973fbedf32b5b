using Millrace.Imaging.Formats;
using Millrace.Testing;
using Millrace.WebConsole.Tests.Tenants;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Forms;

/// <summary>A saved preset is written like one in the settings, and is checked when it is saved.</summary>
public sealed class PresetTests(ConsoleFixture console)
{
    [Theory]
    [InlineData("rs:fill:120:60/wm:1/wmt:SGVsbG8/f:png")]
    [InlineData("width=120&height=60&fit=cover&watermark=text:Hello&format=png")]
    public async Task Preset_WithAWatermark_WorksInAUrl(string transform)
    {
        using var shop = await Shop.CreateAsync(console, "Preset " + transform[..2], "a.jpg");
        using var visitor = new HttpClient();
        await using var tab = await shop.OpenAsync("presets");
        var page = tab.Page;

        await page.Field("Preset name").FillAsync("card");
        await page.Field("Transform").FillAsync("rs:fill:wide");
        await page.Button("Save preset").ClickAsync();
        await page.DismissErrorAsync("card");
        await page.Field("Transform").FillAsync(transform);
        await page.Button("Save preset").ClickAsync();
        await page.Button("Delete card").WaitForAsync();
        await tab.ScreenshotAsync("presets");

        var url = await shop.SignAsync(new { source = "original:///a.jpg", preset = "card" });
        var plain = await shop.SignAsync(new { source = "original:///a.jpg", options = "rs:fill:120:60/f:png" });
        Assert.Equal((ImageFormat.Png, 120, 60), await PageActions.FetchAsync(url));
        Assert.NotEqual(
            await visitor.GetByteArrayAsync(new Uri(plain), Cancel),
            await visitor.GetByteArrayAsync(new Uri(url), Cancel));
        await page.GetByLabel("Try card").ClickAsync();
        await page.ChooseFileAsync("b.jpg", TestFiles.Photo(Shop.Photo));
        await Expect(page.GetByTestId("after")).ToContainTextAsync("120 × 60");
    }
}
