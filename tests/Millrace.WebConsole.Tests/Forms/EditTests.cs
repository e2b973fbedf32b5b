using Microsoft.Playwright;
using Millrace.WebConsole.Tests.Tenants;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Forms;

/// <summary>An edit starts from what is stored, and changes only what the user has changed.</summary>
public sealed class EditTests(ConsoleFixture console)
{
    private const string BudgetPath = "v1/account/budget";
    private const string EndpointPath = "v1/account/endpoints/app";

    [Fact]
    public async Task Budget_WithANewNumber_KeepsItsAction()
    {
        using var shop = await Shop.CreateAsync(console, "Soft budget");
        await shop.PutAsync(BudgetPath, new { conversions = 500, hard = false });
        await using var tab = await shop.OpenAsync("usage");
        var (page, number) = (tab.Page, tab.Page.GetByLabel("Conversions per month"));
        await Expect(number).ToHaveValueAsync("500");

        await number.FillAsync("1.000");
        await number.PressAsync("Enter");
        await Expect(number).ToHaveAttributeAsync("aria-invalid", "true");
        await tab.CheckAsync();
        await tab.ScreenshotAsync("budget-unclear");
        await SaveAsync("1 000", "1,000");
        Assert.False((bool)(await shop.GetAsync(BudgetPath))["budgets"]![0]!["hard"]!);

        await shop.PutAsync(BudgetPath, new { conversions = 700, hard = true });
        await SaveAsync("2000", "2,000");
        Assert.True((bool)(await shop.GetAsync(BudgetPath))["budgets"]![0]!["hard"]!);

        async Task SaveAsync(string typed, string shown)
        {
            await number.FillAsync(typed);
            await number.PressAsync("Enter");
            await Expect(page.GetByTestId("budget")).ToContainTextAsync(shown);
        }
    }

    [Fact]
    public async Task Endpoint_WithANewUrl_KeepsTheEventsThatAnotherUserHasChosen()
    {
        string[] types = ["job.failed", "budget.exceeded"];
        using var shop = await Shop.CreateAsync(console, "Moved endpoint");
        await shop.PutAsync(EndpointPath, new { url = "http://127.0.0.1:1025/old", types = types[..1] });
        await using var tab = await shop.OpenAsync("webhooks");
        var page = tab.Page;

        await page.Field("Endpoint name").FillAsync("app");
        await Expect(page.Field("Endpoint URL")).ToHaveValueAsync("http://127.0.0.1:1025/old");
        await page.Field("Endpoint URL").FillAsync("http://127.0.0.1:1025/new");
        await shop.PutAsync(EndpointPath, new { url = "http://127.0.0.1:1025/old", types });
        await page.Button("Save endpoint").ClickAsync();
        await page.AnswerAsync("Replace");

        await Expect(page.Locator("tbody")).ToContainTextAsync("/new");
        var stored = (await shop.GetAsync("v1/account/endpoints"))["items"]![0]!;
        Assert.Equal(types, stored["types"]!.AsArray().GetValues<string>());
        await page.Button("Edit app").ClickAsync();
        await Expect(page.Field("Endpoint URL")).ToHaveValueAsync("http://127.0.0.1:1025/new");
        var events = page.GetByRole(AriaRole.Combobox, new() { Name = "Events" });
        await Expect(events).ToHaveValueAsync(string.Join(", ", types));
        await tab.ScreenshotAsync("endpoint-edit");
    }

    [Fact]
    public async Task ChangePhoto_DropsThePointsOfThePreviousPhoto()
    {
        const string Frame = "width=50&height=50&fit=cover";
        var transform = Uri.EscapeDataString(Frame + "&gravity=10%25,80%25");
        await using var tab = await console.OpenAsync(
            await console.GetOpenServerAsync(), null,
            $"playground?source=local:///{Shop.Photo}&transform={transform}");

        await tab.Page.Button("Change photo").ClickAsync();
        await tab.Page.Button("Try a sample").ClickAsync();

        await Expect(tab.Page.Field("Query string")).ToHaveValueAsync(Frame);
    }

    [Fact]
    public async Task Tenant_ThatAnotherOperatorHasChanged_IsNotOverwritten_AndTheErrorNamesNoHeader()
    {
        var server = await console.GetServerAsync();
        var tenant = await server.CreateTenantAsync("Contested");
        await using var tab = await console.OpenAsync(
            server, server.OwnerToken, $"operator/tenants/{tenant.Id}/settings");
        var (page, error) = (tab.Page, tab.Page.Locator(".toast-error"));

        await page.Field("Tenant name").FillAsync("Contested and renamed");
        await server.AdminAsync(HttpMethod.Post, $"admin/v1/tenants/{tenant.Id}:suspend");
        await page.Button("Save").ClickAsync();

        Assert.DoesNotMatch("ETag|header", await error.InnerTextAsync());
        var stored = await server.AdminAsync(HttpMethod.Get, $"admin/v1/tenants/{tenant.Id}");
        Assert.Equal("Contested", (string?)stored!["name"]);
    }
}
