using System.Net;
using Microsoft.Playwright;
using Millrace.Imaging.Formats;
using Millrace.Testing;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Tenants;

public sealed class LibraryTests(ConsoleFixture console)
{
    // 768 × 512 pixels.
    private const string Parrots = "p2x-kodak23.jpg";

    [Fact]
    public async Task Folder_IsSortedAndSelectedInRanges_AndBackReturnsToThePosition()
    {
        using var shop = await Shop.CreateAsync(console, "Large folder");
        await Parallel.ForEachAsync(
            Enumerable.Range(1, 89), Cancel, async (number, _) => await shop.UploadAsync($"a/{number}.jpg", Parrots));
        await shop.UploadAsync("a/90.jpg", "p2x-kodak13.jpg");
        await shop.UploadAsync("a/7b.jpg", Parrots);
        await using var tab = await shop.OpenAsync("originals");
        var (page, names) = (tab.Page, tab.Page.Locator(".tile-name"));

        await page.Button("a").PressAsync("Enter");
        await Expect(names.Nth(1)).ToHaveTextAsync("2.jpg");
        await Expect(page.Locator(".tile").First).ToBeFocusedAsync();
        await page.GetByLabel("Select a/11.jpg").CheckAsync();
        await page.GetByLabel("Select a/8.jpg").ClickAsync(new() { Modifiers = [KeyboardModifier.Shift] });
        await Expect(page.Locator("li:has(:checked) .tile-name"))
            .ToHaveTextAsync(["8.jpg", "9.jpg", "10.jpg", "11.jpg"]);
        await page.Button("Date").ClickAsync();
        await Expect(names.First).ToHaveTextAsync("7b.jpg");
        await page.Button("Size").ClickAsync();
        await Expect(names.First).ToHaveTextAsync("90.jpg");

        await tab.CheckAsync();
        await page.Button("Next page").ClickAsync();
        var tile = page.GetByTitle("a/85.jpg");
        await Expect(names).ToHaveCountAsync(41);
        await Expect(page.Locator(".tile").First).ToBeFocusedAsync();
        await tile.ScrollIntoViewIfNeededAsync();
        var top = (await tile.BoundingBoxAsync())!.Y;
        foreach (var goBack in (Func<Task>[])[() => page.GoBackAsync(), () => page.Locator(".back-link").ClickAsync()])
        {
            await tile.ClickAsync();
            await page.GetByTestId("facts").WaitForAsync();
            await goBack();
            await Expect(tile).ToBeFocusedAsync();
            Assert.Equal(top, (await tile.BoundingBoxAsync())!.Y, 1f);
        }
    }

    [Fact]
    public async Task Folder_IsMovedWithThePickerButNotIntoItself_AndCountedBeforeItsDeletion()
    {
        using var shop = await Shop.CreateAsync(console, "Folders", "shoes/a.jpg", "shoes/red/b.jpg", "winter/c.jpg");
        await using var tab = await shop.OpenAsync("originals");
        var (page, dialog) = (tab.Page, tab.Page.GetByRole(AriaRole.Dialog));

        await page.GetByLabel("Select shoes/").CheckAsync();
        await page.Button("Rename").ClickAsync();
        await page.Field("Name").FillAsync("shoes/old");
        await page.AnswerAsync("Rename");
        await page.Locator(".toast-error").WaitForAsync();
        await Expect(page.GetByLabel("Select shoes/")).Not.ToBeCheckedAsync();
        await page.GetByLabel("Select shoes/").CheckAsync();
        await page.Button("Move").ClickAsync();
        await Expect(dialog.GetByTitle("shoes/")).ToBeDisabledAsync();
        await dialog.GetByTitle("winter/").ClickAsync();
        await Expect(page.Button("Move here")).ToBeEnabledAsync();
        await tab.CheckAsync();
        await page.AnswerAsync("Move here");
        await Expect(page.Locator(".folder")).ToHaveTextAsync(["winter"]);
        Assert.Equal(["winter/c.jpg", "winter/shoes/a.jpg", "winter/shoes/red/b.jpg"], await shop.ListAsync());

        await page.GetByLabel("Select winter/").CheckAsync();
        await page.Button("Delete").ClickAsync();
        await Expect(dialog).ToContainTextAsync("winter");
        await Expect(dialog).ToContainTextAsync("3 originals");
    }

    [Fact]
    public async Task Move_WithANameInUse_MovesTheOthersAndNamesIt()
    {
        string[] names = [.. Enumerable.Range(1, 9).Select(number => $"{number}.jpg")];
        using var shop = await Shop.CreateAsync(console, "Clash", [.. names.Select(name => "a/" + name), "1.jpg"]);
        await using var tab = await shop.OpenAsync("originals?folder=a/");
        var page = tab.Page;

        await page.GetByLabel("Select page").CheckAsync();
        await page.Button("Move").ClickAsync();
        await page.GetByRole(AriaRole.Dialog).GetByText("All originals").ClickAsync();
        await page.AnswerAsync("Move here");

        await Expect(page.Locator(".toast-error")).ToContainTextAsync("a/1.jpg");
        Assert.Equal(names.Append("a/1.jpg"), await shop.ListAsync());
        await Expect(page.GetByTestId("undo")).ToContainTextAsync("8 originals");
        await Expect(page.Button("Undo")).ToBeFocusedAsync();
    }

    [Fact]
    public async Task DoubleClick_OpensOnlyTheFolder_AndBackCancelsADialog()
    {
        using var shop = await Shop.CreateAsync(console, "Hasty", "a/b/c.jpg");
        await using var tab = await shop.OpenAsync("originals");
        var page = tab.Page;

        await page.Button("a").ClickAsync();
        await page.GetByTitle("a/b/").DispatchEventAsync("click", new { detail = 2 });
        await page.GetByLabel("Select a/b/", new() { Exact = true }).CheckAsync();
        await page.Button("Delete").ClickAsync();
        await page.GetByRole(AriaRole.Dialog).WaitForAsync();
        await page.GoBackAsync();

        await Expect(page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);
        await Expect(page.Locator(".folder")).ToHaveTextAsync(["a"]);
    }

    [Fact]
    public async Task Url_IsVisibleWithoutScrolling_AndChangesWithTheOriginal()
    {
        using var shop = await Shop.CreateAsync(console, "Versions", "a.jpg");
        await using var tab = await shop.OpenAsync("originals/file?path=a.jpg");
        var (page, snippet) = (tab.Page, tab.Page.GetByTestId("snippet"));
        await page.Button("Create URL").ClickAsync();
        await page.TakeSecretsAsync();
        var before = (await snippet.TextContentAsync())!;

        await shop.UploadAsync("a.jpg", Parrots);
        await tab.GoAsync("originals/file?path=a.jpg");

        var after = (await snippet.TextContentAsync())!;
        Assert.NotEqual(before, after);
        Assert.Equal((ImageFormat.Webp, 768, 512), await PageActions.FetchAsync(after));
        foreach (var width in (int[])[375, 1280])
        {
            await page.SetViewportSizeAsync(width, 667);
            await Expect(snippet).ToBeInViewportAsync(new() { Ratio = 1 });
        }
        var version = after.Split('/').Single(option => option.StartsWith("cb:", StringComparison.Ordinal));
        await page.GetByText("Open in playground").ClickAsync();
        await page.GetByTestId("viewer").WaitForAsync();
        (string, string, int)[] kinds = [("srcset", "<img", 3), ("C#", "using", 1), ("TypeScript", "env.", 1)];
        foreach (var (kind, text, count) in kinds)
        {
            await page.Button(kind).ClickAsync();
            await Expect(snippet).ToContainTextAsync(text);
            Assert.Equal(count, (await snippet.TextContentAsync()).AsSpan().Count(version));
        }

        using var client = shop.CreateClient();
        using var current = await client.GetAsync("v1/account/dialects", Cancel);
        client.DefaultRequestHeaders.IfMatch.Add(current.Headers.ETag!);
        var dialect = new { name = "imgproxy", options = (string[])["width", "format", "keep_copyright"] };
        (await client.PutAsJsonAsync("v1/account/dialects", new { dialects = new[] { dialect } }, Cancel))
            .EnsureSuccessStatusCode().Dispose();
        await page.GoBackAsync();
        await Expect(page.GetByTestId("unversioned")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task Thumbnail_IsConvertedOnceForAllBrowsers_AndAUsedUpBudgetHidesNone()
    {
        using var shop = await Shop.CreateAsync(console, "Thumbnails", "a.jpg");
        await using (var first = await shop.OpenAsync("originals"))
            await Expect(first.Page.Locator(".tile img")).ToHaveJSPropertyAsync("naturalWidth", 400);
        using var client = shop.CreateClient();
        (await client.PutAsJsonAsync("v1/account/budget", new { conversions = 1, hard = true }, Cancel))
            .EnsureSuccessStatusCode().Dispose();
        await Wait.UntilAsync(
            async () =>
            {
                using var response = await client.GetAsync("v1/sources:convert?source=original:///none.jpg", Cancel);
                return response.StatusCode == HttpStatusCode.Forbidden;
            },
            "the budget is used up");
        await shop.UploadAsync("b.jpg", Parrots);

        await using var second = await shop.OpenAsync("originals");

        await Expect(second.Page.GetByTitle("a.jpg").Locator("img")).ToHaveJSPropertyAsync("naturalWidth", 400);
        await Expect(second.Page.GetByTitle("b.jpg").Locator("img")).ToHaveJSPropertyAsync("naturalWidth", 768);
        using var preview = await client.GetAsync("v1/originals:preview?path=a.jpg", Cancel);
        Assert.Equal((HttpStatusCode.OK, true), (preview.StatusCode, preview.Headers.CacheControl?.Private));
    }
}
