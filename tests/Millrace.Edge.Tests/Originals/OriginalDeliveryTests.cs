using System.Buffers.Text;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Objects;
using Millrace.Core.Originals;
using Millrace.Edge.Delivery.Cache;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Originals;

public sealed class OriginalDeliveryTests : IDisposable
{
    private readonly DirectoryInfo _cache = Directory.CreateTempSubdirectory("millrace-originals-");

    private (string, string)[] Cached =>
        [("Pictures:Cache:Folder", _cache.FullName), ("Pictures:Cache:FreeBytesMin", "0")];

    public void Dispose() => _cache.Delete(recursive: true);

    [Fact]
    public async Task ImageUrl_AfterAChange_ShowsItImmediatelyAndPurgesOnlyTheOutdatedVersion()
    {
        var management = new MemoryOriginalsFeed();
        await using var server = await OriginalsServer.StartAsync(
            null, services => services.AddSingleton<IOriginalsFeed>(management), Cached);
        await server.PutAsync("a.png", 1);
        Assert.Equal(1, (await server.ViewAsync("a.png")).Version);
        Assert.Equal("404 source-not-found", (await server.ViewAsync("a.png", tenant: "tenant-b")).Outcome);

        await server.PutAsync("a.png", 2);

        Assert.Equal(2, (await server.ViewAsync("a.png")).Version);
        await Wait.UntilAsync(() => !management.Purges.IsEmpty, "the purge is requested");
        var (tenant, source, tag) = Assert.Single(management.Purges);
        Assert.Equal(1, await server.Get<ImageCache>().PurgeAsync(tenant, source, tag));
        Assert.Equal("Millrace; hit", (await server.ViewAsync("a.png")).Header("Cache-Status"));
        var info = $"/t/{tenant}/info/unsafe/plain/original:///a.png";
        Assert.Equal(2, (await server.SendAnonymouslyAsync("GET", info)).Version);
        await server.SendAsync("DELETE", "/v1/originals/a.png");
        Assert.Equal("404 source-not-found", (await server.ViewAsync("a.png")).Outcome);
    }

    [Fact]
    public async Task ImageUrl_OnAnotherEdge_ShowsAChangeWithoutAPurgeAndSurvivesAStoreOutage()
    {
        await using var writer = await OriginalsServer.StartAsync();
        await using var reader = await OriginalsServer.StartAsync(
            null, services => services.AddSingleton<IObjectStore>(writer.Store),
            [.. Cached, ("Edge:Originals:RefreshInterval", "00:00:00")]);
        await writer.PutAsync("a.png", 1);
        Assert.Equal(1, (await reader.ViewAsync("a.png")).Version);

        await writer.PutAsync("a.png", 2);
        await writer.PutAsync("uncached.png", 3);

        Assert.Equal(2, (await reader.ViewAsync("a.png")).Version);
        writer.Store.Failure = new StoreFailure(0, Happens: false, Lasts: true);
        Assert.Equal("503 store-unavailable", (await reader.ViewAsync("uncached.png")).Outcome);
        Assert.Equal(2, (await reader.ViewAsync("a.png")).Version);
        Assert.Equal("503 store-unavailable", (await reader.ViewAsync("b.png")).Outcome);
        Assert.Equal("503 store-unavailable", (await writer.PutAsync("b.png", 1)).Outcome);
        writer.Store.Heal();
    }

    [Fact]
    public async Task ImageUrl_WithANewVersion_NeverGivesTheReplacedImageALongLifetime()
    {
        await using var writer = await OriginalsServer.StartAsync();
        await using var reader = await OriginalsServer.StartAsync(
            null, services => services.AddSingleton<IObjectStore>(writer.Store),
            [.. Cached, ("Edge:Originals:RefreshInterval", "00:05:00")]);
        const string year = "public, max-age=31536000";
        await writer.PutAsync("a.png", 1);
        Assert.Equal((1, year), await ViewAsync("cb:1"));

        await writer.PutAsync("a.png", 2);
        Assert.Equal((2, year), await ViewAsync("cb:2"));

        await writer.PutAsync("a.png", 3);
        writer.Store.Failure = new StoreFailure(0, Happens: false, Lasts: true);
        Assert.Equal((2, year), await ViewAsync("cb:2"));
        Assert.Equal((2, "public, no-cache"), await ViewAsync("cb:3"));
        writer.Store.Heal();
        Assert.Equal((3, year), await ViewAsync("cb:3"));

        // A request that is too early does not affect another size.
        Assert.Equal((3, year), await ViewAsync("cb:4"));
        await writer.PutAsync("a.png", 4);
        Assert.Equal((4, year), await ViewAsync("h:10/cb:4"));

        async Task<(int?, string?)> ViewAsync(string version)
        {
            var reply = await reader.ViewAsync("a.png", $"w:20/{version}");
            return (reply.Version, reply.Header("Cache-Control"));
        }
    }

    [Fact]
    public async Task Watermark_ThatAnotherEdgeHasReplaced_IsCurrentInAUrlWithANewVersion()
    {
        var images = new MemorySourceStore { ["/shop/a.png"] = FakeImages.Png(1) };
        await using var writer = await OriginalsServer.StartAsync();
        await using var reader = await OriginalsServer.StartAsync(
            OriginalsServer.CreateFeed(new() { Originals = ["local:///shop/"] }),
            services => services.AddSingleton<IObjectStore>(writer.Store).AddSingleton<ISourceStore>(images),
            [.. Cached, ("Edge:Originals:RefreshInterval", "00:05:00")]);
        var options = "w:20/wm:1/wmu:" + Base64Url.EncodeToString("original:///logo.png"u8);

        foreach (var version in new[] { 5, 6 })
        {
            await writer.PutAsync("logo.png", version);
            var target = $"/t/{KeyServer.Tenant}/unsafe/{options}/cb:{version}/plain/local:///shop/a.png";
            Assert.Equal(version, (await reader.SendAnonymouslyAsync("GET", target)).Watermark);
        }
    }

    [Fact]
    public async Task Watermark_FromAnOriginal_IsKeptForANewVersionWhileTheStoreIsDown()
    {
        await using var server = await OriginalsServer.StartAsync(null, null, Cached);
        var options = "w:20/wm:1/wmu:" + Base64Url.EncodeToString("original:///logo.png"u8);
        await server.PutAsync("a.png", 1);
        await server.PutAsync("logo.png", 5);
        Assert.Equal(5, (await server.ViewAsync("a.png", options + "/cb:1")).Watermark);

        server.Store.Failure = new StoreFailure(0, Happens: false, Lasts: true);
        var reply = await server.ViewAsync("a.png", options + "/cb:2");
        server.Store.Heal();

        Assert.Equal((5, "public, no-cache"), (reply.Watermark, reply.Header("Cache-Control")));
    }

    [Fact]
    public async Task Watermark_FromAnOriginal_FollowsItsReplacement()
    {
        await using var server = await OriginalsServer.StartAsync(
            null, services => services.AddSingleton<IOriginalsFeed>(new MemoryOriginalsFeed()), Cached);
        var options = "wm:1/wmu:" + Base64Url.EncodeToString("original:///logo.png"u8);
        await server.PutAsync("a.png", 1);
        Assert.Equal(404, (await server.ViewAsync("a.png", options)).Status);

        foreach (var version in new[] { 5, 6 })
        {
            await server.PutAsync("logo.png", version);
            Assert.Equal(version, (await server.ViewAsync("a.png", options)).Watermark);
        }
    }

    [Theory]
    [InlineData("original:///public/")]
    [InlineData("original:///public")]
    public async Task UnsignedDialect_WithABaseUrl_RejectsOtherOriginalsAsWatermarkAndFallback(string baseUrl)
    {
        await using var server = await OriginalsServer.StartAsync(OriginalsServer.CreateFeed(new()
        {
            Dialects = [new() { Name = "imgproxy", BaseUrl = baseUrl }],
        }));
        await server.PutAsync("public/a.png", 100);
        await server.PutAsync("public-not/b.png", 200);
        var allowed = Base64Url.EncodeToString("original:///public/a.png"u8);
        var hidden = Base64Url.EncodeToString("original:///public-not/b.png"u8);

        Assert.Equal(100, (await GetAsync($"wm:1/wmu:{allowed}/plain/a.png")).Watermark);
        Assert.Equal(100, (await GetAsync($"fiu:{allowed}/plain/missing.png")).Version);
        Assert.InRange((await GetAsync($"fiu:{hidden}/plain/missing.png")).Status, 403, 404);
        Assert.InRange((await GetAsync($"wm:1/wmu:{hidden}/plain/a.png")).Status, 403, 404);

        Task<ImageReply> GetAsync(string rest) =>
            server.SendAnonymouslyAsync("GET", $"/t/{KeyServer.Tenant}/unsafe/w:20/{rest}");
    }

    [Theory]
    [InlineData("thumbor", "/unsafe/64x0/{0}")]
    [InlineData("cloudflare", "/cdn-cgi/image/width=64/{0}")]
    [InlineData("nextjs", "/_next/image?w=64&q=75&url=/{0}")]
    public async Task Dialect_WithOriginalsAsItsBaseUrl_ServesOnlyThatDirectory(string dialect, string pattern)
    {
        await using var server = await OriginalsServer.StartAsync(OriginalsServer.CreateFeed(new()
        {
            Dialects = [new() { Name = dialect, BaseUrl = "original:///public/", AllowUnsigned = true }],
        }));
        await server.PutAsync("public/a.png", 100);
        await server.PutAsync("private.png", 200);

        Assert.Equal(100, (await GetAsync("a.png")).Version);
        Assert.InRange((await GetAsync("..%2Fprivate.png")).Status, 400, 404);

        Task<ImageReply> GetAsync(string path) => server.SendAnonymouslyAsync(
            "GET", $"/t/{KeyServer.Tenant}{pattern.Replace("{0}", path, StringComparison.Ordinal)}");
    }
}
