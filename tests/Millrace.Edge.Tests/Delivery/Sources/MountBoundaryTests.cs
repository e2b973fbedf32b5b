using System.Buffers.Text;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Engines;
using Millrace.Imaging.Dialects;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Delivery.Sources;

/// <summary>Tries to read secret.png, which exists only outside the mounts.</summary>
public sealed class MountBoundaryTests
{
    private const string Listed = "/t/listed";
    private const string Unlisted = "/t/unlisted";

    private static readonly string[] Dialects = ["imgproxy", "thumbor", "cloudflare", "nextjs", "imagesharp", "imgix"];
    private static readonly string[] Owners = ["", Listed, Unlisted];
    private static readonly string[] Dots = [".", ".", ".", "%2e", "%2E", "%252e"];
    private static readonly string[] Slashes = ["/", "%2F", "%2f", "%252F", "//", "/./", "%5C", "\\", ";/", "%09/"];

    // Every place that can name a source. The arguments are the base URL and a path relative to it.
    private static readonly Func<string, string, string>[] Places =
    [
        (_, path) => $"/imgproxy/unsafe/w:64/plain/{path}",
        (site, path) => $"/imgproxy/unsafe/w:64/{ToBase64(site + path)}",
        (site, path) => $"/imgproxy/unsafe/w:64/wm:1/wmu:{ToBase64(site + path)}/plain/a.png",
        (site, path) => $"/imgproxy/unsafe/w:64/fiu:{ToBase64(site + path)}/plain/none.png",
        (_, path) => $"/thumbor/unsafe/64x0/{path}",
        (site, path) => $"/thumbor/unsafe/64x0/{Uri.EscapeDataString(site + path)}",
        (site, path) => $"/thumbor/unsafe/64x0/filters:watermark({site}{path},0,0,0)/a.png",
        (_, path) => $"/cloudflare/cdn-cgi/image/w=64/{path}",
        (site, path) => $"/cloudflare/cdn-cgi/image/w=64/{site}{path}",
        (_, path) => $"/imagesharp/{path}?width=64",
        (_, path) => $"/imgix/{path}?w=64",
        (site, path) => $"/imgix/{Uri.EscapeDataString(site + path)}?w=64",
        (_, path) => $"/imgix/a.png?w=64&mark={path}",
        (site, path) => $"/imgix/a.png?w=64&mark-base={site}&mark64={ToBase64(path)}",
        (_, path) => $"/nextjs/_next/image?w=64&q=75&url=/{path}",
        (site, path) => $"/nextjs/_next/image?w=64&q=75&url={Uri.EscapeDataString(site + path)}",
    ];

    [Theory]
    [InlineData("nginx")]
    [InlineData("python")]
    [Trait("Suite", "engines")]
    public async Task ParentDirectory_InAnyEncodingAndPlace_IsNeverServed(string program)
    {
        await using var origin = await FileServer.StartAsync(program, "public/a.png", "private/secret.png");
        var site = $"http://127.0.0.1:{origin.Port}/public/";
        await using var server = await StartAsync(site, origin.Port);
        var (random, served) = (new Random(46), new List<string>());

        foreach (var (owner, place) in Owners.SelectMany(owner => Places.Select(place => (owner, place))))
        {
            var control = owner + place(site, "a.png");
            Assert.Equal((control, 200), (control, await GetStatusAsync(server, control)));
            foreach (var url in Enumerable.Range(0, 25).Select(_ => owner + place(site, CreateEscape(random))))
            {
                var status = await GetStatusAsync(server, url);
                if (status is not (400 or 403 or 404)) served.Add($"{status} {url}");
            }
        }

        Assert.True(served.Count == 0, $"{served.Count} URLs were not rejected:\n{string.Join('\n', served)}");
    }

    [Fact]
    [Trait("Suite", "engines")]
    public async Task AbsoluteUrl_OnAnAllowedHost_CannotLeaveTheBaseUrlOfATenantsMount()
    {
        await using var origin = await FileServer.StartAsync("nginx", "private/secret.png");
        var host = $"http://127.0.0.1:{origin.Port}/";
        await using var server = await StartAsync(host + "public/", origin.Port);
        var url = Places[^1](host, "private/secret.png");

        Assert.Equal(400, await GetStatusAsync(server, Unlisted + url));
        Assert.Equal(400, await GetStatusAsync(server, Listed + url));
    }

    [Fact]
    public async Task WatermarkAndFallback_InAnotherDirectoryOfTheOwner_AreRejected()
    {
        await using var server = await StartAsync("local:///public/", port: 1);

        foreach (var (owner, place) in Owners.SelectMany(owner => Places[2..4].Select(place => (owner, place))))
        {
            Assert.Equal(200, await GetStatusAsync(server, owner + place("local:///", "public/a.png")));
            Assert.Equal(404, await GetStatusAsync(server, owner + place("local:///", "private/secret.png")));
        }
    }

    private static string CreateEscape(Random random)
    {
        var start = random.Next(3) == 0 ? "sub" + Pick(Slashes) + Parent() : "";
        var path = $"{start}{Parent()}private{Pick(Slashes[..4])}secret.png";
        return random.Next(3) == 0 ? Uri.EscapeDataString(path) : path;

        string Parent() => Pick(Dots) + Pick(Dots) + Pick(Slashes);
        string Pick(string[] choices) => choices[random.Next(choices.Length)];
    }

    private static Task<KeyServer> StartAsync(string baseUrl, int port)
    {
        var feed = new MemoryFeed();
        feed.Put(
            Accounts.Plan, Accounts.Tenant("listed") with { Extras = CreateExtras([baseUrl]) },
            Accounts.Tenant("unlisted") with { Extras = CreateExtras([]) });
        var store = new MemorySourceStore
        {
            ["/public/a.png"] = FakeImages.Png(),
            ["/private/secret.png"] = FakeImages.Png(),
        };
        var settings = Dialects.SelectMany((name, index) => new (string Key, string Value)[]
        {
            ("Name", name), ("PathPrefix", "/" + name), ("BaseUrl", baseUrl), ("AllowUnsigned", "true"),
            ("Sizes:0", "64"),
        }.Select(each => ($"Pictures:Dialects:{index}:{each.Key}", each.Value)));
        return KeyServer.StartAsync(
            feed, services => services.AddSingleton<ISourceStore>(store), [.. StubServer.Loopback, .. settings]);

        TenantExtras CreateExtras(string[] sources) => new()
        {
            Sources = [new AllowedSource("http", "127.0.0.1", port)],
            Originals = ["local:///public/", "local:///private/"],
            Dialects = [.. Dialects.Select(name => CreateMount(name) with { Sources = sources })],
        };

        DialectSettings CreateMount(string name) =>
            new() { Name = name, PathPrefix = "/" + name, BaseUrl = baseUrl, AllowUnsigned = true };
    }

    // The client must send the target unchanged, including its dot segments.
    private static async Task<int> GetStatusAsync(KeyServer server, string target)
    {
        var client = server.Server.Client;
        var url = new Uri(
            client.BaseAddress + target[1..],
            new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        using var response = await client.GetAsync(url, TestContext.Current.CancellationToken);
        return (int)response.StatusCode;
    }

    private static string ToBase64(string text) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(text));
}
