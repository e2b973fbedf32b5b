using Microsoft.Playwright;
using Millrace.Testing;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Tenants;

public sealed class UnicodeNameTests(ConsoleFixture console)
{
    private const string Composed = "caf\u00e9";
    private const string Decomposed = "cafe\u0301";

    [Fact]
    public async Task Upload_ComposesNewNamesAndReplacesADecomposedOriginal()
    {
        const string Old = $"{Composed}/{Decomposed}.jpg";
        var photo = TestFiles.Photo("p2x-kodak23.jpg");
        using var shop = await Shop.CreateAsync(console, "Uploads from macOS", Old);
        await using var tab = await shop.OpenAsync("originals?folder=" + Uri.EscapeDataString(Decomposed));
        var (page, uploads) = (tab.Page, tab.Page.GetByTestId("uploads"));

        await page.ChooseFileAsync($"{Composed}.jpg", photo);
        await page.Button("Replace").ClickAsync();
        await Expect(uploads).ToContainTextAsync("1 of 1");
        await uploads.GetByRole(AriaRole.Button, new() { Name = "Dismiss" }).ClickAsync();
        await Expect(uploads).ToHaveCountAsync(0);
        await page.ChooseFileAsync($"new {Decomposed}.jpg", photo);
        await Expect(uploads).ToContainTextAsync("1 of 1");

        Assert.Equal([Old, $"{Composed}/new {Composed}.jpg"], await shop.ListAsync());
        Assert.Equal(photo, await shop.Originals.DownloadAsync(Old, TestContext.Current.CancellationToken));
        await page.GetByTestId("decomposed-folder").Locator("a").ClickAsync();
        await Expect(page.Locator(".tile")).ToHaveCountAsync(2);
    }

    [Theory]
    [InlineData("Rename")]
    [InlineData("Duplicate")]
    public async Task NewPath_IsComposedAndNeverTwinsADecomposedOriginal(string action)
    {
        using var shop = await Shop.CreateAsync(console, action + " from macOS", "x.jpg", $"{Decomposed}.jpg");
        await using var tab = await shop.OpenAsync("originals/file?path=x.jpg");
        var page = tab.Page;

        await EnterAsync($"{Composed}.jpg");
        await page.Locator(".toast-error").WaitForAsync();
        await EnterAsync($"new {Decomposed}.jpg");

        await Expect(page.GetByTestId("facts")).ToContainTextAsync("original:///new");
        Assert.Equal([$"{Decomposed}.jpg", $"new {Composed}.jpg"], (await shop.ListAsync()).Except(["x.jpg"]));

        async Task EnterAsync(string path)
        {
            await page.Button(action).ClickAsync();
            await page.Field("Path").FillAsync(path);
            await page.AnswerAsync(action);
        }
    }
}
