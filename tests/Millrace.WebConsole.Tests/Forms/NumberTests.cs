using System.Text.Json.Nodes;
using Microsoft.Playwright;
using Millrace.WebConsole.Tests.Operators;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Forms;

/// <summary>A typed number is saved as its writer meant it, or is rejected beside its field.</summary>
public sealed class NumberTests(ConsoleFixture console)
{
    [Fact]
    public async Task Plan_InGermanAndFrenchSpelling_IsSavedAsMeant_AndItsChangesAreShown()
    {
        var server = await console.GetServerAsync();
        await using var tab = await console.OpenAsync(server, server.OwnerToken, "operator/plans/_new");
        var dialog = tab.Page.GetByRole(AriaRole.Dialog);

        await tab.FillAsync("Plan name", "spelled");
        await tab.FillAsync("Monthly fee", "9,99");
        await tab.Button("Converted images").ClickAsync();
        await tab.FillAsync("Units included per month", "10\u202F000");
        await tab.FillAsync("Units per price", "1.000.000");
        await tab.FillAsync("Price (EUR)", "0,50");
        await tab.Button("Create plan").ClickAsync();
        await Expect(tab.Heading).ToHaveTextAsync("spelled");

        var plan = await ReadPlanAsync(server, "spelled");
        var charge = plan["charges"]![0]!;
        Assert.Equal(9_990_000, (long)plan["monthlyMicros"]!);
        Assert.Equal(10_000, (long)charge["includedUnits"]!);
        Assert.Equal(1_000_000, (long)charge["perUnits"]!);
        Assert.Equal(500_000, (long)charge["tiers"]![0]!["priceMicros"]!);

        await tab.Button("New version").ClickAsync();
        await tab.FillAsync("Monthly fee", "1.234,5");
        await tab.Button("Publish version").ClickAsync();
        await Expect(dialog.Locator("tbody tr > *")).ToHaveTextAsync(["Monthly fee", "9.99 EUR", "1,234.50 EUR"]);
        await tab.ReviewAsync(dialog, "plan-confirmation");
        await tab.AnswerAsync("Publish");
        await Expect(tab.Rows()).ToHaveCountAsync(2);

        await tab.Link("Audit log").ClickAsync();
        var visible = new LocatorAssertionsToContainTextOptions { UseInnerText = true };
        await Expect(tab.Rows().First).ToContainTextAsync("9.99 EUR → 1,234.50 EUR", visible);
        await Expect(tab.Rows().Nth(1)).ToContainTextAsync("0.50 EUR per 1,000,000", visible);
        await tab.ReviewAsync(tab.Rows(), "audit-plan");
    }

    [Fact]
    public async Task Plan_WithAnUnclearValue_IsRejectedBesideTheField()
    {
        var server = await console.GetServerAsync();
        await using var tab = await console.OpenAsync(server, server.OwnerToken, "operator/plans/_new");
        await tab.FillAsync("Plan name", "unclear");
        (string Label, string Wrong, string Right)[] fields =
        [
            ("Monthly fee", "€29", "29"), ("Monthly fee", "1,299", "29"), ("Monthly fee", "0,0000001", "29"),
            ("Monthly fee", "2000000", "29"), ("Monthly fee", "", "29"), ("Unfinished jobs", "10.000", "10 000"),
            ("Burst", "2,5", "3"), ("Burst", "-1", "3"), ("Currency", "EUO", "chf"),
        ];

        foreach (var (label, wrong, right) in fields)
        {
            var field = tab.Page.GetByLabel(label, new() { Exact = true });
            await field.FillAsync(wrong);
            await Expect(field).ToHaveAttributeAsync("aria-invalid", "true");
            await field.PressAsync("Enter");
            await Expect(tab.Page.GetByTestId("form-error")).ToBeVisibleAsync();
            await Expect(field).ToHaveValueAsync(wrong);
            if (wrong == "10.000") await tab.ReviewAsync(field, "plan-unclear");
            await field.FillAsync(right);
            await Expect(tab.Page.GetByTestId("form-error")).ToHaveCountAsync(0);
        }
        await tab.Button("Create plan").ClickAsync();
        await Expect(tab.Heading).ToHaveTextAsync("unclear");

        var plan = await ReadPlanAsync(server, "unclear");
        Assert.Equal(29_000_000, (long)plan["monthlyMicros"]!);
        Assert.Equal(10_000, (long)plan["limits"]!["jobsOpen"]!);
        Assert.Equal("CHF", (string?)plan["currency"]);
    }

    private static async Task<JsonNode> ReadPlanAsync(ConsoleServer server, string name) =>
        (await server.AdminAsync(HttpMethod.Get, "admin/v1/plans/" + name))!;
}
