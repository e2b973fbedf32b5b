using Microsoft.Playwright;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.WebConsole.Tests.Tenants;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Forms;

/// <summary>A message reports what happened, also if a second user has changed something in the meantime.</summary>
public sealed class MessageTests(ConsoleFixture console)
{
    [Fact]
    public async Task Purge_AcceptsAnImageUrl_AndRejectsWhatIsNoSource()
    {
        using var shop = await Shop.CreateAsync(console, "Purge", "a.jpg");
        using var visitor = new HttpClient();
        var url = await shop.SignAsync(new { source = "original:///a.jpg", options = "w:20" });
        await Wait.UntilAsync(IsHitAsync, "the image is cached");
        await using var tab = await shop.OpenAsync("cache");
        var (page, field) = (tab.Page, tab.Page.Locator("input").First);

        foreach (var text in new[] { "summer sale", "a.jpg", "https://unlisted.example/a.jpg", "ftp://a/b.jpg" })
        {
            await field.FillAsync(text);
            await Expect(field).ToHaveAttributeAsync("aria-invalid", "false");
            await field.PressAsync("Enter");
            await Expect(field).ToHaveAttributeAsync("aria-invalid", "true");
        }
        await tab.ScreenshotAsync("purge-rejected");
        await field.FillAsync(url);
        await page.Button("Purge source").ClickAsync();
        await page.AnswerAsync("Purge");

        await Wait.UntilAsync(async () => !await IsHitAsync(), "the image is purged");

        async Task<bool> IsHitAsync()
        {
            using var response = await visitor.GetAsync(new Uri(url), Cancel);
            return response.Headers.TryGetValues("Cache-Status", out var status)
                && status.Single().Contains("hit", StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task MoveAndDelete_WithAFileThatIsGone_ChangeTheOthersAndNameIt()
    {
        string[] names = [.. Enumerable.Range(10, 11).Select(number => $"{number}.jpg")];
        using var shop = await Shop.CreateAsync(console, "Gone", [.. names.Select(name => "a/" + name)]);
        await using var tab = await shop.OpenAsync("originals?folder=a/");
        var (page, error) = (tab.Page, tab.Page.Locator(".toast-error"));

        await page.GetByLabel("Select page").CheckAsync();
        await shop.Originals.DeleteAsync("a/10.jpg", Cancel);
        await page.Button("Move").ClickAsync();
        await page.GetByRole(AriaRole.Dialog).GetByText("All originals").ClickAsync();
        await page.AnswerAsync("Move here");
        await Expect(error).ToContainTextAsync("a/10.jpg");
        await Expect(page.GetByTestId("undo")).ToContainTextAsync("10 originals");
        Assert.Equal(names[1..], await shop.ListAsync());

        await tab.GoAsync("originals");
        await page.GetByLabel("Select page").CheckAsync();
        await shop.Originals.DeleteAsync("11.jpg", Cancel);
        await page.Button("Delete").ClickAsync();
        await page.AnswerAsync("Delete");
        await Expect(error).ToContainTextAsync("11.jpg");
        await Expect(page.GetByTestId("undo")).ToContainTextAsync("9 originals");
        Assert.Empty(await shop.ListAsync());
        await tab.ScreenshotAsync("delete-partly");
        await page.Button("Undo").ClickAsync();
        await Expect(page.Locator(".tile")).ToHaveCountAsync(9);
    }

    [Fact]
    public async Task Actions_ThatChangeNothing_ReportNoSuccess()
    {
        using var shop = await Shop.CreateAsync(console, "No effect", "a.jpg", "old/b.jpg");
        await using var tab = await shop.OpenAsync("originals");
        var page = tab.Page;

        await page.GetByLabel("Select old/").CheckAsync();
        await shop.Originals.DeleteAsync("old/b.jpg", Cancel);
        await page.Button("Move").ClickAsync();
        await page.Field("New subfolder").FillAsync("new");
        await page.AnswerAsync("Move here");
        await page.DismissErrorAsync("old/");

        await page.GetByRole(AriaRole.Link, new() { Name = "Trash" }).ClickAsync();
        await page.Button("Delete old/b.jpg").ClickAsync();
        await shop.PostAsync("v1/originals:restore-prefix", new { prefix = "old/" });
        await page.AnswerAsync("Delete");
        await page.DismissErrorAsync("old/b.jpg");

        await tab.GoAsync("originals/file?path=a.jpg");
        await page.GetByTestId("facts").WaitForAsync();
        await page.ChooseFileAsync("same.jpg", TestFiles.Photo(Shop.Photo));
        await page.AnswerAsync("Replace");
        await page.DismissErrorAsync("same.jpg");
        await page.Button("Rename").ClickAsync();
        await page.AnswerAsync("Rename");
        await page.DismissErrorAsync("a.jpg");
        await page.Button("Duplicate").ClickAsync();
        await page.AnswerAsync("Duplicate");
        await page.DismissErrorAsync("a.jpg");
    }

    [Fact]
    public async Task Endpoint_LooksDisabledAfterA410_AndGetsNoReplayAfterItsDeletion()
    {
        await using var receiver = await StubServer.StartAsync(context =>
        {
            context.Response.StatusCode = 410;
            return Task.CompletedTask;
        });
        using var shop = await Shop.CreateAsync(console, "Gone endpoint");
        using var client = shop.CreateClient();
        await shop.PutAsync("v1/account/endpoints/app", new { url = receiver.Address });
        await Wait.UntilAsync(SubmitAsync, "the edge knows the endpoint");
        await using var tab = await shop.OpenAsync("webhooks");
        var page = tab.Page;

        await Expect(page.Locator("tbody").First.Locator(".badge")).ToHaveTextAsync("disabled");
        await tab.CheckAsync();
        await tab.ScreenshotAsync("endpoint-disabled");
        using var deletion = await client.DeleteAsync(new Uri("v1/account/endpoints/app", UriKind.Relative), Cancel);
        await page.GetByRole(AriaRole.Button, new() { Name = "Replay" }).ClickAsync();

        await page.DismissErrorAsync("app");

        async Task<bool> SubmitAsync()
        {
            using var photo = new ByteArrayContent(TestFiles.Photo(Shop.Photo));
            using var job = await client.PostAsync(
                new Uri("v1/jobs?width=9&webhook=app", UriKind.Relative), photo, Cancel);
            return job.IsSuccessStatusCode;
        }
    }

    [Fact]
    public async Task Session_OfATenantThatIsSuspended_EndsWithThatReason()
    {
        var server = await console.GetServerAsync();
        var tenant = await server.CreateTenantAsync("Suspended");
        await using var tab = await console.OpenAsync(server, tenant.Key, "keys");

        await server.AdminAsync(HttpMethod.Post, $"admin/v1/tenants/{tenant.Id}:suspend");

        await Expect(tab.Page.Locator(".sign-in .notice")).ToContainTextAsync("suspended");
    }

    [Fact]
    public async Task DoubleSubmission_CreatesOneKey_WhoseNameStaysInTheAuditLog()
    {
        var server = await console.GetServerAsync();
        var tenant = await server.CreateTenantAsync("Hasty keys");
        await using var tab = await console.OpenAsync(
            server, server.OwnerToken, $"operator/tenants/{tenant.Id}/keys");
        var page = tab.Page;

        await page.Field("Key name").FillAsync("Twice");
        await Expect(page.Button("Create key")).ToBeEnabledAsync();
        await page.Button("Create key").EvaluateAsync("button => { button.click(); button.click(); }");
        await page.TakeSecretsAsync();
        await Expect(page.Button("Revoke Twice")).ToHaveCountAsync(1);
        await page.Button("Revoke Twice").DblClickAsync();
        await page.AnswerAsync("Revoke");
        await Expect(page.Button("Revoke Twice")).ToHaveCountAsync(0);

        await page.OpenFromMenuAsync("operator/audit");
        await Expect(page.Locator("tbody tr").First).ToContainTextAsync("API key Twice");
        await Expect(page.Locator("tbody tr").Nth(1)).ToContainTextAsync("API key Twice");
        await Expect(page.Locator("tbody tr").Nth(2)).ToContainTextAsync("API key console");
    }
}
