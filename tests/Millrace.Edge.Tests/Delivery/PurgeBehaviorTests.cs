using static Millrace.Edge.Tests.Delivery.CachingEdge;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests what clients receive after a purge.</summary>
public sealed class PurgeBehaviorTests
{
    [Fact]
    public async Task Purge_ByTagThatLaterRequestAdded_RemovesImage()
    {
        await using var edge = await StartAsync();
        var source = edge.Origin.Put("a.png", OriginFile.Image(1));
        await edge.GetAsync(Url("w:20/ct:spring", source));
        await edge.GetAsync(Url("w:20/ct:summer", source));
        edge.Origin.Put("a.png", OriginFile.Image(2));

        await edge.PurgeAsync(Tenant, tag: "summer");

        Assert.Equal(2, (await edge.GetAsync(Url("w:20/ct:summer", source))).Version);
    }

    [Fact]
    public async Task InfoUrl_CanBypassTheCacheAndBePurgedByTag()
    {
        await using var edge = await StartAsync();
        var source = edge.Origin.Put("a.png", OriginFile.Image(1));
        var first = await ReadAsync("ct:summer");
        await ReadAsync("bc:1");
        edge.Origin.Put("a.png", OriginFile.Image(2));
        Assert.Equal(first, await ReadAsync("ct:summer"));
        Assert.NotEqual(first, await ReadAsync("bc:1"));

        await edge.PurgeAsync(Tenant, tag: "summer");

        Assert.NotEqual(first, await ReadAsync("ct:summer"));

        async Task<byte[]> ReadAsync(string option) => (await edge.GetAsync("/info" + Url(option, source))).Body;
    }

    [Theory]
    [InlineData("my café.png", "my café.png")]
    [InlineData("my café.png", "my%20caf%C3%A9.png")]
    [InlineData("my%20caf%C3%A9.png", "my café.png")]
    [InlineData("my%20caf%C3%A9.png", "my%20caf%C3%A9.png")]
    public async Task Purge_BySource_AcceptsEncodedAndDecodedSpellings(string requested, string purged)
    {
        await using var edge = await StartAsync();
        edge.Origin.Put("my café.png", OriginFile.Image(1));
        var url = Url("w:20", edge.Origin.Url(requested));
        var before = await edge.GetAsync(url);
        edge.Origin.Put("my café.png", OriginFile.Image(2));

        await edge.PurgeAsync(Tenant, edge.Origin.Url(purged));

        Assert.Equal((1, 2), (before.Version, (await edge.GetAsync(url)).Version));
    }

    [Theory]
    [InlineData("tenant")]
    [InlineData("source")]
    public async Task Purge_OfWatermark_UsesCurrentWatermark(string scope)
    {
        await using var edge = await StartAsync();
        var watermark = edge.Origin.Put("mark.png", OriginFile.Image(11));
        var url = Url("wm:1/wmu:" + Base64(watermark), edge.Origin.Put("a.png", OriginFile.Image(1)));
        var before = await edge.GetAsync(url);
        edge.Origin.Put("mark.png", OriginFile.Image(12));

        await PurgeAsync(edge, scope, watermark);

        Assert.Equal((11, 12), (before.Watermark, (await edge.GetAsync(url)).Watermark));
    }

    [Theory]
    [InlineData("tenant")]
    [InlineData("source")]
    public async Task Purge_WhenOriginReusesItsETag_DoesNotReturn304ForOldImage(string scope)
    {
        await using var edge = await StartAsync();
        var source = edge.Origin.Put("a.png", OriginFile.Image(1) with { ETag = "\"constant\"" });
        var before = await edge.GetAsync(Url("w:20", source));
        edge.Origin.Put("a.png", OriginFile.Image(2) with { ETag = "\"constant\"" });

        await PurgeAsync(edge, scope, source);
        var after = await edge.GetAsync(Url("w:20", source), ("If-None-Match", before.Header("ETag")));

        Assert.Equal(2, after.Version);
    }

    [Theory]
    [InlineData("tenant")]
    [InlineData("source")]
    [InlineData("tag")]
    public async Task Get_AfterPurge_DoesNotUseEarlierFetch(string scope)
    {
        await using var edge = await StartAsync();
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var source = edge.Origin.Put("a.png", OriginFile.Image(1) with { Hold = release.Task });
        var url = Url("w:20/ct:summer", source);
        var earlier = edge.GetAsync(url);
        await edge.UntilOriginRequestsAsync(1);
        edge.Origin.Put("a.png", OriginFile.Image(2));

        await PurgeAsync(edge, scope, source);
        // The earlier fetch is still blocked, so this request times out if it joins that fetch.
        var later = await edge.GetAsync(url);
        release.SetResult();

        Assert.Equal((2, 200), (later.Version, (await earlier).Status));
        Assert.Equal(2, (await edge.GetAsync(url)).Version);
    }

    [Theory]
    [InlineData("tenant")]
    [InlineData("source")]
    [InlineData("tag")]
    public async Task Purge_OfAnotherTenant_DoesNotPreventCaching(string scope)
    {
        await using var edge = await StartAsync();
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var source = edge.Origin.Put("a.png", OriginFile.Image(1) with { Hold = release.Task });
        var url = "/t/anna" + Url("w:20/ct:summer", source);
        var first = edge.GetAsync(url);
        await edge.UntilOriginRequestsAsync(1);

        await PurgeAsync(edge, scope, source);
        release.SetResult();
        await first;
        await PurgeAsync(edge, scope, source);
        var second = await edge.GetAsync(url);

        Assert.Equal((1, 1, 1), (second.Version, edge.Conversions, edge.Origin.Requests.Count));
    }

    [Theory]
    [InlineData("source")]
    [InlineData("tag")]
    public async Task Purge_OfAnotherImage_RetainsCachedImage(string scope)
    {
        await using var edge = await StartAsync();
        var url = Url("w:20/ct:summer-sale", edge.Origin.Put("a.png.png", OriginFile.Image(1)));
        await edge.GetAsync(url);
        await edge.UntilCacheFilesAsync(1);

        await PurgeAsync(edge, scope, edge.Origin.Url("a.png"));

        Assert.Equal((1, 1), ((await edge.GetAsync(url)).Version, edge.Conversions));
    }

    private static Task PurgeAsync(CachingEdge edge, string scope, string source) =>
        edge.PurgeAsync(Tenant, scope == "source" ? source : null, scope == "tag" ? "summer" : null);
}
