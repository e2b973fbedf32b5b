using Millrace.Imaging.Formats;
using Millrace.Testing;
using Millrace.Urls;

using static Millrace.Edge.Tests.Delivery.CachingEdge;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests which requests share a cache entry, and which results are cached.</summary>
public sealed class CacheKeyBehaviorTests
{
    [Theory]
    [InlineData("w:20", "w:20/cb:2")]
    [InlineData("w:20/cb:1", "w:20/cb:2")]
    public async Task Get_WithNewCacheBuster_ReturnsCurrentImage(string before, string after)
    {
        await using var edge = await StartAsync();
        var source = edge.Origin.Put("a.png", OriginFile.Image(1));
        await edge.GetAsync(Url(before, source));
        edge.Origin.Put("a.png", OriginFile.Image(2));

        var busted = await edge.GetAsync(Url(after, source));
        var repeated = await edge.GetAsync(Url(after, source));

        Assert.Equal((2, 2, 2), (busted.Version, repeated.Version, edge.Conversions));
    }

    [Fact]
    public async Task Get_WithNewCacheBuster_UsesCurrentWatermark()
    {
        await using var edge = await StartAsync();
        var source = edge.Origin.Put("a.png", OriginFile.Image(1));
        var options = "wm:1/wmu:" + Base64(edge.Origin.Put("mark.png", OriginFile.Image(11)));
        var first = await edge.GetAsync(Url(options + "/cb:1", source));
        edge.Origin.Put("mark.png", OriginFile.Image(12));

        var busted = await edge.GetAsync(Url(options + "/cb:2", source));

        Assert.Equal((11, 12), (first.Watermark, busted.Watermark));
    }

    [Fact]
    public async Task Get_WithEnforcedFormatThatIsNotAccepted_CachesEachRequestedFormat()
    {
        await using var edge = await StartAsync(new ImageUrlRules { EnforcedFormats = [ImageFormat.Webp] });
        var url = Url("w:20", edge.Origin.Put("a.png", OriginFile.Image(1)));

        for (var round = 0; round < 5; round++)
        {
            var png = await edge.GetAsync(url + ".png", ("Accept", "*/*"));
            var jpeg = await edge.GetAsync(url + ".jpg", ("Accept", "*/*"));
            Assert.Equal(("image/png", "image/jpeg"), (png.Header("Content-Type"), jpeg.Header("Content-Type")));
        }

        Assert.Equal(2, edge.Conversions);
        Assert.Equal(2, edge.Server.Edge.Usage.Records.Count(record => record.IsBillable));
    }

    [Theory]
    [InlineData(11)]
    [InlineData(40)]
    public async Task Get_WithManyTags_IsCachedAndPurgedByEachTag(int count)
    {
        await using var edge = await StartAsync();
        var tags = Enumerable.Range(1, count).Select(number => $"tag{number}").ToArray();
        var url = Url("w:20/ct:" + string.Join(':', tags), edge.Origin.Put("a.png", OriginFile.Image(1)));
        await edge.GetAsync(url);

        for (var version = 1; version <= count; version++)
        {
            edge.Origin.Put("a.png", OriginFile.Image(version + 1));
            Assert.Equal(version, (await edge.GetAsync(url)).Version);
            await edge.PurgeAsync(Tenant, tag: tags[version - 1]);
            Assert.Equal(version + 1, (await edge.GetAsync(url)).Version);
        }
    }

    [Fact]
    public async Task Get_WhenDiskSpaceIsLow_WarnsOnceAndCachesInMemory()
    {
        await using var edge = await StartAsync(("Pictures:Cache:FreeBytesMin", $"{1L << 50}"));
        var source = edge.Origin.Put("a.png", OriginFile.Image(1));
        string[] urls = [Url("w:20", source), Url("w:21", source), Url("w:22", source)];
        var log = edge.Server.Edge.Log;
        int CountWarnings() => log.All.Count(line => line.Text.StartsWith("3112 ", StringComparison.Ordinal));

        foreach (var url in urls) await edge.GetAsync(url);
        await Wait.UntilAsync(() => CountWarnings() > 0, "event 3112 is logged");
        foreach (var url in urls) Assert.Equal(1, (await edge.GetAsync(url)).Version);
        // Stopping the edge ends the background writes, so the log is complete.
        await edge.RestartAsync();

        Assert.Equal((urls.Length, 1), (edge.Conversions, CountWarnings()));
    }

    [Fact]
    public async Task Get_AfterNotFoundForUncachedVariant_DoesNotServeCachedVariant()
    {
        await using var edge = await StartAsync();
        var source = edge.Origin.Put("a.png", OriginFile.Image(1));
        await edge.GetAsync(Url("w:20", source));
        edge.Origin.Delete("a.png");

        var uncached = await edge.GetAsync(Url("w:21", source));
        var cached = await edge.GetAsync(Url("w:20", source));

        Assert.Equal((404, 404), (uncached.Status, cached.Status));
    }

    [Fact]
    public async Task Get_AfterNotFoundAndRestart_DoesNotServeDeletedImage()
    {
        await using var edge = await StartAsync();
        var deleted = edge.Origin.Put("deleted.png", OriginFile.Image(1, "max-age=60"));
        var retained = edge.Origin.Put("retained.png", OriginFile.Image(2, "max-age=60"));
        string[] urls = [Url("w:20", deleted), Url("w:21", deleted), Url("w:20", retained)];
        foreach (var url in urls) await edge.GetAsync(url);
        await edge.UntilCacheFilesAsync(urls.Length);
        edge.Advance(seconds: 90);
        edge.Origin.Delete("deleted.png");
        Assert.Equal(404, (await edge.GetAsync(urls[0])).Status);

        await edge.RestartAsync();
        edge.Origin.IsFailing = true;
        var replies = await Task.WhenAll(urls.Select(url => edge.GetAsync(url)));

        Assert.Equal([502, 502, 200], replies.Select(reply => reply.Status));
    }
}
