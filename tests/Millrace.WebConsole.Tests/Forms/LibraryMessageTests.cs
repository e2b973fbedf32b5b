using Microsoft.Playwright;
using Millrace.Testing;
using Millrace.WebConsole.Tests.Tenants;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Forms;

/// <summary>The library reports and undoes what happened, while a second user changes the same files.</summary>
public sealed class LibraryMessageTests(ConsoleFixture console)
{
    private const string OtherPhoto = "p2x-kodak23.jpg";

    [Fact]
    public async Task Folder_IsFoundAndMovedBack_AndItsDeletionAsksAgainIfItGrows()
    {
        using var shop = await Shop.CreateAsync(console, "Growing", "pl/Łódź/1.jpg", "pl/Łódź/lodz.jpg", "Straße.jpg");
        await using var tab = await shop.OpenAsync("originals?search=strasse");
        var (page, dialog, undo) = (tab.Page, tab.Page.GetByRole(AriaRole.Dialog), tab.Page.GetByTestId("undo"));
        await Expect(page.Locator(".tile")).ToContainTextAsync("Straße.jpg");

        await page.GetByLabel("Search").FillAsync("lodz");
        await Expect(page.Locator(".folders .folder")).ToHaveTextAsync("pl/Łódź");
        await page.GetByLabel("Select page").CheckAsync();
        await tab.ScreenshotAsync("search-folders");
        await page.Button("Move").ClickAsync();
        await page.AnswerAsync("Move here");
        await Expect(undo).ToContainTextAsync("2 originals");
        await shop.UploadAsync("Łódź/1.jpg", OtherPhoto);
        await page.Button("Undo").ClickAsync();
        await Expect(page.Locator(".toasts .toast")).ToContainTextAsync(["1 original", "Łódź/1.jpg"]);
        Assert.Equal(["Straße.jpg", "pl/Łódź/lodz.jpg", "Łódź/1.jpg"], await shop.ListAsync());

        await tab.GoAsync("originals");
        await page.GetByLabel("Select pl/").CheckAsync();
        await page.Button("Delete").ClickAsync();
        await Expect(dialog).ToContainTextAsync("with 1 original");
        foreach (var path in new[] { "pl/2.jpg", "pl/3.jpg" }) await shop.UploadAsync(path, Shop.Photo);
        await page.AnswerAsync("Delete");
        await Expect(dialog).ToContainTextAsync("with 3 originals");
        Assert.Equal(5, (await shop.ListAsync()).Length);
        await tab.ScreenshotAsync("delete-again");
        foreach (var path in new[] { "pl/2.jpg", "pl/3.jpg" }) await shop.Originals.DeleteAsync(path, Cancel);
        await shop.UploadAsync("pl/4.jpg", Shop.Photo);
        await page.AnswerAsync("Delete");
        await Expect(dialog).ToContainTextAsync("with 2 originals");
        await page.AnswerAsync("Delete");
        await Expect(undo).ToContainTextAsync("with 2 originals");
    }

    [Fact]
    public async Task Replacement_IsUndoneAfterItsRename_ButNotAfterThatOfAnotherUser()
    {
        using var shop = await Shop.CreateAsync(console, "Renamed", "a.jpg");
        await using var tab = await shop.OpenAsync("originals/file?path=a.jpg");
        var (page, undo) = (tab.Page, tab.Page.GetByTestId("undo"));
        await ReplaceAsync();

        await page.Button("Rename").ClickAsync();
        await page.Field("Path").FillAsync("b.jpg");
        await page.AnswerAsync("Rename");
        await Expect(tab.Heading).ToHaveTextAsync("b.jpg");
        await Expect(undo).ToContainTextAsync("b.jpg");
        await page.Button("Undo").ClickAsync();
        await Expect(tab.Heading).ToHaveTextAsync("a.jpg");
        await page.DismissSuccessAsync("1 original");
        await page.Button("Undo").ClickAsync();
        await page.DismissSuccessAsync("1 original");
        Assert.Equal(["a.jpg"], await shop.ListAsync());
        Assert.Equal(TestFiles.Photo(Shop.Photo), await shop.Originals.DownloadAsync("a.jpg", Cancel));

        await ReplaceAsync();
        await shop.PostAsync("v1/originals:move", new { source = "original:///a.jpg", path = "c.jpg" });
        await page.Button("Undo").ClickAsync();
        await page.DismissErrorAsync("a.jpg");
        Assert.Equal(["c.jpg"], await shop.ListAsync());

        async Task ReplaceAsync()
        {
            await Expect(page.GetByTestId("facts")).Not.ToContainTextAsync("768 × 512");
            await page.ChooseFileAsync("new.jpg", TestFiles.Photo(OtherPhoto));
            await page.AnswerAsync("Replace");
            await Expect(page.GetByTestId("facts")).ToContainTextAsync("768 × 512");
            await page.DismissSuccessAsync("replaced");
        }
    }

    [Fact]
    public async Task UploadPanel_AfterTheTrashIsTurnedOff_PromisesNoPreviousFile()
    {
        using var shop = await Shop.CreateAsync(console, "No trash", "a.jpg");
        await using var tab = await shop.OpenAsync("originals");
        var (page, conflicts) = (tab.Page, tab.Page.GetByTestId("upload-conflicts"));
        await page.ChooseFileAsync("a.jpg", TestFiles.Photo(OtherPhoto));
        await page.Button("Replace").ClickAsync();
        await Expect(page.GetByTestId("undo")).ToContainTextAsync("a.jpg");

        await shop.UploadAsync("a.jpg", "p10-wine.jpg");
        await shop.PostAsync("v1/originals:configure-trash", new { keepSeconds = 0 });
        await shop.PostAsync("v1/originals:empty-trash", new { all = true });
        await page.Button("Undo").ClickAsync();
        await page.DismissErrorAsync("The trash does not have the previous file");

        await page.ChooseFileAsync("a.jpg", TestFiles.Photo(OtherPhoto));
        await Expect(conflicts).ToContainTextAsync("cannot be undone");
        await tab.ScreenshotAsync("replace-without-trash");
    }

    [Fact]
    public async Task UploadPanel_NamesTheFocalPoint_AsksAgainAfterAChange_AndOffersUndo()
    {
        using var shop = await Shop.CreateAsync(console, "Upload undo", "a.jpg");
        await using var tab = await shop.OpenAsync("originals");
        var (page, undo) = (tab.Page, tab.Page.GetByTestId("undo"));
        await page.SetViewportSizeAsync(375, 667);
        await page.ChooseFileAsync("a.jpg", TestFiles.Photo(OtherPhoto));
        await page.Button("Replace").WaitForAsync();

        await shop.UploadAsync("a.jpg", "p10-wine.jpg");
        await shop.Originals.SetFocalPointAsync("a.jpg", new(0.2, 0.7), cancellationToken: Cancel);
        await page.Button("Replace").ClickAsync();
        await Expect(page.GetByTestId("upload-conflicts")).ToContainTextAsync("1 focal point");
        await page.Button("Replace").ClickAsync();
        await Expect(undo).ToContainTextAsync("a.jpg");

        await page.Button("Add from URL").ClickAsync();
        await page.Field("URL").FillAsync("https://unlisted.example/b.jpg");
        await page.AnswerAsync("Add image");
        var message = (await page.Locator(".toast-error").BoundingBoxAsync())!;
        Assert.True(message.Y + message.Height <= (await undo.BoundingBoxAsync())!.Y, "The message covers Undo.");
        await tab.ScreenshotAsync("undo-with-message");
        await page.Button("Undo").ClickAsync();
        await Expect(undo).ToHaveCountAsync(0);
        Assert.Equal(TestFiles.Photo("p10-wine.jpg"), await shop.Originals.DownloadAsync("a.jpg", Cancel));
        Assert.Equal(new(0.2, 0.7), (await shop.Originals.FindAsync("a.jpg", Cancel))!.FocalPoint);
    }
}
