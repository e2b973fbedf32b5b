using System.Text.Json.Nodes;
using Microsoft.Playwright;
using Millrace.Engines;
using Millrace.Testing;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Tenants;

/// <summary>Tests the pages that show a tenant's traffic: jobs, webhooks, usage and invoices.</summary>
public sealed class ActivityTests(ConsoleFixture console)
{
    [Fact]
    public async Task Job_AppearsWithItsResultDeliveryAndUsage()
    {
        using var messages = new SemaphoreSlim(0);
        await using var receiver = await StubServer.StartAsync(_ =>
        {
            messages.Release();
            return Task.CompletedTask;
        });
        var server = await console.GetServerAsync();
        var tenant = await server.CreateTenantAsync("Activity");
        using var client = server.CreateClient(tenant.Key);
        await using var tab = await console.OpenAsync(server, tenant.Key, "webhooks");
        var page = tab.Page;

        await page.Field("Endpoint name").FillAsync("app");
        await page.Field("Endpoint URL").FillAsync(receiver.Address);
        await page.Button("Save endpoint").ClickAsync();
        Assert.StartsWith("whsec_", Assert.Single(await page.TakeSecretsAsync()));
        using var photo = new ByteArrayContent(TestFiles.Photo("p2x-kodak23.jpg"));
        using var response = await client.PostAsync(
            new Uri("v1/jobs?width=90&webhook=app", UriKind.Relative), photo, Cancel);
        var job =
            (string)(await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>(Cancel))!["id"]!;
        Assert.True(await messages.WaitAsync(TimeSpan.FromMinutes(1), Cancel));

        await page.OpenFromMenuAsync("jobs");
        await Expect(page.GetByRole(AriaRole.Row, new() { Name = job })).ToContainTextAsync("90 × 60");
        await tab.ScreenshotAsync("jobs");
        var download = await page.RunAndWaitForDownloadAsync(
            () => page.GetByRole(AriaRole.Link, new() { Name = "result" }).ClickAsync());
        Assert.Null(await download.FailureAsync());
        await tab.CheckAsync();

        await page.OpenFromMenuAsync("webhooks");
        await page.Button($"Replay the event {job}").ClickAsync();
        await tab.CheckAsync();

        await page.OpenFromMenuAsync("invoices");
        await Expect(page.GetByRole(AriaRole.Heading, new() { Level = 2 })).ToHaveCountAsync(2);
        await tab.CheckAsync();

        await page.OpenFromMenuAsync("usage");
        await Expect(page.GetByTestId("usage-results").Locator(".stat-value")).ToHaveTextAsync("1");
        await page.GetByLabel("Conversions per month").FillAsync("1");
        await page.Button("Set budget").ClickAsync();
        await Expect(page.GetByTestId("budget-notice")).ToBeVisibleAsync(new() { Timeout = 60_000 });
        await tab.ScreenshotAsync("budget");
        await page.Button("By region").ClickAsync();
        await Expect(page.Locator(".chart-legend")).ToHaveTextAsync("local");
        await Expect(page.Locator(".chart-column > div")).ToHaveCountAsync(1);
        await tab.CheckAsync();
        Assert.True(await messages.WaitAsync(TimeSpan.FromMinutes(1), Cancel));
    }
}
