using Millrace.Imaging.Formats;
using Millrace.Testing;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Tenants;

public sealed class SiteTests(ConsoleFixture console)
{
    [Fact]
    public async Task Site_GetsUrlsAndCodeWithoutItsTenantId()
    {
        using var files = new TemporaryDirectory();
        files.Write("site.json", """{ "Pictures": { "Site": "first" } }"""u8.ToArray());
        await using var server = await ConsoleServer.ServeAsync("--kernels", "1", "--settings", files["site.json"]);
        string[] scopes = ["convert", "jobs", "account"];
        var key = await server.AdminAsync(HttpMethod.Post, "admin/v1/tenants/first/keys", new { name = "a", scopes });
        using var shop = new Shop(console, server, (string)key!["key"]!);
        await shop.UploadAsync("a.jpg", Shop.Photo);
        await using var tab = await shop.OpenAsync("originals/file?path=a.jpg");
        var (page, snippet) = (tab.Page, tab.Page.GetByTestId("snippet"));

        await page.Button("Create URL").ClickAsync();
        await page.TakeSecretsAsync();

        var url = (await snippet.TextContentAsync())!;
        Assert.DoesNotContain("/t/", url, StringComparison.Ordinal);
        Assert.Equal(ImageFormat.Webp, (await PageActions.FetchAsync(url)).Item1);
        foreach (var (kind, text) in new[] { ("C#", "using"), ("TypeScript", "env.") })
        {
            await page.Button(kind).ClickAsync();
            await Expect(snippet).ToContainTextAsync(text);
            await Expect(snippet).Not.ToContainTextAsync("tenant", new() { IgnoreCase = true });
        }
        foreach (var name in new[] { "sources", "signing" })
        {
            await tab.GoAsync(name);
            await Expect(page.GetByTestId("site-note")).ToBeVisibleAsync();
            await tab.ScreenshotAsync("site-" + name);
        }
    }

    [Fact]
    public async Task Site_WithDefaultSettings_SeesNoPrices_ButTheLimitsAndPresetsOfItsServer()
    {
        await using var server = await ConsoleServer.ServeAsync(
            ["--kernels", "1"], ("Pictures__Site", "first"), ("Pictures__Url__Presets__0", "thumb=w:300"));
        string[] scopes = ["account"];
        var key = await server.AdminAsync(HttpMethod.Post, "admin/v1/tenants/first/keys", new { name = "a", scopes });
        await using var tab = await console.OpenAsync(server, (string)key!["key"]!, "usage");
        var page = tab.Page;

        await page.GetByTestId("usage-results").WaitForAsync();
        await Expect(page.Locator("[href=plan], [href=invoices], [data-testid=usage-cost]")).ToHaveCountAsync(0);
        await tab.ScreenshotAsync("site-usage");

        await page.OpenFromMenuAsync("sources");
        await page.Field("Origin").FillAsync("http://*.example.com");
        await page.Button("Add source").ClickAsync();
        await page.DismissErrorAsync("http://*.example.com");
        await page.OpenFromMenuAsync("webhooks");
        await page.Field("Endpoint name").FillAsync("app");
        await page.Field("Endpoint URL").FillAsync("http://example.com/hook");
        await page.Button("Save endpoint").ClickAsync();
        await page.DismissErrorAsync("http://example.com/hook");

        await page.OpenFromMenuAsync("presets");
        await Expect(page.Locator("tbody")).ToContainTextAsync("w:300");
        await Expect(page.Button("Delete thumb")).ToHaveCountAsync(0);
        await tab.ScreenshotAsync("site-presets");
    }
}
