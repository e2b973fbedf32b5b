using System.IO.Compression;
using Millrace.Urls;
using static Millrace.Edge.Tests.Delivery.CachingEdge;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests the caching headers of origins and of image responses.</summary>
public sealed class CacheHeaderBehaviorTests
{
    private const string Photo = "local:///photo.png";

    private static readonly (string, string) PassCacheControl = ("Pictures:PassCacheControl", "true");

    [Fact]
    public async Task Get_WhenSourceVariesByAnything_IsNotCached()
    {
        await using var edge = await StartAsync();
        var url = Url("w:20", edge.Origin.Put("a.png", OriginFile.Image(1) with { Vary = "Accept, *" }));
        Assert.True((await edge.GetAsync(url)).CacheControl.NoStore);

        edge.Origin.Put("a.png", OriginFile.Image(2));

        Assert.Equal(2, (await edge.GetAsync(url)).Version);
    }

    [Fact]
    public async Task Get_OfAPrivateCompressedObject_IsDecodedAndNotPublic()
    {
        await using var server = await ImageUrlServer.StartAsync();
        var packed = new byte[999];
        Assert.True(BrotliEncoder.TryCompress(FakeImages.Png(), packed, out var length));
        (server.Originals["/photo.png"], server.Originals.Headers) = (packed[..length], ("private, no-store", "br"));

        var reply = await ImageReply.ReadAsync(server.GetAsync(Url("w:20", Photo)));

        Assert.Equal((200, true), (reply.Status, reply.CacheControl.NoStore));
    }

    [Theory]
    [InlineData("private, no-store", "false")]
    [InlineData("private, max-age=60", "false")]
    [InlineData("no-store", "false")]
    [InlineData("private, max-age=60", "true")]
    [InlineData("no-store", "true")]
    public async Task Get_WhenSourceIsPrivate_IsNeverPublic(string cacheControl, string passes)
    {
        await using var edge = await StartAsync(("Pictures:PassCacheControl", passes));
        var source = edge.Origin.Put("a.png", OriginFile.Image(1, cacheControl));

        string[] urls = [Url("w:20", source), SignedUrl("raw:1", source), "/info" + Url("size:1", source)];
        foreach (var url in urls)
        {
            var full = await edge.GetAsync(url);
            var conditional = await edge.GetAsync(url, ("If-None-Match", full.Header("ETag")));
            Assert.Equal(200, full.Status);
            Assert.All([full.CacheControl, conditional.CacheControl], header =>
                Assert.True(!header.Public && (header.Private || header.NoStore), $"{url} returned {header}."));
        }
    }

    [Theory]
    [InlineData("false")]
    [InlineData("true")]
    public async Task Get_WithPrivateOption_IsCachedOnlyByTheEdgeAndTheClient(string passes)
    {
        await using var edge = await StartAsync(("Pictures:PassCacheControl", passes));
        var source = edge.Origin.Put("a.png", OriginFile.Image(1, "public, max-age=60, s-maxage=600"));
        var url = SignedUrl("w:20/private:1", source);

        var full = await edge.GetAsync(url);
        var conditional = await edge.GetAsync(url, ("If-None-Match", full.Header("ETag")));
        var shared = await edge.GetAsync(SignedUrl("w:20", source));

        Assert.Equal((200, 304), (full.Status, conditional.Status));
        Assert.All([full, conditional], reply => Assert.Equal("max-age=60, private", $"{reply.CacheControl}"));
        Assert.Equal((true, "Millrace; hit"), (shared.CacheControl.Public, shared.Header("Cache-Status")));
    }

    [Theory]
    [InlineData("max-age=3600, s-maxage=7200", 100, 100)]
    [InlineData("max-age=30, s-maxage=7200", 30, 100)]
    [InlineData("max-age=3600, s-maxage=30", 100, 30)]
    public async Task Get_WithPassedCacheControl_CapsLifetimesAtUrlExpiration(string header, int maxAge, int shared)
    {
        await using var edge = await StartAsync(PassCacheControl);
        var source = edge.Origin.Put("a.png", OriginFile.Image(1, header));

        var reply = await edge.GetAsync(Url($"w:20/exp:{Start.ToUnixTimeSeconds() + 100}", source));

        Assert.Equal(TimeSpan.FromSeconds(maxAge), reply.CacheControl.MaxAge);
        Assert.Equal(TimeSpan.FromSeconds(shared), reply.CacheControl.SharedMaxAge);
    }

    [Theory]
    [InlineData(null, 600)]
    [InlineData("max-age=30", 30)]
    public async Task Get_WithPassedExpires_ReturnsMaxAge(string? cacheControl, int maxAge)
    {
        await using var edge = await StartAsync(PassCacheControl);
        var file = OriginFile.Image(1, cacheControl) with { Expires = Start.AddSeconds(600) };

        var reply = await edge.GetAsync(Url("w:20", edge.Origin.Put("a.png", file)));

        Assert.Equal(TimeSpan.FromSeconds(maxAge), reply.CacheControl.MaxAge);
    }

    [Theory]
    [InlineData("00:00:00")]
    [InlineData("01:00:00")]
    public async Task Get_WhenSourceHasExpires_IsFreshUntilThatTime(string sourceTtl)
    {
        await using var edge = await StartAsync(("Pictures:Cache:SourceTtl", sourceTtl));
        var file = OriginFile.Image(1, cacheControl: null) with { Expires = Start.AddSeconds(600) };
        var url = Url("w:20", edge.Origin.Put("a.png", file));
        await edge.GetAsync(url);
        edge.Origin.Put("a.png", OriginFile.Image(2));

        edge.Advance(seconds: 599);
        var fresh = await edge.GetAsync(url);
        edge.Advance(seconds: 2);
        var expired = await edge.GetAsync(url);

        Assert.Equal((1, 2), (fresh.Version, expired.Version));
    }

    [Theory]
    [InlineData("pr:card", "card", "")]
    [InlineData("w:20", "default", "")]
    [InlineData("w:20", "card", "q:70")]
    [InlineData("wm:1", "card", "")]
    [InlineData("wm:1/wmu:bG9jYWw6Ly8vcGhvdG8ucG5n", "card", "")]
    public async Task Get_WhenResultDependsOnMoreThanSource_IgnoresModificationTime(
        string options, string preset, string defaults)
    {
        var presets = new Dictionary<string, string> { [preset] = "h:9" };
        await using var edge = await StartAsync(
            new ImageUrlRules { Presets = presets, Defaults = defaults },
            ("Pictures:Watermark:Data", System.Convert.ToBase64String(FakeImages.Png(11))));
        var since = ("If-Modified-Since", MemorySourceStore.ModifiedAt.ToString("R"));

        var cold = await edge.GetAsync(Url(options, Photo), since);
        var warm = await edge.GetAsync(Url(options, Photo), since);
        var byETag = await edge.GetAsync(Url(options, Photo), ("If-None-Match", warm.Header("ETag")));

        Assert.Equal((200, 200, 304), (cold.Status, warm.Status, byETag.Status));
        Assert.All([cold, warm, byETag], reply => Assert.Empty(reply.Header("Last-Modified")));
    }

    [Fact]
    public async Task Get_ReportsMissHitAndRevalidationInCacheStatus()
    {
        await using var edge = await StartAsync();
        var url = Url("w:20", edge.Origin.Put("a.png", OriginFile.Image(1, "max-age=60")));

        Assert.Equal("Millrace; fwd=miss", await GetCacheStatusAsync(edge, url));
        Assert.Equal("Millrace; hit", await GetCacheStatusAsync(edge, url));
        edge.Advance(seconds: 90);
        Assert.Equal("Millrace; fwd=stale; fwd-status=304", await GetCacheStatusAsync(edge, url));
        Assert.Equal("Millrace; hit", await GetCacheStatusAsync(edge, url));
        edge.Advance(seconds: 90);
        edge.Origin.Put("a.png", OriginFile.Image(2, "max-age=60"));
        Assert.Equal("Millrace; fwd=stale", await GetCacheStatusAsync(edge, url));
    }

    [Fact]
    public async Task Get_WithinStaleWhileRevalidate_ReportsStaleHit()
    {
        await using var edge = await StartAsync();
        var url = Url("w:20", edge.Origin.Put("a.png", OriginFile.Image(1, "max-age=60, stale-while-revalidate=60")));
        await edge.GetAsync(url);

        edge.Advance(seconds: 90);

        Assert.Equal("Millrace; hit; detail=stale", await GetCacheStatusAsync(edge, url));
    }

    [Theory]
    [InlineData("w:20/bc:1")]
    [InlineData("raw:1")]
    [InlineData("w:20/skp:png")]
    public async Task Get_WithoutUsingCache_ReportsBypass(string options)
    {
        await using var edge = await StartAsync();
        var url = Url(options, edge.Origin.Put("a.png", OriginFile.Image(1)));

        Assert.Equal("Millrace; fwd=bypass", await GetCacheStatusAsync(edge, url));
        Assert.Equal("Millrace; fwd=bypass", await GetCacheStatusAsync(edge, url));
    }

    [Fact]
    public async Task Get_WhenJoiningAnotherRequest_ReportsCollapsed()
    {
        await using var edge = await StartAsync();
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var url = Url("w:20", edge.Origin.Put("a.png", OriginFile.Image(1) with { Hold = release.Task }));
        var first = GetCacheStatusAsync(edge, url);
        await edge.UntilOriginRequestsAsync(1);

        var second = GetCacheStatusAsync(edge, url);
        await edge.Server.Edge.Measured.UntilGaugeAsync("millrace.pictures.requests", 2);
        release.SetResult();

        Assert.Equal(("Millrace; fwd=miss", "Millrace; fwd=miss; collapsed"), (await first, await second));
    }

    private static async Task<string> GetCacheStatusAsync(CachingEdge edge, string url) =>
        (await edge.GetAsync(url)).Header("Cache-Status");
}
