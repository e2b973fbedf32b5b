using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Access;

public sealed partial class SignInTests(ConsoleFixture console)
{
    [Fact]
    public async Task Tenant_SignsInWithTheKeyboard_AndAllTabsFollowTheSession()
    {
        const string name = "<b>Acme</b> & Sons";
        var server = await console.GetServerAsync();
        var tenant = await server.CreateTenantAsync(name);
        await using var tab = await console.OpenAsync(server, null, "keys");
        var page = tab.Page;
        await tab.CheckAsync();
        await tab.ScreenshotAsync("sign-in");

        await page.Keyboard.TypeAsync(tenant.Key + "\n");
        await Expect(page.GetByTestId("identity")).ToHaveTextAsync(name);
        await Expect(page).ToHaveURLAsync(tab.Url + "keys");
        var cookies = await page.Context.CookiesAsync();
        Assert.All(cookies, cookie => Assert.True(
            cookie is { HttpOnly: true, Path: "/console", SameSite: not SameSiteAttribute.None }, cookie.Name),
            throwIfEmpty: true);

        await page.GetByRole(AriaRole.Link, new() { Name = "Skip to content" }).PressAsync("Enter");
        await Expect(page.GetByRole(AriaRole.Main)).ToBeFocusedAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Switch theme" }).PressAsync("Enter");
        await Expect(page.Locator("html")).ToHaveAttributeAsync("data-theme", "dark");
        await tab.CheckAsync();

        var other = await page.Context.NewPageAsync();
        await tab.CreateSessionAsync((await server.CreateTenantAsync("Second")).Key);
        await other.GotoAsync(tab.Url + "keys");
        await Expect(page.GetByTestId("identity")).ToHaveTextAsync("Second");
        await other.GetByRole(AriaRole.Button, new() { Name = "Sign out" }).ClickAsync();
        await Expect(other).ToHaveURLAsync(SignInUrl());
        await Expect(page).ToHaveURLAsync(SignInUrl());
    }

    [Fact]
    public async Task Tenant_CannotOpenOperatorPages_AndRevocationEndsTheSession()
    {
        var server = await console.GetServerAsync();
        var (tenant, other) = (await server.CreateTenantAsync("Mine"), await server.CreateTenantAsync("Theirs"));
        await using var tab = await console.OpenAsync(server, tenant.Key, $"operator/tenants/{other.Id}");
        await Expect(tab.Heading).ToHaveTextAsync("Access denied");
        Assert.DoesNotContain("Theirs", await tab.Page.ContentAsync(), StringComparison.Ordinal);

        string[] pages = ["operator", "operator/tenants", "operator/%70lans", "OPERATOR/billing", "operator/audit"];
        foreach (var page in pages)
        {
            await tab.Page.GetByRole(AriaRole.Link, new() { Name = "API keys" }).ClickAsync();
            await Expect(tab.Heading).Not.ToHaveTextAsync("Access denied");
            await tab.Page.EvaluateAsync("page => Blazor.navigateTo(page)", page);
            await Expect(tab.Heading).ToHaveTextAsync("Access denied");
        }

        await server.AdminAsync(HttpMethod.Delete, $"admin/v1/tenants/{tenant.Id}/keys/{tenant.KeyId}");
        await Expect(tab.Page).ToHaveURLAsync(SignInUrl());
        await Expect(tab.Page.GetByRole(AriaRole.Alert)).ToBeVisibleAsync();
    }

    [Fact]
    public async Task Operator_HasTheRoleOfTheToken_UntilTheTokenIsDeleted()
    {
        var server = await console.GetServerAsync();
        await using var tab = await console.OpenAsync(server, await server.CreateOperatorAsync("viewer", "vera"), "");
        await Expect(tab.Page).ToHaveURLAsync(tab.Url + "operator");
        await Expect(tab.Page.GetByTestId("identity")).ToContainTextAsync("viewer");

        await server.AdminAsync(HttpMethod.Delete, "admin/v1/operators/vera");

        await Expect(tab.Page).ToHaveURLAsync(SignInUrl());
    }

    [GeneratedRegex("/console/sign-in")]
    private static partial Regex SignInUrl();
}
