using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Engines;
using Millrace.Imaging.Signing;
using Millrace.Testing;
using Millrace.Urls.Signing;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>
/// Tests how an image URL is mapped to a tenant when API keys are enabled. These requests send no API key.
/// </summary>
public sealed class ImageUrlOwnerTests
{
    private const string Key = "000102030405060708090a0b0c0d0e0f";
    private const string Host = "img.anna.example";

    private static readonly UrlSigningPair Annas = new("a", Key, Key);
    private static readonly UrlSigningPair Bobs = new("b", Key, Key + "ff");
    private static readonly UrlSigningPair Servers = new("s", "ab", "cd");

    [Fact]
    public async Task Get_ByHostNameOrPrefix_UsesTenantsSigningPairsAndPresets()
    {
        await using var origin = await OriginAsync();
        await using var server = await StartAsync(origin);

        using var byHost = await GetAsync(server, Signed("/pr:card/", origin, Annas), Host);
        using var withDot = await GetAsync(server, Signed("/pr:card/", origin, Annas), Host + ".");
        using var byPrefix = await GetAsync(server, "/t/anna" + Signed("/pr:card/", origin, Annas));
        using var byTheOthers = await GetAsync(server, "/t/anna" + Signed("/pr:card/", origin, Bobs));
        using var atTheServers = await GetAsync(server, Signed("/w:3/", origin, Annas));

        Assert.Equal("width=9&format=png&metadata=copyright", await byHost.TextAsync());
        Assert.Equal("width=9&format=png&metadata=copyright", await withDot.TextAsync());
        Assert.Equal("width=9&format=png&metadata=copyright", await byPrefix.TextAsync());
        await byTheOthers.ProblemAsync(403, "signature-invalid");
        await atTheServers.ProblemAsync(403, "signature-invalid");
    }

    [Theory]
    [InlineData("/t/anna", 403, "signature-invalid")]
    [InlineData("/t/bob", 403, "signature-invalid")]
    [InlineData("", 403, "signature-invalid")]
    [InlineData("/t/nobody", 404, "not-found")]
    [InlineData("/t/gone", 404, "not-found")]
    [InlineData("/t/resting", 403, "tenant-suspended")]
    public async Task Get_Unsigned_IsRejectedUnlessTenantAllowsIt(string prefix, int status, string code)
    {
        await using var origin = await OriginAsync();
        await using var server = await StartAsync(origin);

        using var answer = await GetAsync(server, prefix + Path(origin, "/unsafe/w:3/"));
        using var allowed = await GetAsync(server, "/t/easy" + Path(origin, "/unsafe/w:3/"));

        await answer.ProblemAsync(status, code);
        Assert.Equal(HttpStatusCode.OK, allowed.StatusCode);
    }

    [Fact]
    public async Task Get_ForTenant_AllowsOnlyTenantsSources()
    {
        await using var origin = await OriginAsync();
        await using var server = await StartAsync(origin);

        using var foreign = await GetAsync(server, "/t/easy/unsafe/plain/https://elsewhere.example/a.png");
        using var servers = await GetAsync(server, "/t/easy/unsafe/plain/local:///photo.png");

        await foreign.ProblemAsync(404, "source-refused");
        await servers.ProblemAsync(404, "source-refused");
    }

    [Theory]
    [InlineData("local:///anna/photo.png", 200)]
    [InlineData("local:///anna/none.png", 404)]
    [InlineData("local:///photo.png", 404)]
    [InlineData("local:///anna-too/photo.png", 404)]
    [InlineData("local:///anna/../anna-too/photo.png", 404)]
    [InlineData("local:///anna/%2e%2e/anna-too/photo.png", 404)]
    [InlineData("s3://bucket/photo.png", 404)]
    public async Task Get_ForTenant_AllowsOnlyAssignedDirectories(string source, int status)
    {
        var originals = new MemorySourceStore();
        foreach (var name in new[] { "/anna/photo.png", "/anna-too/photo.png", "/anna/../anna-too/photo.png" })
            originals[name] = FakeImages.Png();
        var feed = new MemoryFeed();
        feed.Put(Accounts.Plan, Accounts.Tenant("anna") with
        {
            Extras = new TenantExtras { Originals = ["local:///anna/"], Pictures = new ImageUrlSettings(true, null) },
        });
        await using var server = await KeyServer.StartAsync(
            feed, services => services.AddSingleton<ISourceStore>(originals));

        using var answer = await GetAsync(server, "/t/anna/unsafe/w:3/plain/" + source);

        Assert.Equal(status, (int)answer.StatusCode);
    }

    [Fact]
    public async Task Get_ForTenantWhoseOpenOriginalsWereNamed_KeepsItsOtherSources()
    {
        await using var origin = await OriginAsync();
        var store = new MemorySourceStore { ["/anna/photo.png"] = FakeImages.Png() };
        var feed = Feed(origin);
        var sources = new TenantExtras
        {
            Sources = [new("http", "127.0.0.1", origin.Port)],
            Originals = ["local:///anna/"],
        };
        feed.Put(Accounts.Tenant("easy") with { Extras = Originals.OriginalsServer.Publish(sources) });
        await using var server = await KeyServer.StartAsync(
            feed, services => services.AddSingleton<ISourceStore>(store), [.. StubServer.Loopback]);

        using var web = await GetAsync(server, Path(origin, "/t/easy/unsafe/w:3/"));
        using var own = await GetAsync(server, "/t/easy/unsafe/w:3/plain/local:///anna/photo.png");
        using var foreign = await GetAsync(server, "/t/easy/unsafe/w:3/plain/local:///bob/photo.png");

        Assert.Equal((200, 200, 404), ((int)web.StatusCode, (int)own.StatusCode, (int)foreign.StatusCode));
    }

    [Fact]
    public async Task Get_ForTenant_DoesNotJoinConversionOfDisallowedSource()
    {
        var go = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var listed = await OriginAsync();
        await using var other = await StubServer.StartAsync(async context =>
        {
            await go.Task.WaitAsync(context.RequestAborted);
            await context.Response.Body.WriteAsync(FakeImages.Png());
        });
        await using var server = await StartAsync(
            listed, ("Pictures:Tenant", "easy"),
            ("Pictures:SigningPairs:0:Key", Servers.Key), ("Pictures:SigningPairs:0:Salt", Servers.Salt));
        using var measured = new Measurements(server.Server.App.Services);
        var servers = GetAsync(server, Signed("/w:3/", other, Servers));
        await measured.UntilGaugeAsync("millrace.pictures.works", 1);

        using var tenants = await GetAsync(server, "/t/easy" + Path(other, "/unsafe/w:3/"));
        go.SetResult();
        using var answer = await servers;

        await tenants.ProblemAsync(404, "source-refused");
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
    }

    [Fact]
    public async Task Get_WithoutTenant_UsesConfiguredSigningPairs()
    {
        await using var origin = await OriginAsync();
        await using var server = await StartAsync(
            origin, ("Pictures:SigningPairs:0:Key", Servers.Key), ("Pictures:SigningPairs:0:Salt", Servers.Salt));

        using var signed = await GetAsync(server, Signed("/w:3/", origin, Servers));
        using var unsigned = await GetAsync(server, Path(origin, "/unsafe/w:3/"));

        Assert.Equal("width=3&format=png&metadata=copyright", await signed.TextAsync());
        await unsigned.ProblemAsync(403, "signature-invalid");
        using var wrong = await GetAsync(server, Path(origin, "/unsafe/nothing:3/"));
        await wrong.ProblemAsync(403, "signature-invalid");
    }

    [Theory]
    [InlineData("anna", 200)]
    [InlineData("nobody", 404)]
    [InlineData("gone", 404)]
    public async Task Get_WithSiteId_IsServedOnlyIfTheTenantExists(string site, int status)
    {
        await using var origin = await OriginAsync();
        await using var server = await StartAsync(
            origin, ("Pictures:Site", site),
            ("Pictures:SigningPairs:0:Key", Servers.Key), ("Pictures:SigningPairs:0:Salt", Servers.Salt));

        using var response = await GetAsync(server, Signed("/w:3/", origin, Servers));

        Assert.Equal(status, (int)response.StatusCode);
    }

    [Fact]
    public async Task Get_SameUrlAfterTenantChanges_UsesNewPresetsAndSigningPairs()
    {
        await using var origin = await OriginAsync();
        await using var server = await StartAsync(origin);
        var (url, extras) = ("/t/anna" + Signed("/pr:card/", origin, Annas), server.Cache.GetExtras("anna")!);
        using var original = await GetAsync(server, url);

        await ChangeAsync(extras with { Presets = new Dictionary<string, string> { ["card"] = "width=8" } });
        using var resized = await GetAsync(server, url);
        await ChangeAsync(extras with { Presets = new Dictionary<string, string>() });
        using var removed = await GetAsync(server, url);
        url = "/t/anna" + Signed("/w:3/", origin, Annas);
        using var signed = await GetAsync(server, url);
        await ChangeAsync(extras with { Presets = new Dictionary<string, string>(), SigningPairs = [Bobs] });
        using var revoked = await GetAsync(server, url);

        Assert.StartsWith("width=9&", await original.TextAsync(), StringComparison.Ordinal);
        Assert.StartsWith("width=8&", await resized.TextAsync(), StringComparison.Ordinal);
        Assert.Equal((HttpStatusCode.NotFound, HttpStatusCode.OK), (removed.StatusCode, signed.StatusCode));
        await revoked.ProblemAsync(403, "signature-invalid");

        Task ChangeAsync(TenantExtras changed)
        {
            var before = server.Cache.Table!.AppliedRevision;
            server.Feed.Put(Accounts.Tenant("anna") with { Extras = changed });
            return Wait.UntilAsync(() => server.Cache.Table!.AppliedRevision > before, "the change is applied");
        }
    }

    [Fact]
    public async Task Get_WhenRateLimitIsExceeded_Returns429()
    {
        await using var origin = await OriginAsync();
        var feed = Feed(origin);
        feed.Put(Accounts.Plan with { Limits = Accounts.Limits with { RequestsPerSecond = 0.001, Burst = 1 } });
        await using var server = await KeyServer.StartAsync(feed, StubServer.Loopback);

        using var first = await GetAsync(server, "/t/easy" + Path(origin, "/unsafe/w:3/"));
        using var second = await GetAsync(server, "/t/easy" + Path(origin, "/unsafe/w:4/"));

        Assert.Equal(HttpStatusCode.OK, first.StatusCode);
        await second.ProblemAsync(429, "rate-limited");
    }

    private static Task<StubServer> OriginAsync() =>
        StubServer.StartAsync(context => context.Response.Body.WriteAsync(FakeImages.Png()).AsTask());

    private static string Path(StubServer origin, string before) =>
        before + origin.WithPort("plain/http://127.0.0.1:{0}/a.png");

    private static string Signed(string options, StubServer origin, UrlSigningPair pair)
    {
        var path = Path(origin, options);
        return "/" + UrlSignature.Sign(path, pair) + path;
    }

    private static Task<HttpResponseMessage> GetAsync(KeyServer server, string path, string? host = null) =>
        server.Server.GetAsync(path, host is null ? [] : [("Host", host)]);

    private static Task<KeyServer> StartAsync(StubServer origin, params (string Key, string Value)[] settings) =>
        KeyServer.StartAsync(Feed(origin), [.. StubServer.Loopback, .. settings]);

    private static MemoryFeed Feed(StubServer origin)
    {
        var sources = new TenantExtras { Sources = [new AllowedSource("http", "127.0.0.1", origin.Port)] };
        var feed = new MemoryFeed();
        feed.Put(
            Accounts.Plan,
            Accounts.Tenant("anna") with
            {
                Extras = sources with
                {
                    SigningPairs = [Annas],
                    Hosts = [Host],
                    Presets = new Dictionary<string, string> { ["card"] = "width=9" },
                },
            },
            Accounts.Tenant("bob") with { Extras = sources with { SigningPairs = [Bobs] } },
            Accounts.Tenant("easy") with { Extras = sources with { Pictures = new ImageUrlSettings(true, null) } },
            Accounts.Tenant("gone", TenantState.Deleted), Accounts.Tenant("resting", TenantState.Suspended));
        return feed;
    }
}
