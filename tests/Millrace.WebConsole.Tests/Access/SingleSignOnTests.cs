using System.Net;
using Millrace.Testing;

namespace Millrace.WebConsole.Tests.Access;

/// <summary>Signs in through nginx, whose default buffer allows 4 KiB of response headers.</summary>
public sealed class SingleSignOnTests(SingleSignOnTests.Site site) : IClassFixture<SingleSignOnTests.Site>
{
    [Theory]
    [InlineData("employee")]
    [InlineData("joiner")]
    public async Task SignIn_WithUpTo200Groups_SetsASmallCookie(string user)
    {
        using var handler = new SocketsHttpHandler();
        using var client = new HttpClient(handler) { BaseAddress = site.Url };

        await SignInAsync(client, user);

        var identity = await client.GetStringAsync("_management/admin/v1/whoami", Cancel);
        Assert.Contains($"oidc:{user}", identity, StringComparison.Ordinal);
        Assert.InRange(handler.CookieContainer.GetCookieHeader(site.Url).Length, 1, 1500);
    }

    // The provider's redirect does not tell how the console was loaded, so only the first request has these headers.
    [Fact]
    public async Task SignIn_FromAPageThatWasLoadedOverHttps_SetsASecureCookie()
    {
        using var handler = new SocketsHttpHandler();
        using var client = new HttpClient(handler) { BaseAddress = site.Url };
        using var begin = new HttpRequestMessage(HttpMethod.Get, "sign-in/oidc");
        begin.Headers.Add("Referer", $"https://{site.Url.Authority}/console/sign-in");
        begin.Headers.Add("Sec-Fetch-Site", "same-origin");
        using var choice = await client.SendAsync(begin, Cancel);

        // A browser would return these cookies over HTTPS.
        foreach (var cookie in handler.CookieContainer.GetAllCookies().ToList()) cookie.Secure = false;
        using var response = await client.GetAsync($"{choice.RequestMessage!.RequestUri}?user=employee", Cancel);

        var cookies = handler.CookieContainer.GetAllCookies();
        Assert.True(cookies.Single(each => each.Name.StartsWith("millrace-session", StringComparison.Ordinal)).Secure);
    }

    // The member has the employee's verified address and a listed group, but lacks the required claim.
    [Theory]
    [InlineData("guest", "role-missing")]
    [InlineData("member", "role-missing")]
    [InlineData("overage", "groups-omitted")]
    public async Task SignIn_WithoutARole_ShowsTheNotice(string user, string notice)
    {
        using var client = new HttpClient { BaseAddress = site.Url };

        var page = await SignInAsync(client, user);

        Assert.Equal(new Uri(site.Url, $"sign-in?notice={notice}"), page);
        Assert.Contains("role=\"alert\"", await client.GetStringAsync(page, Cancel), StringComparison.Ordinal);
    }

    [Fact]
    public async Task SignIn_WhenThePushedRequestIsRejected_ShowsTheProvidersReason()
    {
        using var client = new HttpClient { BaseAddress = site.Url };
        client.DefaultRequestHeaders.Host = "unregistered.example.org";

        using var response = await client.GetAsync("sign-in/oidc", Cancel);

        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
        Assert.Contains("redirect_uri", await response.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Callback_WithAnError_ShowsItAsTextOnlyIfItIsFromTheProvider()
    {
        using var client = new HttpClient { BaseAddress = site.Url };

        using var genuine = await ChooseUserAsync(client, "<unassigned>");
        var linked = await client.GetStringAsync("sign-in/oidc/callback?error=x&error_description=unassigned", Cancel);

        var page = await genuine.Content.ReadAsStringAsync(Cancel);
        Assert.Contains("&lt;unassigned&gt;", page, StringComparison.Ordinal);
        Assert.DoesNotContain("unassigned", linked, StringComparison.Ordinal);
    }

    /// <summary>Returns the URL of the page that the user sees afterward.</summary>
    private static async Task<Uri> SignInAsync(HttpClient client, string user)
    {
        using var response = await ChooseUserAsync(client, user);
        return response.EnsureSuccessStatusCode().RequestMessage!.RequestUri!;
    }

    private static async Task<HttpResponseMessage> ChooseUserAsync(HttpClient client, string user)
    {
        using var choice = await client.GetAsync("sign-in/oidc", Cancel);
        return await client.GetAsync($"{choice.RequestMessage!.RequestUri}?user={user}", Cancel);
    }

    /// <summary>Management behind nginx, and a provider that puts the user's claims in the ID token.</summary>
    public sealed class Site : IAsyncLifetime
    {
        private readonly TemporaryDirectory _data = new();
        private readonly IdentityProvider _provider = new("https://graph.example.org");
        private ConsoleServer? _server;
        private Nginx? _nginx;

        public Uri Url => _nginx!.ConsoleUrl;

        public async ValueTask InitializeAsync()
        {
            _data.Write("operator.secret", "the-token-of-the-owner"u8.ToArray());
            _server = await ConsoleServer.ManageAsync(
                _data.Path, ("Management__Oidc__Issuer", await _provider.GetIssuerAsync()),
                ("Management__Oidc__Owners__Groups__0", "ops"),
                ("Management__Oidc__Owners__Users__0", "member@example.org"),
                ("Management__Oidc__RequiredClaims__0", "hd=example.org"), ("Proxies__Trusted__0", "127.0.0.1"),
                ("WebConsole__OidcClientId", IdentityProvider.ClientId), ("WebConsole__OidcScopes", "email groups"));
            _nginx = await Nginx.StartAsync(_server);
        }

        public async ValueTask DisposeAsync()
        {
            if (_nginx is not null) await _nginx.DisposeAsync();
            if (_server is not null) await _server.DisposeAsync();
            await _provider.DisposeAsync();
            _data.Dispose();
        }
    }
}
