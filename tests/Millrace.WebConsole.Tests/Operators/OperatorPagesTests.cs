using System.Text.Json.Nodes;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Operators;

/// <summary>Tests the operator pages of a separate management service.</summary>
public sealed class OperatorPagesTests(ConsoleFixture console, SampleInstallation sample)
    : IClassFixture<SampleInstallation>
{
    [Fact]
    public async Task Regions_ShowReportsOrSilence_AndAReleaseReachesTheEdgesAndTheAuditLog()
    {
        var server = await sample.GetServerAsync();
        await using var tab = await console.OpenAsync(
            server, await server.CreateOperatorAsync("operator", "ann"), "operator");

        await Expect(tab.Page.GetByTestId("availability-30d")).ToContainTextAsync("99.960%");
        await Expect(tab.Page.Locator(".stat-value").First).ToHaveTextAsync("237");
        await tab.ReviewAsync(tab.Rows(), "overview");
        await Expect(tab.Rows().Locator("a").First).ToContainTextAsync($" {SampleInstallation.Tenants}");
        await tab.Page.GetByText("us-east").ClickAsync();
        await tab.ReviewAsync(tab.Page.GetByTestId("region-silent"), "overview-silent");
        await Expect(tab.Page.Locator(".stat-value")).ToHaveCountAsync(0);

        await tab.Link("Quarantine").ClickAsync();
        var release = tab.Button("Release 9f86d0819f86d081");
        await tab.ReviewAsync(release, "quarantine");
        await release.ClickAsync();
        await tab.AnswerAsync("Release");
        await Expect(release).ToHaveCountAsync(0);
        var releases = await sample.ReportAsync(server, "eu-west", "edge-1");
        Assert.Equal("token:ann", (string?)Assert.Single(releases)!["operator"]);
        await tab.Link("Audit log").ClickAsync();
        await Expect(tab.Rows().First).ToContainTextAsync("Quarantine released");
        await tab.ReviewAsync(tab.Rows(), "audit");
        await tab.FillAsync("Tenant", "Acme Outdoor 03");
        await tab.Button("Filter").ClickAsync();
        await Expect(tab.Rows()).ToHaveCountAsync(1);
    }

    [Fact]
    public async Task Tenants_ArePagedAndSearched_AndChangeOnlyAfterConfirmation()
    {
        var server = await sample.GetServerAsync();
        await using var tab = await console.OpenAsync(server, server.OwnerToken, "operator/tenants");
        await Expect(tab.Rows()).ToHaveCountAsync(25);
        await tab.ReviewAsync(tab.Rows(), "tenants");
        await tab.Button("Next").ClickAsync();
        await Expect(tab.Rows()).ToHaveCountAsync(SampleInstallation.Tenants - 25);
        await tab.FillAsync("Search", "hotels 04");
        await Expect(tab.Rows()).ToHaveCountAsync(1);
        await tab.Link("Blue Harbor Hotels 04").ClickAsync();
        await tab.Page.Locator(".notice, [data-testid=usage-warning]").First.WaitForAsync();
        await tab.ScreenshotAsync("operator-tenant-usage-unavailable");
        await tab.Link("Image URLs").ClickAsync();
        await tab.ReviewAsync(tab.Page.Locator("h2"), "tenant-urls");
        await tab.Link("Settings").ClickAsync();
        await tab.ReviewAsync(tab.Button("Suspend"), "tenant-settings");

        await tab.Button("Delete").ClickAsync();
        await tab.AnswerAsync("Cancel");
        await tab.ChooseAsync("Plan", "free");
        await tab.Button("Save").ClickAsync();
        await tab.AnswerAsync("Change plan");
        await Expect(tab.Link("free")).ToBeVisibleAsync();
        await tab.Button("Suspend").ClickAsync();
        await tab.AnswerAsync("Suspend");
        await Expect(tab.Button("Resume")).ToBeVisibleAsync();
        var tenant = (await server.AdminAsync(HttpMethod.Get, "admin/v1/tenants/Blue Harbor Hotels 04"))!;
        Assert.Equal(("free", "suspended"), ((string?)tenant["plan"], (string?)tenant["state"]));
        await tab.Button("Delete").ClickAsync();
        await tab.AnswerAsync("Delete");
        await Expect(tab.Button("Restore")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task NewPlanVersion_ChangesOnlyTheEditedValue()
    {
        var server = await sample.GetServerAsync();
        var expected = (await server.AdminAsync(HttpMethod.Get, "admin/v1/plans/business"))!;
        await using var tab = await console.OpenAsync(server, server.OwnerToken, "operator/plans");
        await tab.ReviewAsync(tab.Rows(), "plans");

        await tab.Link("business").ClickAsync();
        await tab.Button("New version").ClickAsync();
        await tab.FillAsync("Monthly fee", "59.99");
        await tab.Page.GetByLabel("Job retention (hours)").FocusAsync();
        await tab.Page.GetByLabel("Image size (MB)").FocusAsync();
        await tab.ScreenshotAsync("operator-plan-edit");
        await tab.Button("Publish version").ClickAsync();
        await tab.AnswerAsync("Publish");
        await Expect(tab.Rows()).ToHaveCountAsync(2);

        (expected["version"], expected["monthlyMicros"]) = (2, 59_990_000);
        var actual = await server.AdminAsync(HttpMethod.Get, "admin/v1/plans/business");
        Assert.True(JsonNode.DeepEquals(expected, actual), actual!.ToJsonString());
        await tab.ReviewAsync(tab.Rows(), "plan");
    }

    [Fact]
    public async Task Viewer_IsOfferedNoChanges()
    {
        var server = await sample.GetServerAsync();
        var viewer = await server.CreateOperatorAsync("viewer");
        await using var tab = await console.OpenAsync(server, viewer, "operator/plans");
        var actions = tab.Page.Locator("main :is(.mud-button-filled, .mud-button-outlined)");

        await Expect(tab.Rows()).ToHaveCountAsync(2);
        await Expect(actions).ToHaveCountAsync(0);
        await tab.Link("Tenants").ClickAsync();
        await Expect(tab.Rows()).ToHaveCountAsync(25);
        await Expect(actions).ToHaveCountAsync(0);
        await tab.Rows().Locator("a").First.ClickAsync();
        await tab.Link("Settings").ClickAsync();
        await Expect(tab.Page.Locator(".definitions")).ToBeVisibleAsync();
        await Expect(actions).ToHaveCountAsync(0);
    }
}
