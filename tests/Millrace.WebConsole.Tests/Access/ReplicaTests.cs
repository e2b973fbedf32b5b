using System.Net;
using System.Net.WebSockets;
using Millrace.Testing;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Access;

public sealed class ReplicaTests(ConsoleFixture console)
{
    [Fact]
    public async Task SignOut_InvalidatesCopiesOfItsCookieOnEveryReplica()
    {
        using var data = CreateDataDirectory();
        await using var first = await ConsoleServer.ManageAsync(data.Path);
        await using var second = await ConsoleServer.ManageAsync(data.Path);
        var copied = await Sessions.GetCookieAsync(first, first.OwnerToken);
        var other = await Sessions.GetCookieAsync(first, first.OwnerToken);
        const string whoAmI = "console/_management/admin/v1/whoami";

        Assert.Equal(303, await SendAsync(first, HttpMethod.Post, "console/sign-out", copied));

        Assert.Equal(401, await SendAsync(second, HttpMethod.Get, whoAmI, copied));
        Assert.Equal(200, await SendAsync(second, HttpMethod.Get, whoAmI, other));

        static async Task<int> SendAsync(ConsoleServer server, HttpMethod method, string path, string cookie)
        {
            using var client = server.CreateClient();
            using var request = new HttpRequestMessage(method, path);
            request.Headers.Add("Cookie", cookie);
            request.Headers.Add("Origin", Sessions.GetOrigin(server));
            using var response = await client.SendAsync(request, Cancel);
            return (int)response.StatusCode;
        }
    }

    [Fact]
    public async Task SingleSignOn_WorksOnTwoReplicasBehindAPrefix_AndSurvivesTheirShutdown()
    {
        using var data = CreateDataDirectory();
        await using var provider = new IdentityProvider("millrace");
        (string, string)[] settings =
        [
            ("Management__Oidc__Issuer", await provider.GetIssuerAsync()), ("Management__Oidc__Audience", "millrace"),
            ("WebConsole__OidcClientId", IdentityProvider.ClientId), ("Proxies__Trusted__0", "127.0.0.1"),
            ("Management__Serving__DrainDelay", "00:00:00"), ("Management__Serving__StopTimeout", "00:05:00"),
        ];
        await using var first = await ConsoleServer.ManageAsync(data.Path, settings);
        await using var second = await ConsoleServer.ManageAsync(data.Path, settings);
        await using var nginx = await Nginx.StartAsync(first, second);
        await using var tab = await console.OpenAsync(nginx.ConsoleUrl, null, "operator/plans");

        await IdentityProvider.SignInAsync(tab.Page, "guest");
        await Expect(tab.Page).ToHaveURLAsync(tab.Url + "sign-in?notice=role-missing");
        await tab.ScreenshotAsync("sign-in-oidc");

        await tab.GoAsync("operator/plans");
        await IdentityProvider.SignInAsync(tab.Page, "member");
        await Expect(tab.Page.GetByTestId("identity")).ToContainTextAsync("oidc:member");
        await Expect(tab.Page).ToHaveURLAsync(tab.Url + "operator/plans");
        await tab.CheckAsync();
        var cookies = await tab.Page.Context.CookiesAsync();
        var session = cookies.Single(each => each.Name.StartsWith("millrace-session", StringComparison.Ordinal));
        foreach (var replica in new[] { first, second })
        {
            using var client = replica.CreateClient();
            client.DefaultRequestHeaders.Add("Cookie", $"{session.Name}={session.Value}");
            Assert.Contains("oidc:member", await client.GetStringAsync("console/_management/admin/v1/whoami", Cancel),
                StringComparison.Ordinal);
        }

        var address = cookies.Single(each => each.Name == Nginx.ReplicaCookie).Value;
        var (connected, spare) = address == first.Url.Authority ? (first, second) : (second, first);
        // A shutdown that waited for the WebSocket would time out here.
        await tab.ExpectReloadAsync(connected.StopAsync);
        await Expect(tab.Page.GetByTestId("identity")).ToContainTextAsync("oidc:member");
        await spare.StopAsync();
        await Expect(tab.Page.Locator("#components-reconnect-modal")).ToBeVisibleAsync();
        await tab.ScreenshotAsync("disconnected");
    }

    // The last provider is like Entra ID and Okta, whose access tokens are JWTs for their own APIs.
    [Theory]
    [InlineData(null, "Groups", "ops")]
    [InlineData("millrace", "Groups", "others", Traits = ["Length", "long"])]
    [InlineData("https://graph.example.org", "Users", "Member@example.org", Traits = ["Length", "long"])]
    public async Task SingleSignOn_WithAnyAccessToken_AdmitsOnlyMembers(string? audience, string list, string member)
    {
        using var data = CreateDataDirectory();
        await using var provider = new IdentityProvider(audience);
        await using var server = await ConsoleServer.ManageAsync(
            data.Path, ("Management__Oidc__Issuer", await provider.GetIssuerAsync()),
            ("Management__Oidc__Audience", audience == "millrace" ? audience : ""),
            ($"Management__Oidc__Operators__{list}__0", member),
            ("WebConsole__OidcClientId", IdentityProvider.ClientId),
            ("WebConsole__OidcScopes", "profile email groups"));
        await using var tab = await console.OpenAsync(server, null, "operator/plans");

        await IdentityProvider.SignInAsync(tab.Page, "guest");
        await Expect(tab.Page).ToHaveURLAsync(tab.Url + "sign-in?notice=role-missing");
        await IdentityProvider.SignInAsync(tab.Page, "member");

        await Expect(tab.Page.GetByTestId("identity")).ToContainTextAsync("Team Member");
        await Expect(tab.Page.GetByTestId("identity")).ToContainTextAsync("operator", new() { IgnoreCase = true });
    }

    [Fact]
    public async Task Operator_CanConnectWhileTenantsUseAllTheirConnections()
    {
        using var data = CreateDataDirectory();
        await using var server = await ConsoleServer.ManageAsync(data.Path, ("WebConsole__ConnectionsMax", "10"));
        var plan = await (await console.GetServerAsync()).AdminAsync(HttpMethod.Get, "admin/v1/plans/standard");
        await server.AdminAsync(
            HttpMethod.Put, "admin/v1/plans/standard", new { currency = "EUR", limits = plan!["limits"] });
        List<ClientWebSocket> sockets = [.. Enumerable.Range(0, 10).Select(_ => new ClientWebSocket())];
        foreach (var (index, socket) in sockets.Index())
        {
            var key = (await server.CreateTenantAsync($"Shop {index}")).Key;
            socket.Options.SetRequestHeader("Cookie", await Sessions.GetCookieAsync(server, key));
            socket.Options.SetRequestHeader("Origin", Sessions.GetOrigin(server));
            await socket.ConnectAsync(new($"ws://{server.Url.Authority}/console/_blazor"), Cancel);
        }

        await using var tab = await console.OpenAsync(server, server.OwnerToken, "operator/tenants");

        await Expect(tab.Heading).ToHaveTextAsync("Tenants");
        sockets.ForEach(socket => socket.Dispose());
    }

    // A proxy keeps sending tabs to a draining replica until it notices the failed readiness check.
    [Fact]
    public async Task Console_OnADrainingReplica_StillOpens()
    {
        using var data = CreateDataDirectory();
        await using var server = await ConsoleServer.ManageAsync(
            data.Path, ("Management__Serving__DrainDelay", "00:01:00"));
        await using var tab = await console.OpenAsync(server, server.OwnerToken, "operator/plans");

        await server.BeginDrainAsync();
        await tab.GoAsync("operator/tenants");

        await Expect(tab.Heading).ToHaveTextAsync("Tenants");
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
