using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Engines;

namespace Millrace.Edge.Tests.Delivery.Sources;

/// <summary>Tests which requests carry the headers and credentials from <c>Pictures:Sources:Origins</c>.</summary>
public sealed class OriginHeadersTests
{
    private const string Entry = "Pictures:Sources:Origins:0:";
    private const string Configured = "Shop/1.0|Basic dXNlcjpwYXNz|key";
    private const string Anonymous = "Millrace||";

    private static readonly (string, string)[] Settings =
    [
        (Entry + "Prefix", "http://127.0.0.1:{0}/private"), (Entry + "UserAgent", "Shop/1.0"),
        (Entry + "UserName", "user"), (Entry + "Password", "pass"), (Entry + "Headers:0", "X-Api-Key: key"),
        (Entry + "Tenants:0", "shop"),
        ("Pictures:Sources:Origins:1:Prefix", "http://127.0.0.1:{0}/private/inner/"),
        ("Pictures:Sources:Origins:1:Token", "token"),
    ];

    private readonly List<string> _received = [];

    [Theory]
    [InlineData("/private/a.png", null, Configured)]
    [InlineData("/private?id=1", null, Configured)]
    [InlineData("/private/a.png", "shop", Configured)]
    [InlineData("/private/a.png", "other", Anonymous)]
    [InlineData("/private/a.png", "server", Anonymous)]
    [InlineData("/private/inner/a.png", null, "Millrace|Bearer token|")]
    [InlineData("/private-2/a.png", null, Anonymous)]
    [InlineData("/private/../a.png", null, Anonymous)]
    [InlineData("/private/..%2Fa.png", null, Anonymous)]
    [InlineData("/private/a?to=/private/b", null, Configured)]
    [InlineData("/private/a?to=/public/b", null, Anonymous)]
    [InlineData("/public/a?to=/private/b", null, Anonymous)]
    public async Task Fetch_SendsHeadersOnlyWithinPrefixAndForListedOwners(string path, string? tenant, string sent)
    {
        await using var origin = await StubServer.StartAsync(RecordAsync);
        using var sources = new SourceHarness(origin, Settings);

        await sources.FetchVersionAsync(path, tenant);

        Assert.Equal(sent, _received[^1]);
    }

    [Fact]
    public async Task Fetch_RedirectToAnotherServer_DropsHeaders()
    {
        await using var origin = await StubServer.StartAsync(RecordAsync);
        await using var other = await StubServer.StartAsync(RecordAsync);
        using var sources = new SourceHarness(origin, Settings);

        await sources.FetchVersionAsync(other.WithPort("/private/a?to=http://127.0.0.1:{0}/private/a"));

        Assert.Equal([Configured, Anonymous], _received);
    }

    [Fact]
    public async Task Get_SourceWithInvalidHostName_IsRefused()
    {
        await using var server = await ImageUrlServer.StartAsync((Entry + "Prefix", "https://example.org/"));

        using var response = await server.GetAsync("/unsafe/plain/https://a%D7%90.example/a.png");

        await response.ProblemAsync(404, "source-refused");
    }

    [Theory]
    [InlineData("open", "Millrace|Bearer token|")]
    [InlineData("other", Anonymous)]
    public async Task SubmitJob_SendsHeadersOnlyForListedTenant(string listed, string sent)
    {
        await using var origin = await StubServer.StartAsync(RecordAsync);
        var prefix = origin.WithPort("http://127.0.0.1:{0}/");
        await using var server = await JobServer.StartAsync(null, [
            .. StubServer.Loopback, ("Edge:Jobs:UrlSources:0:Scheme", "http"),
            ("Edge:Jobs:UrlSources:0:HostSuffix", "127.0.0.1"), ("Edge:Jobs:UrlSources:0:Port", origin.WithPort("{0}")),
            (Entry + "Prefix", prefix), (Entry + "Token", "token"), (Entry + "Tenants:0", listed)]);

        using var response = await server.SubmitJsonAsync(
            new { source = (prefix + "a?s=").PadRight(8_192, 'a'), transform = "width=10" });

        Assert.Equal(202, (int)response.StatusCode);
        Assert.Equal([sent], _received);
    }

    [Theory]
    [InlineData("Prefix", "example.org/images")]
    [InlineData("Prefix", "https://user:hidden@example.org/")]
    [InlineData("Prefix", "https://example.org/?hidden")]
    [InlineData("Prefix", "https://a\u05D0.example/hidden")]
    [InlineData("Headers:0", "hidden")]
    [InlineData("Headers:0", "Host: hidden")]
    [InlineData("Headers:0", "X-Key: hidden\r\nX-Other: 1")]
    [InlineData("Token", "hidden\n")]
    [InlineData("Password", "hidden")]
    public async Task Start_WithInvalidEntry_FailsWithoutShowingValue(string name, string value)
    {
        (string, string)[] prefix = name == "Prefix" ? [] : [(Entry + "Prefix", "https://example.org/")];

        var error = await Assert.ThrowsAsync<OptionsValidationException>(
            () => ImageUrlServer.StartAsync([.. prefix, (Entry + name, value)]));

        Assert.Contains(Entry, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", error.Message, StringComparison.Ordinal);
    }

    private async Task RecordAsync(HttpContext context)
    {
        var headers = context.Request.Headers;
        _received.Add($"{headers.UserAgent}|{headers.Authorization}|{headers["X-Api-Key"]}");
        if (context.Request.Query["to"] is [{ } target]) context.Response.Redirect(target);
        else await context.Response.Body.WriteAsync(FakeImages.Png());
    }
}
