using System.Net;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Millrace.Imaging.Formats;
using Millrace.Testing;
using Millrace.WebConsole.Tests.Access;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Tenants;

public sealed class OriginalsTests(ConsoleFixture console)
{
    private const string Name = "<img src=x> #1?.jpg";

    [Fact]
    public async Task Original_IsUploadedReplacedOpenedAndDeleted()
    {
        var server = await console.GetServerAsync();
        var tenant = await server.CreateTenantAsync("Originals");
        using var client = server.CreateClient(tenant.Key);
        var url = new Uri("v1/originals/" + Uri.EscapeDataString(Name), UriKind.Relative);
        await using var tab = await console.OpenAsync(server, tenant.Key, "originals");
        var (page, tile) = (tab.Page, tab.Page.Locator(".tile"));

        await page.ChooseFileAsync(Name, TestFiles.Photo("p16-fossa.jpg"));
        await Expect(tile).ToContainTextAsync(Name);
        await Expect(tile.Locator("img")).ToHaveJSPropertyAsync("naturalWidth", 400);
        await page.ChooseFileAsync(Name, TestFiles.Photo("p2x-kodak23.jpg"));
        await page.Button("Replace").ClickAsync();
        await Expect(tile).ToContainTextAsync("768 × 512");
        Assert.Equal(TestFiles.Photo("p2x-kodak23.jpg"), await client.GetByteArrayAsync(url, Cancel));
        await page.ChooseFileAsync("notes.jpg", "These are notes."u8.ToArray());
        await Expect(page.GetByTestId("upload-error")).ToContainTextAsync("notes.jpg");
        tab.ExpectErrors("415");
        await tab.CheckAsync();

        await tile.ClickAsync();
        await Expect(page.GetByTestId("facts")).ToContainTextAsync("768 × 512");
        await page.Button("Delete").ClickAsync();
        await page.AnswerAsync("Delete");
        await Expect(page.Locator(".empty-state")).ToBeVisibleAsync();
        Assert.Equal(HttpStatusCode.NotFound, (await client.GetAsync(url, Cancel)).StatusCode);
    }

    [Theory]
    [InlineData("nginx")]
    [InlineData("dropped connection")]
    public async Task DroppedFolder_ThroughAProxy_ArrivesOnceAndHasAWorkingUrl(string network)
    {
        using var folder = new TemporaryDirectory();
        var photo = TestFiles.Photo("p2x-kodak23.jpg");
        var files = Enumerable.Range(0, 200).ToDictionary(
            i => $"shop/{i % 3}/é {i % 2}/{i} #.jpg", i => (byte[])[.. photo, (byte)i]);
        foreach (var (path, bytes) in files) folder.Write(path, bytes);
        folder.Write("shop/.DS_Store", [0]);
        var server = await console.GetServerAsync();
        var tenant = await server.CreateTenantAsync("Through " + network);
        await using var nginx = await Nginx.StartAsync(server);
        using var proxy = new DroppingProxy(new(server.Url, "console/"), 30L * photo.Length);
        var url = network == "nginx" ? nginx.ConsoleUrl : proxy.Url;
        await using var tab = await console.OpenAsync(url, tenant.Key, "originals");
        var page = tab.Page;

        await page.DropAsync(folder["shop"]);

        await Expect(page.GetByTestId("uploads")).ToContainTextAsync("200 of 200 files", new() { Timeout = 120_000 });
        Assert.Equal(network != "nginx", proxy.HasDropped);
        await Expect(page.Locator("#blazor-error-ui")).ToBeHiddenAsync();
        await Expect(page.Locator("#components-reconnect-modal")).ToBeHiddenAsync();
        using var client = server.CreateClient(tenant.Key);
        var stored = (await client.GetFromJsonAsync<JsonNode>("v1/originals?limit=1000", Cancel))!["originals"]!;
        Assert.Equal(
            files.Select(file => $"{file.Key} {Convert.ToHexStringLower(SHA256.HashData(file.Value))}").Order(),
            stored.AsArray().Select(each => $"{each!["path"]} {each["sha256"]}").Order());
        Assert.DoesNotContain(server.Log.Split('\n'), line => line.Contains(tenant.Id) && line.Contains("replaced"));

        await page.GetByLabel("Search").FillAsync("199 #");
        await Expect(page.Locator(".tile img")).ToHaveJSPropertyAsync("naturalWidth", 400);
        await page.Locator(".tile").ClickAsync();
        await page.Button("Create URL").ClickAsync();
        await page.TakeSecretsAsync();
        await page.Button("Copy URL").ClickAsync();
        var copied = await page.EvaluateAsync<string>("navigator.clipboard.readText()");
        Assert.StartsWith(new Uri(url, "..").AbsoluteUri, copied);
        Assert.Equal((ImageFormat.Webp, 768, 512), await PageActions.FetchAsync(copied));
    }

    [Fact]
    public async Task Uploads_CanBeCanceledAndRetried()
    {
        var server = await console.GetServerAsync();
        await using var tab =
            await console.OpenAsync(server, (await server.CreateTenantAsync("Retry")).Key, "originals");
        var (page, uploads) = (tab.Page, tab.Page.GetByTestId("uploads"));
        await page.RouteAsync("**/originals/stalled.jpg", _ => { });
        await page.RouteAsync(
            "**/originals/a.jpg", route => route.FulfillAsync(new() { Status = 500 }), new() { Times = 1 });

        await page.ChooseFileAsync("stalled.jpg", TestFiles.Photo("p16-fossa.jpg"));
        await page.ChooseFileAsync("a.jpg", TestFiles.Photo("p16-fossa.jpg"));
        await Expect(uploads).ToContainTextAsync("1 file could not be stored");
        await page.Button("Cancel").ClickAsync();
        await page.Button("Retry").ClickAsync();

        await Expect(uploads).ToContainTextAsync(new Regex(@"1 of 2 files stored\s+· 1 skipped"));
        await Expect(page.Locator(".tile-name")).ToHaveTextAsync(["a.jpg"]);
    }

    [Fact]
    public async Task Selection_IsMovedAndDeletedWithItsFolders()
    {
        var server = await console.GetServerAsync();
        var tenant = await server.CreateTenantAsync("Alpine Outfitters");
        await server.AdminAsync(HttpMethod.Post, $"admin/v1/tenants/{tenant.Id}/signing-pairs");
        using var client = server.CreateClient(tenant.Key);
        var photos = Directory.GetFiles(Path.Combine(TestFiles.Root, "tests", "corpus"), "p*.jpg").Order().Take(14);
        foreach (var (index, file) in photos.Index())
        {
            using var content = new ByteArrayContent(await File.ReadAllBytesAsync(file, Cancel));
            var path = (index < 10 ? "" : index < 12 ? "banners/" : "winter/") + Path.GetFileName(file);
            (await client.PutAsync("v1/originals/" + path, content, Cancel)).EnsureSuccessStatusCode().Dispose();
        }
        await using var tab = await console.OpenAsync(server, tenant.Key, "originals");
        var (page, tiles) = (tab.Page, tab.Page.Locator(".tile"));

        await page.GetByLabel("Select banners/").CheckAsync();
        await page.GetByLabel("Select p01").CheckAsync();
        await Expect(tiles.Locator("img").Last).ToHaveJSPropertyAsync("naturalWidth", 400);
        await tab.CheckAsync();
        await tab.ScreenshotAsync("library");
        await page.Button("Move").ClickAsync();
        await page.Field("New subfolder").FillAsync("winter");
        await page.AnswerAsync("Move here");
        await Expect(tiles).ToHaveCountAsync(9);
        await page.Button("winter").ClickAsync();
        await Expect(tiles).ToHaveCountAsync(3);
        await tiles.First.ClickAsync();
        await page.GetByTestId("snippet").WaitForAsync();
        await tab.CheckAsync();
        await tab.ScreenshotAsync("original");

        await page.GoBackAsync();
        await page.GetByLabel("Select page").CheckAsync();
        await page.Button("Delete").ClickAsync();
        await page.AnswerAsync("Delete");
        await Expect(page.Locator(".empty-state")).ToBeVisibleAsync();
        Assert.Equal(9, (int)(await client.GetFromJsonAsync<JsonNode>("v1/originals", Cancel))!["storedCount"]!);
    }

    [Fact]
    public async Task MistypedPage_IsAPageOfTheConsole()
    {
        await using var tab = await console.OpenAsync(await console.GetOpenServerAsync(), null, "orginals/shoes");

        await Expect(tab.Heading).ToContainTextAsync("not found");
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
