using System.Net;
using Microsoft.Playwright;
using Millrace.Testing;
using Millrace.Tests;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Access;

[Trait("Length", "slow")]
public sealed class ReplicaTests(ConsoleFixture console)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task SingleSignOn_WorksOnTwoReplicasBehindAPrefix_AndSurvivesTheirShutdown()
    {
        using var data = CreateDataDirectory();
        await using var provider = new IdentityProvider();
        await provider.StartAsync();
        (string, string)[] settings =
        [
            ("Management__Oidc__Issuer", provider.Issuer), ("Management__Oidc__Audience", IdentityProvider.Audience),
            ("WebConsole__OidcClientId", IdentityProvider.ClientId), ("Proxies__Trusted__0", "127.0.0.1"),
            ("Management__Serving__DrainDelay", "00:00:00"), ("Management__Serving__StopTimeout", "00:05:00"),
        ];
        await using var first = await ConsoleServer.ManageAsync(data.Path, settings);
        await using var second = await ConsoleServer.ManageAsync(data.Path, settings);
        await using var nginx = await Nginx.StartAsync(first, second);
        await using var tab = await console.OpenAsync(nginx.ConsoleUrl, null, "operator/plans");
        var singleSignOn = tab.Page.GetByRole(AriaRole.Link, new() { Name = "Use single sign-on" });

        await singleSignOn.ClickAsync();
        await Expect(tab.Page).ToHaveURLAsync(tab.Url + "sign-in?notice=role-missing");
        await tab.ScreenshotAsync("sign-in-oidc");

        provider.Role = "millrace-operator";
        await tab.GoAsync("operator/plans");
        await singleSignOn.ClickAsync();
        await Expect(tab.Page.GetByTestId("identity")).ToContainTextAsync("oidc:olga");
        await Expect(tab.Page).ToHaveURLAsync(tab.Url + "operator/plans");
        await tab.CheckAsync();
        foreach (var replica in new[] { first, second })
        {
            var cookie = (await tab.Page.Context.CookiesAsync())
                .Single(each => each.Name.StartsWith("millrace-session", StringComparison.Ordinal));
            using var client = replica.CreateClient();
            client.DefaultRequestHeaders.Add("Cookie", $"{cookie.Name}={cookie.Value}");
            Assert.Contains("oidc:olga", await client.GetStringAsync("console/_management/admin/v1/whoami", Cancel),
                StringComparison.Ordinal);
        }

        // A shutdown that waited for the WebSocket would time out here.
        await first.StopAsync();
        await tab.GoAsync("operator/plans");
        await Expect(tab.Page.GetByTestId("identity")).ToContainTextAsync("oidc:olga");
        await second.StopAsync();
        await Expect(tab.Page.Locator("#components-reconnect-modal")).ToBeVisibleAsync();
        await tab.ScreenshotAsync("disconnected");
    }

    [Fact]
    public async Task Upload_OnManagement_GoesToTheTenantsCurrentRegion()
    {
        using var data = CreateDataDirectory();
        await using var server = await ConsoleServer.ManageAsync(data.Path);
        var plan = await (await console.GetServerAsync()).AdminAsync(HttpMethod.Get, "admin/v1/plans/standard");
        await server.AdminAsync(
            HttpMethod.Put, "admin/v1/plans/standard",
            new { currency = "EUR", monthlyMicros = 0, limits = plan!["limits"] });
        using var client = server.CreateClient();
        var key = (await server.CreateTenantAsync("Acme")).Key;
        client.DefaultRequestHeaders.Add("Cookie", await Sessions.GetCookieAsync(server, key));
        client.DefaultRequestHeaders.Add("Origin", Sessions.GetOrigin(server));
        using var photo = new ByteArrayContent(TestFiles.Photo("p10-wine.jpg"));
        const string convert = "console/_api/v1/images:convert?width=40&format=png";

        using var withoutRegion = await client.PostAsync(convert, photo, Cancel);
        await server.AdminAsync(
            HttpMethod.Post, "admin/v1/regions",
            new { name = "eu", url = (await console.GetOpenServerAsync()).Url, store = new { bucket = "usage" } });
        using var withRegion = await client.PostAsync(convert, photo, Cancel);

        Assert.Equal(HttpStatusCode.BadGateway, withoutRegion.StatusCode);
        Assert.Equal("image/png", withRegion.Content.Headers.ContentType?.MediaType);
    }

    [Fact]
    public async Task Console_IsLoadedOnItsFirstRequest_AndItsFailureDoesNotAffectTheApi()
    {
        using var data = CreateDataDirectory();
        await using var server = await ConsoleServer.ManageAsync(data.Path);
        using var client = server.CreateClient();
        await server.AdminAsync(HttpMethod.Get, "admin/v1/plans");
        var libraries = await File.ReadAllTextAsync($"/proc/{server.ProcessId}/maps", Cancel);
        Assert.Contains("Millrace.Management.dll", libraries, StringComparison.Ordinal);
        Assert.DoesNotContain("MudBlazor", libraries, StringComparison.Ordinal);
        Assert.DoesNotContain("Microsoft.AspNetCore.Components", libraries, StringComparison.Ordinal);

        File.Delete(Directory.GetFiles(data.Path, "*seal*").Single());
        using var response = await client.GetAsync("console/sign-in", Cancel);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        await server.AdminAsync(HttpMethod.Get, "admin/v1/plans");
    }

    [Fact]
    public async Task Console_WhenDisabled_IsNotServedOrAnnounced()
    {
        using var data = CreateDataDirectory();
        await using var server = await ConsoleServer.ManageAsync(data.Path, ("WebConsole__Enabled", "false"));
        using var client = server.CreateClient();

        using var response = await client.GetAsync("console/sign-in", Cancel);

        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
        Assert.DoesNotContain("/console", server.Output, StringComparison.Ordinal);
    }

    private static TemporaryDirectory CreateDataDirectory()
    {
        var data = new TemporaryDirectory();
        data.Write("operator.secret", "the-token-of-the-owner"u8.ToArray());
        return data;
    }
}
