using Microsoft.AspNetCore.Http;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Proxies;

/// <summary>Tests the caching proxy configurations in the CDN guide.</summary>
public sealed class ProxyCachingTests(ImageService images) : IClassFixture<ImageService>
{
    private static readonly (string Accept, string Type)[] Variants =
        [("*/*", "image/jpeg"), ("image/webp,*/*", "image/webp"), ("image/avif,image/webp,*/*;q=0.8", "image/avif")];

    private static readonly string[] ApiPaths =
        ["/v1/service", "/V1/service", "/%761/service", "/v%31/service", "/docs", "/docs?x", "/openapi/v1.json"];

    public static TheoryData<ProxySample> Samples => [ProxySample.CachingNginx, ProxySample.CachingVarnish];

    [Theory]
    [MemberData(nameof(Samples))]
    public async Task Purge_RemovesEveryVariantAndNoOtherImage(ProxySample sample)
    {
        await using var proxy = await Proxy.StartAsync(sample, images);
        var (path, other) = (images.AddImage("purged.jpg"), images.AddImage("other.jpg"));
        await proxy.GetAsync(other);
        await AssertVariantsAsync(proxy, path, "MISS");
        await AssertVariantsAsync(proxy, path + "?v=2", "MISS");
        await AssertVariantsAsync(proxy, path, "HIT");
        await AssertVariantsAsync(proxy, path + "?v=2", "HIT");

        await proxy.PurgeAsync(path);

        await AssertVariantsAsync(proxy, path, "MISS");
        await AssertVariantsAsync(proxy, path + "?v=2", "MISS");
        Assert.Equal("HIT", (await proxy.GetAsync(other)).Cache);
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public async Task Purge_OfAPathOrAUrl_KeepsThoseThatOnlyStartAlike(ProxySample sample)
    {
        await using var proxy = await Proxy.StartAsync(sample, images);
        proxy.Upstream.Override = context => context.Response.Headers.CacheControl = "public, max-age=3600";
        string[] targets = ["/a+(1).jpg?w=3", "/a+(1).jpg2?w=3", "/b.jpg?w=30", "/b.jpg?w=3"];
        foreach (var target in targets) await proxy.GetAsync(target);

        await proxy.PurgeAsync("/a+(1).jpg");
        await proxy.PurgeAsync("/b.jpg?w=3");

        var outcomes = new List<string?>();
        foreach (var target in targets) outcomes.Add((await proxy.GetAsync(target)).Cache);
        Assert.Equal(["MISS", "HIT", "HIT", "MISS"], outcomes);
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public async Task PublicPort_RejectsPurgesAndTheApi(ProxySample sample)
    {
        await using var proxy = await Proxy.StartAsync(sample, images);
        var path = images.AddImage("public.jpg");
        await proxy.GetAsync(path);

        Assert.InRange((await proxy.SendAsync(new HttpMethod("PURGE"), path)).Status, 403, 405);
        foreach (var api in ApiPaths) Assert.Equal(404, (await proxy.GetAsync(api)).Status);

        Assert.Equal("HIT", (await proxy.GetAsync(path, ("Cookie", "session=1"))).Cache);
        Assert.Single(proxy.Upstream.Requests);
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public async Task Get_AfterTheUrlExpires_NeverServesTheImage(ProxySample sample)
    {
        await using var proxy = await Proxy.StartAsync(sample, images);
        await proxy.GetAsync(images.AddImage("expiring.jpg"));
        var (path, response) = ("", default(ProxyResponse));
        // On a busy machine, a URL can expire before its first request arrives.
        await Wait.UntilAsync(
            async () =>
            {
                var expires = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 3;
                path = ImageService.Sign($"/exp:{expires}/rs:fill:30:20/plain/local:///expiring.jpg");
                await proxy.GetAsync(path);
                response = await proxy.GetAsync(path);
                return response.Cache is "HIT";
            },
            "the proxy has cached an expiring URL");

        await AssertGoneAfterMaxAgeAsync(proxy, path, response!);
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public async Task Get_AfterTheSourceIsDeletedAndMaxAgeHasPassed_NeverServesTheImage(ProxySample sample)
    {
        await using var proxy = await Proxy.StartAsync(sample, images);
        proxy.Upstream.CacheControl = "public, max-age=2";
        var path = images.AddImage("deleted.jpg");
        var response = await proxy.GetAsync(path);
        Assert.Equal(200, response.Status);

        File.Delete(images.Sources["deleted.jpg"]);

        await AssertGoneAfterMaxAgeAsync(proxy, path, response);
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public async Task Get_AfterAnError_ServesTheImage(ProxySample sample)
    {
        await using var proxy = await Proxy.StartAsync(sample, images);
        var path = images.AddImage("late.jpg");
        File.Delete(images.Sources["late.jpg"]);
        Assert.Equal(404, (await proxy.GetAsync(path)).Status);
        // These errors have no Cache-Control header, like those of a load balancer.
        foreach (var status in new[] { 403, 404, 414, 429, 500, 503 })
        {
            proxy.Upstream.Override = context => context.Response.StatusCode = status;
            Assert.Equal(status, (await proxy.GetAsync(path)).Status);
        }

        proxy.Upstream.Override = null;
        images.AddImage("late.jpg");

        Assert.Equal(200, (await proxy.GetAsync(path)).Status);
        Assert.Equal("HIT", (await proxy.GetAsync(path)).Cache);
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public async Task Get_AfterARangeRequest_ServesTheWholeFile(ProxySample sample)
    {
        await using var proxy = await Proxy.StartAsync(sample, images);
        images.AddImage("raw.jpg");
        var path = ImageService.Sign("/raw:1/plain/local:///raw.jpg");

        var part = await proxy.GetAsync(path, ("Range", "bytes=0-9"));
        var whole = await proxy.GetAsync(path);

        Assert.Equal((206, 10), (part.Status, part.Length));
        Assert.Equal((200, new FileInfo(images.Sources["raw.jpg"]).Length), (whole.Status, whole.Length));
    }

    private static async Task AssertVariantsAsync(Proxy proxy, string path, string cache)
    {
        foreach (var (accept, type) in Variants)
        {
            var response = await proxy.GetAsync(path, ("Accept", accept));
            Assert.Equal((200, type, cache), (response.Status, response.Type, response.Cache));
        }
    }

    private static async Task AssertGoneAfterMaxAgeAsync(Proxy proxy, string path, ProxyResponse cached)
    {
        // nginx and exp: count in whole seconds.
        var expired = TimeProvider.System.GetUtcNow() + cached.MaxAge!.Value + TimeSpan.FromSeconds(1);
        await Wait.UntilAsync(() => TimeProvider.System.GetUtcNow() > expired, "the cached response has expired");
        Assert.Equal(404, (await proxy.GetAsync(path)).Status);

        Action<HttpContext>[] outages = [context => context.Response.StatusCode = 503, context => context.Abort()];
        foreach (var outage in outages)
        {
            proxy.Upstream.Override = outage;
            Assert.InRange((await proxy.GetAsync(path)).Status, 502, 503);
        }
    }
}
