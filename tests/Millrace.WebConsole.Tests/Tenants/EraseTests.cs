using System.Net;
using Microsoft.Playwright;
using Millrace.Client;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Tenants;

public sealed class EraseTests(ConsoleFixture console)
{
    [Fact]
    public async Task Erase_OfAFolderAndAFile_RemovesWhatItHasShown()
    {
        using var shop = await Shop.CreateAsync(console, "Erase", "4/a.jpg", "4/b.jpg", "4/old.jpg", "42/a.jpg");
        await shop.UploadAsync("<b>.jpg", "p2x-kodak23.jpg");
        var job = await RunJobAsync(shop, "4/a.jpg");
        await shop.Originals.DeleteAsync("4/old.jpg", Cancel);
        await using var tab = await shop.OpenAsync("originals");
        var (page, items) = (tab.Page, tab.Page.GetByTestId("erased-items").Locator("li"));

        await page.GetByLabel("Select 4/").CheckAsync();
        await tab.ScreenshotAsync("erase-selection");
        await page.Button("Erase").ClickAsync();
        await Expect(items).ToHaveTextAsync(["2 originals", "1 file in the trash", "1 job"]);
        await tab.CheckAsync();
        await tab.ScreenshotAsync("erase-dialog");
        await page.AnswerAsync("Cancel");
        Assert.Equal(4, (await shop.ListAsync()).Length);
        await page.Button("Erase").ClickAsync();
        await page.AnswerAsync("Erase");

        await Expect(page.GetByTestId("erasure")).ToContainTextAsync("2 originals, 1 file in the trash, 1 job");
        await Expect(page.GetByLabel("Select 4/")).ToHaveCountAsync(0);
        await AssertErasedAsync(shop, job);

        await page.Locator(".tile").ClickAsync();
        await page.GetByTestId("facts").WaitForAsync();
        await tab.ScreenshotAsync("erase-original");
        await page.Button("Erase").ClickAsync();
        await page.AnswerAsync("Erase");
        await Expect(page.GetByTestId("erasure").First).ToContainTextAsync("“<b>.jpg” is complete");
        await Expect(page.Locator(".tile")).ToHaveCountAsync(0);
        await tab.CheckAsync();
        await tab.ScreenshotAsync("erase-result");
        Assert.Equal(["42/a.jpg"], await shop.ListAsync());
    }

    [Fact]
    public async Task Erase_OfAFolderThatGrowsMeanwhile_AsksAgain()
    {
        using var shop = await Shop.CreateAsync(console, "Erase more", "4/a.jpg");
        await using var tab = await shop.OpenAsync("originals");
        var (page, items) = (tab.Page, tab.Page.GetByTestId("erased-items").Locator("li"));
        await page.GetByLabel("Select 4/").CheckAsync();
        await page.Button("Erase").ClickAsync();
        await Expect(items).ToHaveTextAsync(["1 original"]);

        await shop.UploadAsync("4/b.jpg", Shop.Photo);
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Erase" }).ClickAsync();

        await Expect(items).ToHaveTextAsync(["2 originals"]);
        Assert.Equal(2, (await shop.ListAsync()).Length);
        await tab.ScreenshotAsync("erase-again");
        await page.AnswerAsync("Erase");
        await Expect(page.GetByTestId("erasure")).ToContainTextAsync("Erased 2 originals");
    }

    [Fact]
    public async Task Erase_InTheTrash_AlsoFindsTheJobOfAPermanentlyDeletedFile()
    {
        using var shop = await Shop.CreateAsync(console, "Erase trash", "4/a.jpg");
        await shop.UploadAsync("b.jpg", "p2x-kodak23.jpg");
        Guid[] jobs = [await RunJobAsync(shop, "4/a.jpg"), await RunJobAsync(shop, "b.jpg")];
        foreach (var path in await shop.ListAsync()) await shop.Originals.DeleteAsync(path, Cancel);
        await using var tab = await shop.OpenAsync("originals/trash");
        var (page, result) = (tab.Page, tab.Page.GetByTestId("erasure").First);

        await page.Button("Erase b.jpg").ClickAsync();
        await page.AnswerAsync("Erase");
        await Expect(result).ToContainTextAsync("1 file in the trash, 1 job");
        await Expect(page.GetByTestId("trashed")).ToHaveTextAsync(["4/a.jpg"]);
        await tab.CheckAsync();
        await tab.ScreenshotAsync("erase-trash");
        await page.Button("Empty trash").ClickAsync();
        await page.AnswerAsync("Delete");
        await Expect(page.Locator(".toasts .toast")).ToContainTextAsync("use Erase");

        await ErasePathAsync(page, "4");
        await Expect(result).ToContainTextAsync("Nothing matches “4”");
        await ErasePathAsync(page, "4/");
        await Expect(result).ToContainTextAsync("Erased 1 job");
        foreach (var job in jobs) await AssertErasedAsync(shop, job);
    }

    [Fact]
    public async Task Erase_ThatTakesLong_ClaimsOnlyWhatTheServerHasReported()
    {
        const string CanLeave = "the server continues";
        await using var edge = await ScriptedEdge.StartAsync();
        await using var tab = await console.OpenAsync(edge.Management, edge.Key, "originals/trash");
        var (page, erasure) = (tab.Page, tab.Page.GetByTestId("erasure"));

        await ReviewAsync(page, "4/");
        await edge.RespondAsync(null, 202, new { next = "count", waitingFor = "the search for jobs" });
        await Expect(page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("the search for jobs");
        await Expect(page.Button("Erase")).ToBeDisabledAsync();
        await edge.RespondAsync("count", 200, new { originals = 3000, complete = true });
        var recount = edge.RespondAsync(null, 200, new { originals = 3000, complete = true });
        await Task.WhenAll(page.AnswerAsync("Erase"), recount);
        await Expect(erasure).ToBeInViewportAsync();
        await Expect(erasure).Not.ToContainTextAsync(CanLeave);

        await edge.RespondAsync(null, 202, new { next = "task", waitingFor = "the files (2,000 so far)" });
        await Expect(erasure).ToContainTextAsync("the files (2,000 so far)");
        await Expect(erasure).ToContainTextAsync(CanLeave);
        await tab.CheckAsync();
        await tab.ScreenshotAsync("erase-progress");
        await edge.RespondAsync("task", 503, new { });
        await Expect(erasure).ToContainTextAsync("is not confirmed");
        await tab.ScreenshotAsync("erase-failure");
        await page.Button("Retry").ClickAsync();
        await page.OpenFromMenuAsync("keys");
        await edge.RespondAsync("task", 200, new { originals = 2999, complete = true, versionsRemain = true });
        await page.GoBackAsync();

        await Expect(erasure).ToContainTextAsync("2,999 originals");
        await Expect(erasure.GetByRole(AriaRole.Alert)).ToContainTextAsync("old versions");
        await tab.CheckAsync();
        await tab.ScreenshotAsync("erase-versions");
        await erasure.GetByRole(AriaRole.Button).ClickAsync();
        await Expect(erasure).ToHaveCountAsync(0);
    }

    private static async Task ErasePathAsync(IPage page, string path)
    {
        await ReviewAsync(page, path);
        await page.AnswerAsync("Erase");
    }

    private static async Task ReviewAsync(IPage page, string path)
    {
        await page.Button("Erase a path").ClickAsync();
        await page.Field("Path").FillAsync(path);
        await page.AnswerAsync("Review erasure");
    }

    private static async Task<Guid> RunJobAsync(Shop shop, string path)
    {
        var job = await shop.Jobs.SubmitAsync("original:///" + path, new(new ImageTransform { Width = 9 }), Cancel);
        return (await shop.Jobs.WaitAsync(job.Id, Cancel)).Id;
    }

    private static async Task AssertErasedAsync(Shop shop, Guid job)
    {
        var error = await Assert.ThrowsAsync<MillraceException>(() => shop.Jobs.GetAsync(job, Cancel));
        Assert.Equal(HttpStatusCode.NotFound, error.StatusCode);
    }
}
