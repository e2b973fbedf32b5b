using System.Net;

namespace Millrace.Servers.Tests.Proxies;

/// <summary>Tests which requests each sample proxy configuration forwards, and that they arrive unchanged.</summary>
public sealed class ProxyForwardingTests(ImageService images) : IClassFixture<ImageService>
{
    private static readonly string[] PrivatePaths =
    [
        "/metrics", "/METRICS", "/metrics/", "/metrics?x=1", "//metrics", "/%6detrics", "/%4Detric%73", "/./metrics",
        "/x/../metrics", "/x/%2e%2E/metrics", "/x/.%2e/metrics", "/%zz/../metrics", "/metrics//..", "/metrics//..?x",
        "/health", "/Health/Ready", "/%68ealth/live", "/health///../../ready",
    ];

    // Each of these has a part that resembles a private path.
    private static readonly string[] ImageTargets =
    [
        "/https%3A%2F%2Fexample.com%2Fa%2520b.jpg?w=3", "/Ja5GrAnQLr2xOJmvBHGOUWyVOzY%3D/300x200/a.jpg",
        "/a.jpg?auto=format%2Ccompress&txt=%41", "/a.jpg?mark=/x/../metrics", "/metrics.png?w=3&h=2&w=1",
    ];

    public static TheoryData<ProxySample> Samples => [.. Enum.GetValues<ProxySample>()];

    [Fact]
    public async Task Get_WhenNoEdgeIsReady_IsStillForwardedByHaProxy()
    {
        await using var proxy = await Proxy.StartAsync(ProxySample.PackagedHaProxy, images);
        proxy.Upstream.HealthStatus = 503;
        await proxy.WaitForLogAsync(" 0 active and ");

        Assert.Equal(200, (await proxy.GetAsync("/v1/service")).Status);
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public async Task Get_WithAnySpellingOfAPrivatePath_IsNotForwarded(ProxySample sample)
    {
        await using var proxy = await Proxy.StartAsync(sample, images);

        var statuses = new List<int>();
        foreach (var path in PrivatePaths) statuses.Add((await proxy.GetAsync(path)).Status);

        Assert.Equal("", string.Join(' ', proxy.Upstream.Requests.Select(request => request.Target)));
        Assert.All(statuses, status => Assert.True(status is 400 or 404, $"Unexpected status {status}."));
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public async Task Get_WithASignedPath_ForwardsThePathUnchanged(ProxySample sample)
    {
        await using var proxy = await Proxy.StartAsync(sample, images);
        images.AddImage("metrics/straße 1+2..jpg");
        string[] paths =
        [
            ImageService.Sign("/w:20/plain/local:///metrics/stra%C3%9Fe%201%2B2..jpg@png"),
            ImageService.Sign("/w:20/plain/local%3A%2F%2F%2Fmetrics%2Fstra%c3%9fe%201%2b2..jpg"),
        ];

        foreach (var path in paths) Assert.Equal(200, (await proxy.GetAsync(path)).Status);
        // A signature can start with the name of a blocked path.
        Assert.Equal(403, (await proxy.GetAsync("/healthy/plain/local:///a.jpg")).Status);

        Assert.Equal(paths, proxy.Upstream.Requests.Take(2).Select(request => request.Target));
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public async Task Get_WithEscapesOrAQuery_ForwardsTheTargetUnchanged(ProxySample sample)
    {
        await using var proxy = await Proxy.StartAsync(sample, images);

        foreach (var target in ImageTargets) await proxy.GetAsync(target);

        Assert.Equal(ImageTargets, proxy.Upstream.Requests.Select(request => request.Target));
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public async Task Get_WithALongUrlAndALongResponseHeader_Succeeds(ProxySample sample)
    {
        await using var proxy = await Proxy.StartAsync(sample, images);
        proxy.Upstream.Override = context =>
        {
            context.Response.Headers.CacheControl = "public, max-age=3600";
            context.Response.Headers.Link = $"<https://example.com/{new string('a', 9 * 1024)}>; rel=\"canonical\"";
        };

        foreach (var version in new[] { HttpVersion.Version11, HttpVersion.Version20 })
        {
            var path = $"/signature/{version}/{new string('a', 36 * 1024)}";
            proxy.HttpVersion = version;
            Assert.Equal(200, (await proxy.GetAsync(path)).Status);
            Assert.Equal(200, (await proxy.GetAsync(path)).Status);
            Assert.Equal(path, proxy.Upstream.Requests.Last().Target);
        }
    }

    // A forged X-Forwarded-Host would select another tenant, and a cache would store that tenant's image.
    [Theory]
    [MemberData(nameof(Samples))]
    public async Task Get_WithForgedForwardingHeaders_DoesNotForwardThem(ProxySample sample)
    {
        await using var proxy = await Proxy.StartAsync(sample, images);

        await proxy.GetAsync(
            images.AddImage("forged.jpg"), ("X-Forwarded-Host", "forged.example.com"), ("X-Forwarded-For", "forged"),
            ("X-Forwarded-Prefix", "/forged"), ("X-Forwarded-Proto", "forged"));

        var headers = Assert.Single(proxy.Upstream.Requests).Headers;
        Assert.DoesNotContain("forged", headers, StringComparison.Ordinal);
        Assert.Contains($"Host: {SampleInstaller.Host}", headers.Split('\n'));
    }
}
