using Microsoft.Playwright;
using Millrace.Testing;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Tenants;

public sealed class TrashTests(ConsoleFixture console)
{
    [Fact]
    public async Task Undo_RestoresOnlyTheLastDeletion()
    {
        using var shop =
            await Shop.CreateAsync(console, "Undo", "a.jpg", "a.jpg.old", "shoes/new.jpg", "shoes/old.jpg");
        await shop.Originals.DeleteAsync("shoes/old.jpg", Cancel);
        await shop.Originals.DeleteAsync("a.jpg.old", Cancel);
        await using var tab = await shop.OpenAsync("originals");
        var page = tab.Page;

        await page.GetByLabel("Select page").CheckAsync();
        await page.Button("Delete").ClickAsync();
        await page.AnswerAsync("Delete");
        await Expect(page.Locator(".empty-state")).ToBeVisibleAsync();
        await tab.CheckAsync();
        await tab.ScreenshotAsync("undo");
        await page.Button("Undo").ClickAsync();
        await Expect(page.GetByTestId("undo")).ToHaveCountAsync(0);
        Assert.Equal(["a.jpg", "shoes/new.jpg"], await shop.ListAsync());

        await page.Locator(".tile").ClickAsync();
        await page.GetByTestId("facts").WaitForAsync();
        await page.Button("Delete").ClickAsync();
        await page.AnswerAsync("Delete");
        await page.Button("Undo").ClickAsync();
        await Expect(page.Locator(".tile-name")).ToHaveTextAsync(["a.jpg"]);
    }

    [Fact]
    public async Task Library_OnAPhone_StartsWithThePhotosAndKeepsUndoInView()
    {
        string[] paths = [.. Enumerable.Range(10, 12).Select(number => $"{number}.jpg")];
        using var shop = await Shop.CreateAsync(console, "Phone", paths);
        await using var tab = await shop.OpenAsync("originals");
        var page = tab.Page;
        await page.SetViewportSizeAsync(375, 812);
        var firstPhoto = (await page.Locator(".tile").First.BoundingBoxAsync())!;

        await page.GetByLabel("Select 21.jpg").CheckAsync();
        await page.Button("Delete").ClickAsync();
        await page.AnswerAsync("Delete");

        await Expect(page.Locator(".tile")).ToHaveCountAsync(11);
        await Expect(page.GetByTestId("undo")).ToContainTextAsync("Deleted “21.jpg”.");
        await Expect(page.GetByTestId("undo")).ToBeInViewportAsync(new() { Ratio = 1 });
        await page.EvaluateAsync("scrollTo(0, 0)");
        await Expect(page.GetByTestId("undo")).ToBeInViewportAsync(new() { Ratio = 1 });
        Assert.InRange(firstPhoto.Y, 0, 812 * 0.4);
        await tab.CheckAsync();
        await tab.ScreenshotAsync("library-undo");
    }

    [Fact]
    public async Task Trash_IsFilteredRestoredAndEmptied()
    {
        string[] paths = ["<b>logo.jpg", "shoes-archive/old.jpg", "shoes/blue.jpg", "shoes/red.jpg"];
        using var shop = await Shop.CreateAsync(console, "Trash", paths);
        foreach (var path in paths[..3]) await shop.Originals.DeleteAsync(path, Cancel);
        await shop.UploadAsync("shoes/red.jpg", "p2x-kodak23.jpg");
        await using var tab = await shop.OpenAsync("originals/trash");
        var (page, entries) = (tab.Page, tab.Page.GetByTestId("trashed"));
        await Expect(entries).ToHaveTextAsync(paths.Reverse());
        await tab.CheckAsync();
        await tab.ScreenshotAsync("trash");

        await page.GetByLabel("To (UTC)").FillAsync("2001-01-01T00:00");
        await Expect(entries).ToHaveCountAsync(0);
        await page.GetByLabel("To (UTC)").FillAsync("");
        await page.Field("Folder").FillAsync("shoes");
        await Expect(entries).ToHaveTextAsync(["shoes/red.jpg", "shoes/blue.jpg"]);
        await page.Button("Restore matching").ClickAsync();
        await page.AnswerAsync("Restore");
        await Expect(entries).ToHaveTextAsync(["shoes/red.jpg"]);
        await page.Button("Restore shoes/red.jpg").ClickAsync();
        await page.AnswerAsync("Cancel");
        Assert.Equal(TestFiles.Photo("p2x-kodak23.jpg"), await shop.Originals.DownloadAsync("shoes/red.jpg", Cancel));
        await page.Button("Restore shoes/red.jpg").ClickAsync();
        await page.AnswerAsync("Replace");
        await Expect(page.Locator("tbody")).ToContainTextAsync("768 × 512");
        Assert.Equal(TestFiles.Photo(Shop.Photo), await shop.Originals.DownloadAsync("shoes/red.jpg", Cancel));

        await page.Button("Delete matching").ClickAsync();
        await page.GetByRole(AriaRole.Dialog).WaitForAsync();
        await shop.Originals.DeleteAsync("shoes/blue.jpg", Cancel);
        await page.AnswerAsync("Delete");
        await Expect(entries).ToHaveTextAsync(["shoes/blue.jpg"]);
        await page.Field("Folder").FillAsync("");
        await page.Button("Delete <b>logo.jpg").ClickAsync();
        await page.AnswerAsync("Delete");
        await Expect(entries).ToHaveTextAsync(["shoes/blue.jpg", "shoes-archive/old.jpg"]);
        await page.Button("Empty trash").ClickAsync();
        await page.AnswerAsync("Delete");
        await Expect(entries).ToHaveCountAsync(0);
        Assert.Equal(["shoes/red.jpg"], await shop.ListAsync());
    }

    [Fact]
    public async Task RestoreMatching_WithAStart_ReplacesAfterAsking()
    {
        using var shop = await Shop.CreateAsync(console, "Bad import", "a.jpg");
        await shop.UploadAsync("a.jpg", "p2x-kodak23.jpg");
        await using var tab = await shop.OpenAsync("originals/trash");
        var page = tab.Page;

        await page.GetByLabel("From (UTC)").FillAsync("2001-01-01T00:00");
        await page.Button("Restore matching").ClickAsync();
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Restore" }).ClickAsync();
        await page.Button("Replace").ClickAsync();

        await Expect(page.Locator("tbody")).ToContainTextAsync("768 × 512");
        Assert.Equal(TestFiles.Photo(Shop.Photo), await shop.Originals.DownloadAsync("a.jpg", Cancel));
    }

    [Fact]
    public async Task Period_WhenTurnedOff_LeavesNothingToUndo()
    {
        using var shop = await Shop.CreateAsync(console, "Period", "a.jpg");
        await using var tab = await shop.OpenAsync("originals/trash");
        var page = tab.Page;

        await page.ChooseAsync("Keep files for", "Off");
        await page.Button("Change period").ClickAsync();
        await page.AnswerAsync("Shorten");
        await page.Locator(".toast").WaitForAsync();
        Assert.Equal(TimeSpan.Zero, (await shop.Originals.Trash.GetStatusAsync(Cancel)).Keep);
        await page.OpenFromMenuAsync("originals");
        await page.GetByLabel("Select page").CheckAsync();
        await page.Button("Delete").ClickAsync();
        await page.AnswerAsync("Delete");

        await Expect(page.Locator(".empty-state")).ToBeVisibleAsync();
        await Expect(page.GetByTestId("undo")).ToHaveCountAsync(0);
    }
}
