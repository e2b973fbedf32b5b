using System.Net;
using System.Text.RegularExpressions;
using Millrace.Testing;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Operators;

public sealed class OnboardingTests(ConsoleFixture console)
{
    private const string TenantName = "Northwind <img src=x onerror=alert(1)>";

    [Fact]
    public async Task Operator_CreatesAPlanATenantAndAKey_AndSeesUsageAndTheInvoicePreview()
    {
        var server = await console.GetServerAsync();
        await using var tab = await console.OpenAsync(server, server.OwnerToken, "operator/plans");

        await CreatePlanAsync(tab);
        var key = await CreateTenantAndKeyAsync(tab);
        await ConvertThreeImagesAsync(server, key);

        await tab.Link("Usage").ClickAsync();
        await Expect(tab.Page.GetByTestId("usage-results").Locator(".stat-value")).ToHaveTextAsync("3");
        await tab.ReviewAsync(tab.Rows(), "tenant-usage");
        await tab.Link("Invoices").ClickAsync();
        await Expect(tab.Page.GetByTestId("invoice-total")).ToContainTextAsync("2.50 EUR");
        await tab.ReviewAsync(tab.Rows(), "tenant-invoices");
        await Expect(tab.Heading).ToHaveTextAsync(TenantName);
        await tab.Link("Tenants").ClickAsync();

        // Other tests create more expensive tenants on the same server.
        await tab.FillAsync("Search", "Northwind");
        await tab.Button("By cost").ClickAsync();
        await Expect(tab.Rows().First).ToContainTextAsync(new Regex(@"Northwind[\s\S]*2\.50 EUR"));
        await tab.ReviewAsync(tab.Rows(), "tenants-by-cost");
        using var visitor = server.CreateClient();
        await visitor.GetAsync("forged/w:9/plain/local:///a.jpg", TestContext.Current.CancellationToken);
        await tab.Link("Overview").ClickAsync();
        await Expect(tab.Page.GetByTestId("availability-30d")).ToContainTextAsync("%");
        await Expect(tab.Page.GetByText("signature-invalid")).ToBeVisibleAsync(new() { Timeout = 60_000 });
        await tab.ReviewAsync(tab.Page.GetByTestId("region"), "overview-serve");
        await tab.Link("Billing").ClickAsync();
        await tab.ReviewAsync(tab.Page.Locator(".stats"), "billing");
        Assert.DoesNotContain("sealed", await tab.Page.InnerTextAsync("main"), StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task Overview_OnAnOpenServer_IsServedWithoutManagement()
    {
        var server = await console.GetOpenServerAsync();

        await using var tab = await console.OpenAsync(server, server.OwnerToken, "operator");

        await Expect(tab.Page.GetByTestId("availability-5m")).ToBeVisibleAsync();
        await tab.Link("Quarantine").ClickAsync();
        await tab.ReviewAsync(tab.Page.GetByText("No quarantined images"), "quarantine-empty");
    }

    // The plan has no monthly fee, because a prorated fee would depend on the date.
    private static async Task CreatePlanAsync(ConsoleTab tab)
    {
        await tab.Link("New plan").ClickAsync();
        await tab.FillAsync("Plan name", "metered");
        await tab.Button("Converted images").ClickAsync();
        await tab.FillAsync("Units per price", "3");
        await tab.FillAsync("Price (EUR)", "2.5");
        await tab.ReviewAsync(tab.Page.GetByText("2.50 EUR per 3"), "plan-new");
        await tab.Button("Create plan").ClickAsync();
        await Expect(tab.Heading).ToHaveTextAsync("metered");
    }

    private static async Task<string> CreateTenantAndKeyAsync(ConsoleTab tab)
    {
        await tab.Link("Tenants").ClickAsync();
        await tab.Button("New tenant").ClickAsync();
        await tab.FillAsync("Tenant name", TenantName);
        await tab.ChooseAsync("Plan", "metered");
        await tab.Button("Create tenant").ClickAsync();
        await tab.FillAsync("Key name", "Web shop");
        await tab.Button("Create key").ClickAsync();
        var key = await tab.Page.GetByTestId("secret").InnerTextAsync();
        await tab.AnswerAsync("Done");
        await tab.ReviewAsync(tab.Rows(), "tenant-keys");
        return key.Trim();
    }

    private static async Task ConvertThreeImagesAsync(ConsoleServer server, string key)
    {
        var token = TestContext.Current.CancellationToken;
        var photo = await File.ReadAllBytesAsync(
            Path.Combine(TestFiles.Root, "tests", "corpus", "p2x-kodak23.jpg"), token);
        using var client = server.CreateClient(key);
        for (var width = 100; width <= 300; width += 100)
        {
            using var body = new ByteArrayContent(photo);
            using var response = await client.PostAsync($"v1/images:convert?width={width}", body, token);
            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        }
        var path = $"admin/v1/tenants/{Uri.EscapeDataString(TenantName)}/usage-report";
        await Wait.UntilAsync(
            async () => (int?)(await server.AdminAsync(HttpMethod.Get, path))!["total"]?["results"] == 3,
            "the usage has reached the ledger");
    }
}
