using System.Text.RegularExpressions;
using Millrace.WebConsole.Tests.Access;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Tenants;

public sealed class PlaygroundToolTests(ConsoleFixture console)
{
    // The photo has 768 × 512 pixels.
    private const string Playground = "playground?source=local:///p2x-kodak23.jpg";

    [Fact]
    public async Task FocusGravityAndFit_WorkFromTheDefaultOptions()
    {
        await using var tab = await console.OpenAsync(await console.GetOpenServerAsync(), null, Playground);
        var (page, after, query) = (tab.Page, tab.Page.GetByTestId("after"), tab.Page.Field("Query string"));

        await page.Button("Focus").ClickAsync();
        await page.GetByTestId("editor").ClickAsync(new() { Position = new() { X = 50, Y = 50 } });
        await Expect(after).ToContainTextAsync("512 × 512");
        await page.Button("16:9").ClickAsync();
        await Expect(after).ToContainTextAsync("768 × 432");
        await tab.CheckAsync();

        await query.FillAsync("width=200");
        await page.ChooseAsync("Gravity", "smart");
        await Expect(after).ToContainTextAsync("200 × 200");
        await page.ChooseAsync("Fit", "inside");
        await Expect(after).ToContainTextAsync("200 × 133");
        await query.FillAsync("width=100");
        await page.ChooseAsync("Fit", "contain");
        await Expect(after).ToContainTextAsync("100 × 100");
    }

    [Fact]
    public async Task CropFrame_FollowsRatiosKeysAndHandles()
    {
        await using var tab = await console.OpenAsync(await console.GetOpenServerAsync(), null, Playground);
        var (page, mark) = (tab.Page, tab.Page.Locator(".mark"));

        await page.Button("Crop").ClickAsync();
        await mark.WaitForAsync();
        await page.Button("1:1").ClickAsync();
        await ExpectCropAsync("128,0,512,512");
        await mark.PressAsync("ArrowRight");
        await ExpectCropAsync("136,0,512,512");
        await page.Keyboard.PressAsync("Shift+ArrowUp");
        await ExpectCropAsync("136,0,507,507");
        await DragAsync("se", -100, -150);
        await ExpectCropAsync(@"136,0,(3\d\d),\1");
        await page.Button("Free").ClickAsync();
        await Expect(page.Button("Free")).ToHaveAttributeAsync("aria-pressed", "true");
        await DragAsync("w", -200, 40);
        await ExpectCropAsync(@"0,0,[45]\d\d,3\d\d");
        await tab.CheckAsync();

        Task ExpectCropAsync(string pattern) =>
            Expect(page.Field("Query string")).ToHaveValueAsync(new Regex($"crop={pattern}$"));

        async Task DragAsync(string handle, int right, int down)
        {
            var box = (await page.Locator($"[data-handle={handle}]").BoundingBoxAsync())!;
            await page.Mouse.MoveAsync(box.X + 5, box.Y + 5);
            await page.Mouse.DownAsync();
            await page.Mouse.MoveAsync(box.X + 5 + right, box.Y + 5 + down);
            await page.Mouse.UpAsync();
        }
    }

    [Theory]
    [InlineData("width=160&height=160&fit=cover")]
    [InlineData("width=160&rotate=90")]
    public async Task CropRatio_DecidesTheResult_AndTheCropEndsWithThePhoto(string transform)
    {
        await using var tab = await console.OpenAsync(
            await console.GetOpenServerAsync(), null, $"{Playground}&transform={Uri.EscapeDataString(transform)}");
        var page = tab.Page;

        await page.Button("Crop").ClickAsync();
        // Separate steps show whether the click was lost, or the preview failed or is still loading.
        await page.Locator(".edit").WaitForAsync();
        await Expect(page.Locator(".edit > p")).ToHaveTextAsync(Array.Empty<string>());
        await page.Locator(".mark").WaitForAsync();
        await page.Button("16:9").ClickAsync();
        await Expect(page.GetByTestId("after")).ToContainTextAsync("160 × 90");

        await page.Button("Change photo").ClickAsync();
        await page.Button("Try a sample").ClickAsync();
        await Expect(page.Field("Query string")).Not.ToHaveValueAsync(new Regex("crop="));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(int.MaxValue)]
    public async Task CropPreview_ThatFails_IsRetried(int failures)
    {
        await using var tab = await console.OpenAsync(await console.GetOpenServerAsync(), null, Playground);
        var (page, remaining) = (tab.Page, failures);
        await page.RouteAsync(
            new Regex("sources:convert.*width=1400"),
            route => remaining-- > 0 ? route.FulfillAsync(new() { Status = 503 }) : route.ContinueAsync());

        await page.Button("Crop").ClickAsync();
        if (failures > 1)
        {
            await Expect(page.Locator(".edit [role=alert]")).ToContainTextAsync("503");
            await tab.ScreenshotAsync("crop-failed");
            remaining = 0;
            await page.Button("Retry").ClickAsync();
        }

        await Expect(page.Locator(".mark")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task Result_ThatFails_CanBeRetried()
    {
        await using var tab = await console.OpenAsync(await console.GetOpenServerAsync(), null, Playground);
        var page = tab.Page;
        await page.RouteAsync(
            new Regex("sources:convert.*width=123"), route => route.FulfillAsync(new() { Status = 503 }),
            new() { Times = 1 });
        await page.Field("Query string").FillAsync("width=123");

        await page.Button("Retry").ClickAsync();

        await Expect(page.GetByTestId("after")).ToContainTextAsync("123 × 82");
    }

    [Fact]
    public async Task Input_DuringAConnectionReset_IsAppliedAfterIt()
    {
        using var proxy = new DroppingProxy(new((await console.GetOpenServerAsync()).Url, "console/"));
        await using var tab = await console.OpenAsync(proxy.Url, null, Playground);
        var page = tab.Page;
        await page.Field("Query string").FillAsync("width=200");
        await Expect(page.GetByTestId("format-png")).ToContainTextAsync("200 ×");

        proxy.Drop();
        await page.Field("Width").FillAsync("333");

        await Expect(page.GetByTestId("after")).ToContainTextAsync("333 × 222");
        await Expect(page.Field("Width")).ToHaveValueAsync("333");
    }

    [Fact]
    public async Task Link_DuringAConnectionReset_IsFollowedAfterIt()
    {
        using var proxy = new DroppingProxy(new((await console.GetOpenServerAsync()).Url, "console/"));
        await using var tab = await console.OpenAsync(proxy.Url, null, "usage");

        proxy.Drop();
        await tab.Page.Locator("#components-reconnect-modal").WaitForAsync();
        await tab.Page.Locator("nav a[href='jobs']").ClickAsync();

        await Expect(tab.Heading).ToHaveTextAsync("Jobs");
    }

    [Fact]
    public async Task Explanation_HasTheValuesOfTheUrlAndTheNameOfTheTenant()
    {
        var server = await console.GetServerAsync();
        var tenant = await server.CreateTenantAsync("Explained");
        await using var tab = await console.OpenAsync(server, tenant.Key, "playground");
        var (page, meanings) = (tab.Page, tab.Page.GetByTestId("url-parts").Locator("dd"));

        await page.Field("Image URL").FillAsync($"/t/{tenant.Id}/x/rs:fill:300:200/g:soea/plain/original:///a.jpg");
        await page.Button("Explain").ClickAsync();

        await Expect(meanings.First).ToHaveTextAsync("Explained");
        await Expect(page.GetByTestId("url-result")).ToContainTextAsync(new Regex("300 × 200.*bottom right"));
        Assert.DoesNotMatch("GRAVITY|2000", string.Concat(await meanings.AllTextContentsAsync()));
    }

    [Fact]
    public async Task Explanation_SaysRejectedOnce_AndDescribesACropInWords()
    {
        var server = await console.GetServerAsync();
        var tenant = await server.CreateTenantAsync("Plain words");
        await using var tab = await console.OpenAsync(server, tenant.Key, "playground");
        var page = tab.Page;
        var panel = page.Locator(".panel", new() { Has = page.GetByTestId("verdict") });

        await ExplainAsync("c:300:200:nowe:10:20/rs:fill:100:100/exp:1");
        await Expect(page.GetByTestId("url-result")).ToContainTextAsync("top left, offset by 10, 20");
        await tab.ScreenshotAsync("explain-crop");
        Assert.DoesNotContain("crop-gravity", await panel.InnerTextAsync(), StringComparison.Ordinal);
        Assert.Equal(1, Regex.Count(await panel.InnerTextAsync(), "rejected"));

        await ExplainAsync("w:wide");
        await Expect(page.GetByTestId("url-parts")).ToContainTextAsync("w:wide");
        Assert.Equal(1, Regex.Count(await panel.InnerTextAsync(), "rejected"));
        await tab.CheckAsync();

        async Task ExplainAsync(string options)
        {
            await page.Field("Image URL").FillAsync($"/t/{tenant.Id}/x/{options}/plain/original:///a.jpg");
            await page.Button("Explain").ClickAsync();
        }
    }
}
