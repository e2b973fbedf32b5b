using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Millrace.Imaging.Formats;
using Millrace.Testing;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Tenants;

/// <summary>An original's focal point applies in every tool and sample.</summary>
public sealed class FocalPointTests(ConsoleFixture console)
{
    // The photo has 768 × 512 pixels.
    private const string Photo = "p2x-kodak23.jpg";

    [Fact]
    public async Task Playground_AppliesThePointInTheGravityListTheCurlSampleAndTheCropTool()
    {
        const string Transform = "width=40&height=80&fit=cover&format=png";
        using var shop = await Shop.CreateAsync(console, "Subject");
        using var client = shop.CreateClient();
        await shop.UploadAsync("a.jpg", Photo);
        await shop.Originals.SetFocalPointAsync("a.jpg", new(0.1, 0.5), cancellationToken: Cancel);
        await using var tab = await shop.OpenAsync(
            "playground?source=original:///a.jpg&transform=" + Uri.EscapeDataString(Transform));
        var (page, query) = (tab.Page, tab.Page.Field("Query string"));

        await page.Button("curl").ClickAsync();
        await Expect(page.Locator(".code-block")).ToContainTextAsync("curl");
        var command = await page.Locator(".code-block pre").InnerTextAsync();
        var url = new Uri(command.Split('\'').Single(part => part.StartsWith("http", StringComparison.Ordinal)));
        var expected = await client.GetByteArrayAsync(
            new Uri($"v1/sources:convert?source=original:///a.jpg&{Transform}", UriKind.Relative), Cancel);
        Assert.Equal(expected, await client.GetByteArrayAsync(url, Cancel));

        await page.Button("Crop").ClickAsync();
        await page.Button("1:1").ClickAsync();
        await Expect(query).ToHaveValueAsync(new Regex("crop=0,0,512,512"));
        await page.Button("9:16").ClickAsync();
        await Expect(query).ToHaveValueAsync(new Regex("crop=0,0,288,512"));
        await tab.ScreenshotAsync("playground-crop-subject");

        await query.FillAsync(Transform);
        await page.GetByRole(AriaRole.Combobox, new() { Name = "Gravity", Exact = true }).ClickAsync();
        await Expect(page.GetByRole(AriaRole.Option).First).ToHaveTextAsync("focal point");
        await page.GetByRole(AriaRole.Option, new() { Name = "center", Exact = true }).ClickAsync();
        await Expect(query).ToHaveValueAsync(Transform + "&gravity=center");
    }

    [Fact]
    public async Task OriginalPage_OffersAUrlForEachShape_AndSavesNoPointThatNobodyChose()
    {
        using var shop = await Shop.CreateAsync(console, "Shapes");
        await shop.UploadAsync("a.jpg", Photo);
        await shop.SignAsync(new { source = "original:///a.jpg" });
        await using var tab = await shop.OpenAsync("originals/file?path=a.jpg");
        var (page, snippet) = (tab.Page, tab.Page.GetByTestId("snippet"));

        await page.Button("Set focal point").EvaluateAsync("button => { button.click(); button.click(); }");
        await page.Locator(".toast").WaitForAsync();
        Assert.Null((await shop.Originals.FindAsync("a.jpg", Cancel))!.FocalPoint);

        foreach (var (button, width, height) in new[] { ("2:1", 768, 384), ("1:1", 512, 512), ("9:16", 288, 512) })
        {
            var previous = await snippet.InnerTextAsync();
            await page.Button(button).ClickAsync();
            await Expect(snippet).Not.ToHaveTextAsync(previous);
            Assert.Equal(
                (ImageFormat.Webp, width, height), await PageActions.FetchAsync(await snippet.InnerTextAsync()));
        }
        await tab.CheckAsync();
        await tab.ScreenshotAsync("original-shapes");
    }

    [Fact]
    public async Task Replace_IsUndoneWithThePoint_UnlessAnotherUserHasReplacedTheFileSince()
    {
        using var shop = await Shop.CreateAsync(console, "Undo replace", "a.jpg");
        await shop.Originals.SetFocalPointAsync("a.jpg", new(0.1, 0.5), cancellationToken: Cancel);
        await using var tab = await shop.OpenAsync("originals/file?path=a.jpg");
        var (page, facts) = (tab.Page, tab.Page.GetByTestId("facts"));

        await ReplaceAsync();
        await tab.ScreenshotAsync("replace-undo");
        await page.Button("Undo").ClickAsync();
        await Expect(facts).ToContainTextAsync("10% from the left");
        Assert.Equal(TestFiles.Photo(Shop.Photo), await shop.Originals.DownloadAsync("a.jpg", Cancel));

        await ReplaceAsync();
        await shop.UploadAsync("a.jpg", "p10-wine.jpg");
        await page.Button("Undo").ClickAsync();
        await page.Locator(".toast-error").WaitForAsync();
        Assert.Equal(TestFiles.Photo("p10-wine.jpg"), await shop.Originals.DownloadAsync("a.jpg", Cancel));

        async Task ReplaceAsync()
        {
            await facts.WaitForAsync();
            await page.ChooseFileAsync("new.jpg", TestFiles.Photo(Photo));
            await page.AnswerAsync("Replace");
            await Expect(facts).ToContainTextAsync("768 × 512");
        }
    }
}
