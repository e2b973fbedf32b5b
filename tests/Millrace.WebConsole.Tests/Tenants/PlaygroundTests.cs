using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Millrace.Client;
using Millrace.Imaging.Formats;
using Millrace.Testing;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Tenants;

[Trait("Length", "slow")]
public sealed partial class PlaygroundTests(ConsoleFixture console)
{
    // 768 × 512 pixels.
    private static readonly byte[] Photo = TestFiles.Photo("p2x-kodak23.jpg");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task NewUser_WithOpen_GetsFromStartupToAWorkingUrl()
    {
        var server = await console.GetOpenServerAsync();
        await using var tab = await console.OpenAsync(server, null, "");
        var page = tab.Page;

        await page.ChooseFileAsync("notes.jpg", "These are notes."u8.ToArray());
        await Expect(page.GetByTestId("photo-error")).ToContainTextAsync("notes.jpg");
        tab.ExpectErrors("415");
        await page.EvaluateAsync(
            """
            data => {
                const dataTransfer = new DataTransfer();
                dataTransfer.items.add(new File([Uint8Array.from(atob(data), c => c.charCodeAt(0))], "parrots.jpg"));
                document.querySelector("h1").dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true }));
            }
            """, Convert.ToBase64String(Photo));
        await page.Field("Width").FillAsync("300");
        await Expect(page.GetByTestId("after")).ToContainTextAsync("300 × 200");
        await Expect(page.GetByTestId("format-png")).ToContainTextAsync("300 × 200");
        await page.Button("Create URL").ClickAsync();
        await page.Button("Copy URL").ClickAsync();

        var copied = await page.EvaluateAsync<string>("navigator.clipboard.readText()");
        Assert.Equal((ImageFormat.Webp, 300, 200), await FetchAsync(copied));
        await tab.CheckAsync();

        // Without management, the usage comes from the edge and has no cost.
        await page.OpenFromMenuAsync("usage");
        await Expect(page.GetByTestId("usage-requests")).ToBeVisibleAsync();
        await Expect(page.GetByTestId("usage-cost")).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task Tenant_WithoutASigningPair_GetsSignedUrlsCodeAndAPreset()
    {
        var server = await console.GetServerAsync();
        var tenant = await server.CreateTenantAsync("Playground");
        await using var tab = await console.OpenAsync(server, tenant.Key, "playground");
        var page = tab.Page;

        await page.ChooseFileAsync("<b>ä 100%.jpg", Photo);
        await page.Field("Query string").FillAsync("width=200&height=200&format=jpeg");
        await page.ChooseAsync("Fit", "cover");
        await Expect(page.GetByTestId("after")).ToContainTextAsync("200 × 200");
        await page.Button("Create URL").ClickAsync();
        var pair = await page.TakeSecretsAsync();
        var url = await ReadSnippetAsync(page, "URL", "/t/");
        Assert.Equal((ImageFormat.Jpeg, 200, 200), await FetchAsync(url));

        var candidates = Candidate().Matches(await ReadSnippetAsync(page, "srcset", "<img"));
        Assert.Equal(["100", "200", "400"], candidates.Select(match => match.Groups[2].Value));
        Assert.Equal((ImageFormat.Jpeg, 400, 400), await FetchAsync(candidates[2].Groups[1].Value));
        Assert.DoesNotContain(pair[0], await ReadSnippetAsync(page, "C#", nameof(ImageUrlBuilder)));

        await page.Button("Preset").ClickAsync();
        await page.Field("Preset name").FillAsync("square");
        await page.Button("Save preset").ClickAsync();
        await Expect(page.Field("Preset name")).ToBeEmptyAsync();
        var presets = await server.AdminAsync(HttpMethod.Get, $"admin/v1/tenants/{tenant.Id}/presets");
        Assert.Equal("width=200&height=200&fit=cover&format=jpeg", (string?)presets!["presets"]!["square"]);

        await page.Field("Image URL").FillAsync(url.Replace("w:200", "w:201", StringComparison.Ordinal));
        await page.Button("Explain").ClickAsync();
        await Expect(page.GetByTestId("verdict").Locator(".badge-bad")).ToBeVisibleAsync();
        await Expect(page.GetByTestId("url-parts")).ToContainTextAsync("w:201");
        await page.Button("Effects").ClickAsync();
        await page.Field("Contrast").FillAsync("11");
        await Expect(page.GetByTestId("preview-error")).ToContainTextAsync("contrast");
        await tab.CheckAsync();
    }

    private static async Task<string> ReadSnippetAsync(IPage page, string tab, string expected)
    {
        await page.Button(tab).ClickAsync();
        await Expect(page.GetByTestId("snippet")).ToContainTextAsync(expected);
        return (await page.GetByTestId("snippet").TextContentAsync())!;
    }

    // Requests a URL without any credential, as a visitor of the tenant's website does.
    private static async Task<(ImageFormat, int, int)> FetchAsync(string url)
    {
        using var visitor = new HttpClient();
        var header = HeaderProbe.Read(await visitor.GetByteArrayAsync(new Uri(url), Token)).Header!;
        return (header.Format, header.Width, header.Height);
    }

    [GeneratedRegex(@"(http[^\s""]+) (\d+)w")]
    private static partial Regex Candidate();
}
