using System.Net;
using Microsoft.Playwright;
using Millrace.Testing;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Tenants;

[Trait("Length", "slow")]
public sealed class OriginalsTests(ConsoleFixture console)
{
    private const string Name = "<img src=x> #1?.jpg";

    [Fact]
    public async Task Original_IsUploadedReplacedOpenedAndDeleted()
    {
        var (server, token) = (await console.GetServerAsync(), TestContext.Current.CancellationToken);
        var tenant = await server.CreateTenantAsync("Originals");
        await server.AdminAsync(HttpMethod.Post, $"admin/v1/tenants/{tenant.Id}/signing-pairs");
        using var client = server.CreateClient(tenant.Key);
        var url = new Uri("v1/originals/" + Uri.EscapeDataString(Name), UriKind.Relative);
        await using var tab = await console.OpenAsync(server, tenant.Key, "originals");
        var (page, tile) = (tab.Page, tab.Page.Locator(".tile"));

        await page.ChooseFileAsync(Name, TestFiles.Photo("p16-fossa.jpg"));
        await Expect(tile).ToContainTextAsync(Name);
        await Expect(tile.Locator("img")).ToHaveJSPropertyAsync("naturalWidth", 400);
        await page.ChooseFileAsync(Name, TestFiles.Photo("p2x-kodak23.jpg"));
        await page.AnswerAsync("Replace");
        await Expect(tile).ToContainTextAsync("768 × 512");
        Assert.Equal(TestFiles.Photo("p2x-kodak23.jpg"), await client.GetByteArrayAsync(url, token));
        await page.ChooseFileAsync("notes.jpg", "These are notes."u8.ToArray());
        await Expect(page.GetByTestId("upload-error")).ToContainTextAsync("notes.jpg");
        tab.ExpectErrors("415");
        await tab.CheckAsync();

        await tile.ClickAsync();
        await Expect(page.GetByTestId("before")).ToContainTextAsync("768 × 512");
        await page.GoBackAsync();
        await page.Button($"Delete {Name}").ClickAsync();
        await page.AnswerAsync("Delete");
        await Expect(page.Locator(".empty-state")).ToBeVisibleAsync();
        Assert.Equal(HttpStatusCode.NotFound, (await client.GetAsync(url, token)).StatusCode);
    }

    [Fact]
    public async Task Pages_WithAKeyThatLacksTheirScope_SaySo()
    {
        var server = await console.GetServerAsync();
        var tenant = await server.CreateTenantAsync("Few scopes", "account");
        await using var tab = await console.OpenAsync(server, tenant.Key, "playground");

        foreach (var link in (string[])["playground", "originals", "jobs", "webhooks"])
        {
            await tab.Page.Locator($"nav a[href='{link}']").ClickAsync();
            await Expect(tab.Page.GetByRole(AriaRole.Heading, new() { Level = 1, Name = link })).ToBeVisibleAsync();
            await Expect(tab.Page.GetByTestId("scope-missing")).ToBeVisibleAsync();
        }
        await tab.CheckAsync();
    }
}
