using System.Net;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Access;

public sealed class OpenServerTests(ConsoleFixture console)
{
    [Fact]
    public async Task HomePage_LinksToThePlayground_AndOperatorPagesNeedTheToken()
    {
        var server = await console.GetOpenServerAsync();
        Assert.Contains($"{server.Url}console\n", server.Output, StringComparison.Ordinal);
        await using var tab = await console.OpenAsync(server, null, "../");
        // The home page has no icon, and its policy blocks the browser's request for one.
        tab.ExpectErrors("favicon.ico", "sandboxed");
        var page = tab.Page;

        await page.GetByRole(AriaRole.Link, new() { Name = "Web console" }).ClickAsync();
        await Expect(page).ToHaveURLAsync(tab.Url + "playground");
        await page.GetByRole(AriaRole.Link, new() { Name = "Quarantine" }).ClickAsync();
        await Expect(tab.Heading).ToHaveTextAsync("Access denied");
        await tab.CheckAsync();
        await tab.ScreenshotAsync("access-denied");

        await page.GetByRole(AriaRole.Link, new() { Name = "Sign in" }).ClickAsync();
        await page.GetByLabel("Operator token").FillAsync(server.OwnerToken);
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.GetByTestId("identity")).ToContainTextAsync("owner");
        await Expect(page).ToHaveURLAsync(tab.Url + "operator/quarantine");
        await Expect(tab.Heading).Not.ToHaveTextAsync("Access denied");
    }

    [Theory]
    [InlineData("Host", "localhost:8080", HttpStatusCode.OK)]
    [InlineData("Host", "[::1]:8080", HttpStatusCode.OK)]
    [InlineData("Host", "rebound.example", HttpStatusCode.Forbidden)]
    [InlineData("Host", "localhost.example", HttpStatusCode.Forbidden)]
    [InlineData("X-Forwarded-For", "192.0.2.1", HttpStatusCode.Forbidden)]
    [InlineData("Forwarded", "for=192.0.2.1", HttpStatusCode.Forbidden)]
    public async Task Page_IsServedOnlyToLocalClientsOnLocalNames(string header, string value, HttpStatusCode expected)
    {
        using var client = (await console.GetOpenServerAsync()).CreateClient();
        client.DefaultRequestHeaders.Add(header, value);

        using var response = await client.GetAsync("console/playground", Cancel);

        Assert.Equal(expected, response.StatusCode);
    }

    [Theory]
    [InlineData("console/rs:fit:40:40/plain/local:///p10-wine.jpg@png")]
    [InlineData("console/_api/unsafe/rs:fit:40:40/plain/local:%2F%2F%2Fp10-wine.jpg@png")]
    public async Task ImageUrl_BelowTheConsolePath_ReturnsTheImage(string path)
    {
        using var client = (await console.GetOpenServerAsync()).CreateClient();

        using var response = await client.GetAsync(path, Cancel);

        Assert.Equal("image/png", response.Content.Headers.ContentType?.MediaType);
    }

    [Theory]
    [InlineData("console/_api/metrics", HttpStatusCode.NotFound)]
    [InlineData("console/_api/v1/..%2Fmetrics", HttpStatusCode.BadRequest)]
    [InlineData("console/_API/a?/console/_api/v1/account/whoami", HttpStatusCode.BadRequest)]
    [InlineData("console/_api/console/playground", HttpStatusCode.NotFound)]
    [InlineData("console/_management/admin/v1/quarantine", HttpStatusCode.Unauthorized)]
    public async Task Forwarding_ExposesNoOtherRoutes(string path, HttpStatusCode expected)
    {
        using var client = (await console.GetOpenServerAsync()).CreateClient();

        using var response = await client.GetAsync(path, Cancel);

        Assert.Equal(expected, response.StatusCode);
    }
}
