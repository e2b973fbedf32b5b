using System.Diagnostics;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Millrace.Client;
using Millrace.Imaging.Formats;
using Millrace.Testing;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Tenants;

public sealed partial class PlaygroundTests(ConsoleFixture console)
{
    // 768 × 512 pixels.
    private static readonly byte[] Photo = TestFiles.Photo("p2x-kodak23.jpg");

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
        Assert.Equal((ImageFormat.Webp, 300, 200), await PageActions.FetchAsync(copied));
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
        Assert.Equal((ImageFormat.Jpeg, 200, 200), await PageActions.FetchAsync(url));

        var candidates = Candidate().Matches(await ReadSnippetAsync(page, "srcset", "<img"));
        Assert.Equal(["100", "200", "400"], candidates.Select(match => match.Groups[2].Value));
        Assert.Equal((ImageFormat.Jpeg, 400, 400), await PageActions.FetchAsync(candidates[2].Groups[1].Value));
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

    [Fact]
    public async Task Sample_IsSentOnce_AndDraggedChangesAreKeptInTheAddress()
    {
        var server = await console.GetServerAsync();
        await using var tab =
            await console.OpenAsync(server, (await server.CreateTenantAsync("Drag")).Key, "playground");
        var (page, after, uploads) = (tab.Page, tab.Page.GetByTestId("after"), 0);
        page.Request += (_, request) => uploads += request.Method == "GET" ? 0 : 1;
        await tab.ScreenshotAsync("playground-empty");

        await page.Button("Try a sample").ClickAsync();
        await Expect(page.GetByTestId("format-png")).ToContainTextAsync("800 ×");
        await tab.CheckAsync();
        await tab.ScreenshotAsync("playground");
        Assert.True((await page.GetByTestId("viewer").BoundingBoxAsync())!.Width > 700);
        await page.Button("2:1").ClickAsync();
        await Expect(page.Locator(".viewer .after img")).ToHaveJSPropertyAsync("width", 1600);
        await tab.ScreenshotAsync("playground-zoom");

        await page.Field("Query string").FillAsync("width=100&format=jpeg");
        await Expect(page).ToHaveURLAsync(new Regex("jpeg"));
        await page.Button("Crop").ClickAsync();
        await DragAsync(page, 0.2f, 0.6f);
        await Expect(after).ToContainTextAsync("100 × 100");
        await Expect(page).ToHaveURLAsync(new Regex("crop"));
        await tab.ScreenshotAsync("playground-crop");
        await page.ReloadAsync();
        await Expect(after).ToContainTextAsync("100 × 100");
        await page.GoBackAsync();
        await Expect(page.Field("Query string")).ToHaveValueAsync("width=100&format=jpeg");
        await page.Button("Focus").ClickAsync();
        await DragAsync(page, 0.25f, 0);
        await Expect(page.Field("Query string")).ToHaveValueAsync(new Regex("gravity=25%25,25%25"));
        Assert.Equal(1, uploads);
    }

    [Fact]
    public async Task LocalSource_OpensFromTheAddress()
    {
        var server = await console.GetOpenServerAsync();

        await using var tab = await console.OpenAsync(
            server, null, "playground?source=local:///p2x-kodak23.jpg&transform=width%3D300");

        await Expect(tab.Page.GetByTestId("before")).ToContainTextAsync("768 × 512");
        await Expect(tab.Page.GetByTestId("after")).ToContainTextAsync("300 × 200");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Controls_ForFacesHdrAndVideo_ChangeTheRequest()
    {
        await using var tab = await console.OpenAsync(await console.GetOpenServerAsync(), null, "playground");
        var (page, after) = (tab.Page, tab.Page.GetByTestId("after"));

        await page.ChooseFileAsync("people.svg", Portraits.Svg(900, 600, (200, 200, 170)));
        await page.Field("Query string").FillAsync("width=300&height=400&fit=cover&format=jpeg");
        await page.ChooseAsync("Gravity", "face");
        await page.Button("Output").ClickAsync();
        await page.ChooseAsync("HDR", "keep");
        await page.Button("Effects").ClickAsync();
        await page.Field("Blur faces").FillAsync("9");
        await Expect(page).ToHaveURLAsync(new Regex("face.*keep.*blur-faces"));
        await Expect(page.GetByTestId("format-png")).ToContainTextAsync("300 × 400");
        await tab.ScreenshotAsync("playground-faces");

        await page.Field("Query string").FillAsync("format=png");
        await page.ChooseFileAsync("clip.mp4", await CreateClipAsync());
        await Expect(page.GetByTestId("before")).ToContainTextAsync("MP4 · 320 × 180");
        await Expect(after).ToContainTextAsync("320 × 180");
        await page.Button("Pages and video").ClickAsync();
        await page.RunAndWaitForResponseAsync(
            () => page.Field("Video second").FillAsync("2.5"),
            response => response.Ok && response.Url.Contains("video-second=2.5", StringComparison.Ordinal));
        await tab.ScreenshotAsync("playground-video");
        await tab.CheckAsync();
    }

    private static async Task<byte[]> CreateClipAsync()
    {
        using var directory = new TemporaryDirectory();
        var (path, cancel) = (Path.Combine(directory.Path, "clip.mp4"), TestContext.Current.CancellationToken);
        using var ffmpeg = Process.Start("ffmpeg", $"-v error -nostdin -f lavfi -i testsrc2=320x180:d=3 {path}");
        await ffmpeg.WaitForExitAsync(cancel);
        return await File.ReadAllBytesAsync(path, cancel);
    }

    // Drags a square, whose start and side are fractions of the image's height.
    private static async Task DragAsync(IPage page, float start, float side)
    {
        await page.GetByTestId("editor").Locator("img").EvaluateAsync("image => image.decode()");
        var box = (await page.GetByTestId("editor").BoundingBoxAsync())!;
        var (x, y, length) =
            (box.X + (start * box.Width), box.Y + (start * box.Height), MathF.Round(side * box.Height));
        await page.Mouse.MoveAsync(x, y);
        await page.Mouse.DownAsync();
        await page.Mouse.MoveAsync(x + length, y + length, new() { Steps = 3 });
        await page.Mouse.UpAsync();
    }

    private static async Task<string> ReadSnippetAsync(IPage page, string tab, string expected)
    {
        await page.Button(tab).ClickAsync();
        await Expect(page.GetByTestId("snippet")).ToContainTextAsync(expected);
        return (await page.GetByTestId("snippet").TextContentAsync())!;
    }

    [GeneratedRegex(@"(http[^\s""]+) (\d+)w")]
    private static partial Regex Candidate();
}
