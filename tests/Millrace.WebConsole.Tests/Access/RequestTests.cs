using System.Net;
using System.Net.WebSockets;
using Millrace.Testing;
using static Millrace.WebConsole.Tests.Access.Sessions;

namespace Millrace.WebConsole.Tests.Access;

/// <summary>Tests the console's HTTP routes without a browser.</summary>
public sealed class RequestTests(ConsoleFixture console)
{
    [Theory]
    [InlineData(null, null)]
    [InlineData("null", null)]
    [InlineData("http://other.example", null)]
    [InlineData("http://127.0.0.1:1", "same-site")]
    public async Task Post_FromAnotherOrigin_IsRejected(string? origin, string? site)
    {
        var server = await console.GetServerAsync();
        var tenant = await server.CreateTenantAsync("Cross-site");
        using var client = server.CreateClient();
        client.DefaultRequestHeaders.Add("Cookie", await GetCookieAsync(server, tenant.Key));
        if (origin is not null) client.DefaultRequestHeaders.Add("Origin", origin);
        if (site is not null) client.DefaultRequestHeaders.Add("Sec-Fetch-Site", site);

        foreach (var path in new[] { "sign-in", "sign-out", "_api/v1/images:convert" })
        {
            using var form = new FormUrlEncodedContent([new("credential", tenant.Key)]);
            using var response = await client.PostAsync("console/" + path, form, Cancel);
            Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
        }
    }

    [Fact]
    public async Task WebSocket_NeedsASessionAndTheOwnOrigin_AndIsLimitedPerTenant()
    {
        var server = await console.GetServerAsync();
        var cookie = await GetCookieAsync(server, (await server.CreateTenantAsync("Many tabs")).Key);
        var another = await GetCookieAsync(server, (await server.CreateTenantAsync("One tab")).Key);
        List<ClientWebSocket> sockets = [];
        async Task<int> ConnectAsync(string session, string origin)
        {
            var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true } };
            sockets.Add(socket);
            socket.Options.SetRequestHeader("Cookie", session);
            socket.Options.SetRequestHeader("Origin", origin);
            await Record.ExceptionAsync(
                () => socket.ConnectAsync(new Uri($"ws://{server.Url.Authority}/console/_blazor"), Cancel));
            return (int)socket.HttpStatusCode;
        }

        Assert.Equal(401, await ConnectAsync("none=none", GetOrigin(server)));
        Assert.Equal(403, await ConnectAsync(cookie, "http://other.example"));
        for (var tabs = 0; tabs < 20; tabs++) Assert.Equal(101, await ConnectAsync(cookie, GetOrigin(server)));
        Assert.Equal(503, await ConnectAsync(cookie, GetOrigin(server)));
        Assert.Equal(101, await ConnectAsync(another, GetOrigin(server)));
        sockets.ForEach(socket => socket.Dispose());
    }

    [Fact]
    public async Task SignIn_AfterManyFailures_IsLimitedOnlyForThatClient()
    {
        var server = await console.GetServerAsync();
        var statuses = new List<HttpStatusCode>();

        for (var attempt = 0; attempt < 100 && !statuses.Contains(HttpStatusCode.TooManyRequests); attempt++)
        {
            using var failure = await SignInAsync(server, "mo_wrong", client: "192.0.2.7");
            statuses.Add(failure.StatusCode);
        }
        using var neighbor = await SignInAsync(server, server.OwnerToken, client: "192.0.2.8");
        using var local = await SignInAsync(server, server.OwnerToken);

        Assert.Equal([HttpStatusCode.Unauthorized, HttpStatusCode.TooManyRequests], statuses.Distinct());
        Assert.Equal(HttpStatusCode.SeeOther, neighbor.StatusCode);
        Assert.Equal(HttpStatusCode.SeeOther, local.StatusCode);
    }

    // The request reaches the server as plain HTTP, as it does through a proxy that is not listed.
    [Theory]
    [InlineData("https", true)]
    [InlineData("http", false)]
    public async Task SignIn_SetsASecureCookieIfThePageWasLoadedOverHttps(string scheme, bool isSecure)
    {
        var server = await console.GetServerAsync();
        using var client = server.CreateClient();
        client.DefaultRequestHeaders.Add("Origin", $"{scheme}://{server.Url.Authority}");
        using var form = new FormUrlEncodedContent([new("credential", server.OwnerToken)]);

        using var response = await client.PostAsync("console/sign-in", form, Cancel);

        Assert.Equal(isSecure, response.Headers.GetValues("Set-Cookie").Single().Split("; ").Contains("secure"));
    }

    [Fact]
    public async Task SignIn_WithAnUnusableCredential_SetsNoCookie()
    {
        var server = await console.GetServerAsync();
        var key = (await server.CreateTenantAsync("No account scope", "convert")).Key;

        foreach (var (credential, status) in new[] { (key, 403), ("", 400), ("a\nb", 400), (new('a', 40_000), 400) })
        {
            using var response = await SignInAsync(server, credential);
            Assert.Equal(status, (int)response.StatusCode);
            Assert.False(response.Headers.Contains("Set-Cookie"));
        }
    }

    [Theory]
    [InlineData("operator/tenants?search=a.b", "/console/operator/tenants?search=a.b")]
    [InlineData("//other.example", "/console/operator")]
    [InlineData("operator/../../docs", "/console/operator")]
    [InlineData("operator/%2e%2e/%2e%2e/docs", "/console/operator")]
    [InlineData("keys", "/console/operator")]
    public async Task SignIn_RedirectsOnlyToAPageOfTheUser(string next, string expected)
    {
        var server = await console.GetServerAsync();

        using var response = await SignInAsync(server, server.OwnerToken, next: next);

        Assert.Equal(expected, response.Headers.Location?.OriginalString);
    }

    [Fact]
    public async Task Forwarding_UsesTheTenantsOwnKey()
    {
        var server = await console.GetServerAsync();
        var (tenant, other) = (await server.CreateTenantAsync("Uploader"), await server.CreateTenantAsync("Other"));
        using var client = server.CreateClient();
        client.DefaultRequestHeaders.Add("Origin", GetOrigin(server));
        using var anonymous = await client.GetAsync("console/_management/v1/account/keys", Cancel);
        client.DefaultRequestHeaders.Add("Cookie", await GetCookieAsync(server, tenant.Key));
        using var photo = new ByteArrayContent(TestFiles.Photo("p10-wine.jpg"));

        using var image = await client.PostAsync("console/_api/v1/images:convert?width=40&format=png", photo, Cancel);
        var own = await client.GetStringAsync("console/_management/v1/account/keys", Cancel);
        using var foreign = await client.GetAsync($"console/_management/admin/v1/tenants/{other.Id}/keys", Cancel);

        Assert.Equal(HttpStatusCode.Unauthorized, anonymous.StatusCode);
        Assert.Equal("image/png", image.Content.Headers.ContentType?.MediaType);
        Assert.Contains("sandbox", image.Headers.GetValues("Content-Security-Policy").Single().Split("; "));
        Assert.Contains(tenant.KeyId, own, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Unauthorized, foreign.StatusCode);
    }

    [Fact]
    public async Task Post_ToAPage_IsNotAllowed()
    {
        var server = await console.GetOpenServerAsync();
        using var client = server.CreateClient();
        client.DefaultRequestHeaders.Add("Origin", GetOrigin(server));

        using var response = await client.PostAsync("console/playground", null, Cancel);

        Assert.Equal(HttpStatusCode.MethodNotAllowed, response.StatusCode);
    }

    [Fact]
    public async Task ConsoleClientHeader_FromAClient_IsIgnored()
    {
        var server = await console.GetServerAsync();
        using var client = server.CreateClient();
        client.DefaultRequestHeaders.Add("Millrace-Console-Client", "guess 192.0.2.9 https forged.example /");

        var homePage = await client.GetStringAsync("", Cancel);

        Assert.Contains($"'{server.Url}v1/", homePage, StringComparison.Ordinal);
    }
}
