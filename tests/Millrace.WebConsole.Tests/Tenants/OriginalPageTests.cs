using Microsoft.Playwright;
using Millrace.Testing;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Tenants;

public sealed class OriginalPageTests(ConsoleFixture console)
{
    private const string OtherPhoto = "p2x-kodak23.jpg";

    [Fact]
    public async Task FocalPoint_IsStoredAndChangesTheVersionsOfUrlsAndThumbnails()
    {
        using var shop = await Shop.CreateAsync(console, "Focal point");
        await shop.UploadAsync("a.jpg", OtherPhoto);
        await using var tab = await shop.OpenAsync("originals");
        var (page, snippet) = (tab.Page, tab.Page.GetByTestId("snippet"));
        var thumbnail = await page.Locator(".tile img").GetAttributeAsync("src");
        await page.Locator(".tile").ClickAsync();
        await page.Button("Create URL").ClickAsync();
        await page.TakeSecretsAsync();
        var url = (await snippet.TextContentAsync())!;

        await page.Button("Set focal point").ClickAsync();
        await Expect(page.Locator(".editor img")).ToHaveJSPropertyAsync("naturalWidth", 768);
        var box = (await page.GetByTestId("editor").BoundingBoxAsync())!;
        await page.Mouse.ClickAsync(box.X + (box.Width * 0.25f), box.Y + (box.Height * 0.4f));
        await page.Keyboard.PressAsync("ArrowRight");
        await Expect(page.GetByTestId("draft-point")).ToHaveTextAsync("26% from the left, 40% from the top");
        await tab.CheckAsync();
        await tab.ScreenshotAsync("focal-point-editor");
        await page.Button("Save").ClickAsync();

        await Expect(page.GetByTestId("facts")).ToContainTextAsync("26% from the left, 40% from the top");
        Assert.Equal(new(0.26, 0.4), (await shop.Originals.FindAsync("a.jpg", Cancel))!.FocalPoint);
        await Expect(snippet).Not.ToHaveTextAsync(url);
        await tab.CheckAsync();
        await tab.ScreenshotAsync("focal-point");
        await page.Locator(".back-link").ClickAsync();
        await Expect(page.Locator(".tile img")).Not.ToHaveAttributeAsync("src", thumbnail!);

        await page.Locator(".tile").ClickAsync();
        await page.Button("Change focal point").ClickAsync();
        await page.Button("Remove").ClickAsync();
        await Expect(snippet).ToHaveTextAsync(url);
    }

    [Fact]
    public async Task Playground_ShowsTheStoredPoint_AndKeepsAnExplicitCenterInItsUrl()
    {
        using var shop = await Shop.CreateAsync(console, "Stored focus", "a.jpg");
        await shop.Originals.SetFocalPointAsync("a.jpg", new(0.2, 0.7), cancellationToken: Cancel);
        await using var tab = await shop.OpenAsync("playground?source=original:///a.jpg");
        var page = tab.Page;

        await page.Button("Focus").ClickAsync();
        await Expect(page.Locator(".mark")).ToHaveAttributeAsync("data-area", "0.2,0.7,0,0");
        await page.Field("Query string").FillAsync("width=50&height=100&fit=cover&gravity=center");
        await page.Button("Create URL").ClickAsync();
        await page.TakeSecretsAsync();

        await Expect(page.Locator(".mark")).ToHaveAttributeAsync("data-area", "0.5,0.5,0,0");
        await Expect(page.GetByTestId("snippet")).ToContainTextAsync("/g:ce/");
        await tab.ScreenshotAsync("playground-focus");
        await page.GetByRole(AriaRole.Link, new() { Name = "focal point" }).ClickAsync();
        await page.Button("Change focal point").WaitForAsync();
    }

    [Fact]
    public async Task Playground_WhenItsAddressChanges_KeepsANewSecretOnScreen()
    {
        using var shop = await Shop.CreateAsync(console, "Open secret", "a.jpg");
        await using var tab = await shop.OpenAsync("playground?source=original:///a.jpg");
        var page = tab.Page;
        await page.Button("Create URL").ClickAsync();
        await page.GetByTestId("secret").First.WaitForAsync();

        // The page does this itself shortly after the user stops typing.
        await page.EvaluateAsync("Blazor.navigateTo(location.href + '&transform=width%3D50')");

        await Expect(page.Field("Query string")).ToHaveValueAsync("width=50");
        Assert.Equal(2, (await page.TakeSecretsAsync()).Count);
    }

    [Fact]
    public async Task Replace_KeepsThePath_AndTheTrashShowsEachVersion()
    {
        using var shop = await Shop.CreateAsync(console, "Replace", "shoes/a #1.jpg");
        await using var tab = await shop.OpenAsync("originals/file?path=shoes/a%20%231.jpg");
        var page = tab.Page;

        await ReplaceAsync(page, "not an image"u8.ToArray());
        await Expect(page.Locator(".toast-error")).ToContainTextAsync("new.jpg");
        await ReplaceAsync(page, TestFiles.Photo(OtherPhoto));

        await Expect(page.GetByTestId("facts")).ToContainTextAsync("768 × 512");
        Assert.Equal(["shoes/a #1.jpg"], await shop.ListAsync());
        await shop.Originals.DeleteAsync("shoes/a #1.jpg", Cancel);
        await tab.GoAsync("originals/trash");
        var thumbnails = page.Locator(".trashed img");
        await Expect(thumbnails).ToHaveCountAsync(2);
        foreach (var each in await thumbnails.AllAsync()) await each.EvaluateAsync("image => image.decode()");
        Assert.NotEqual(await thumbnails.First.ScreenshotAsync(), await thumbnails.Last.ScreenshotAsync());
        tab.ExpectErrors("415");
        await tab.CheckAsync();
        await tab.ScreenshotAsync("trash-versions");
    }

    [Fact]
    public async Task Changes_OfAPhotoThatWasReplacedElsewhere_AreRejected()
    {
        using var shop = await Shop.CreateAsync(console, "Outdated", "a.jpg");
        await using var tab = await shop.OpenAsync("originals/file?path=a.jpg");
        var page = tab.Page;
        await page.Button("Set focal point").ClickAsync();
        await page.GetByLabel("Focal point").PressAsync("ArrowRight");
        await shop.UploadAsync("a.jpg", OtherPhoto);

        await page.Button("Save").ClickAsync();

        await Expect(page.Locator(".toast-error")).ToHaveCountAsync(1);
        await Expect(page.GetByTestId("facts")).ToContainTextAsync("768 × 512");
        Assert.Null((await shop.Originals.FindAsync("a.jpg", Cancel))!.FocalPoint);
        await shop.UploadAsync("a.jpg", Shop.Photo);
        await ReplaceAsync(page, TestFiles.Photo("p10-wine.jpg"));
        await Expect(page.GetByTestId("facts")).Not.ToContainTextAsync("768 × 512");
        Assert.Equal(TestFiles.Photo(Shop.Photo), await shop.Originals.DownloadAsync("a.jpg", Cancel));
    }

    private static async Task ReplaceAsync(IPage page, byte[] content)
    {
        var chooser = await page.RunAndWaitForFileChooserAsync(() => page.Button("Replace").ClickAsync());
        await chooser.SetFilesAsync(new FilePayload { Name = "new.jpg", MimeType = "image/jpeg", Buffer = content });
        await page.AnswerAsync("Replace");
    }
}
