using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Victim;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests the image cache that the edges of a region share through the object store.</summary>
public sealed class SharedImageCacheTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-shared-").FullName;
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 12, 21, 12, 0, 0, TimeSpan.Zero));
    private readonly MemoryObjectStore _store;

    public SharedImageCacheTests() => _store = new MemoryObjectStore(_time);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Find_ImageFromAnotherEdge_HitsAndCachesLocally()
    {
        await using var one = await EdgeAsync("one");
        await using var two = await EdgeAsync("two");

        one.Pictures.Offer(1);
        await UntilAsync(() => _store.Keys.Count == 1);

        Assert.True(await two.Pictures.HasAsync(1));
        await two.Pictures.Cache.FlushAsync();
        var gets = _store.Gets;
        Assert.True(await two.Pictures.HasAsync(1));
        Assert.Equal(gets, _store.Gets);
        Assert.False(await two.Pictures.HasAsync(2));
    }

    [Fact]
    public async Task Purge_OnEveryEdge_DeletesMatchesEverywhere()
    {
        await using var one = await EdgeAsync("one");
        await using var two = await EdgeAsync("two");
        for (var number = 1; number <= 4; number++) one.Pictures.Offer(number, null, number < 3 ? ["low"] : []);
        await UntilAsync(() => _store.Keys.Count == 6);
        Assert.True(await two.Pictures.HasAsync(1));
        await two.Pictures.Cache.FlushAsync();

        foreach (var edge in new[] { one, two })
            Assert.NotNull(await edge.Pictures.Cache.PurgeAsync(NumberedImageCache.Tenant, null, "low"));

        Assert.Equal(2, _store.Keys.Count);
        Assert.False(await one.Pictures.HasAsync(1));
        // The shared cache is bypassed briefly after a purge, because other edges may not have been purged yet.
        Assert.False(await two.Pictures.HasAsync(3));
        _time.Advance(TimeSpan.FromSeconds(11));
        Assert.True(await two.Pictures.HasAsync(3));
        await one.Pictures.Cache.PurgeAsync(NumberedImageCache.Tenant, NumberedImageCache.GetSource(3), null);
        await one.Pictures.Cache.PurgeAsync("nobody", null, null);
        Assert.Single(_store.Keys);
    }

    [Fact]
    public async Task Entry_AfterRetention_IsDeleted()
    {
        await using var one = await EdgeAsync("one");
        one.Pictures.Offer(1, null, "tag");
        await UntilAsync(() => _store.Keys.Count == 2);

        await UntilAsync(() =>
        {
            _time.Advance(TimeSpan.FromHours(1));
            return _store.Keys.Count == 0;
        });

        Assert.True(_time.GetUtcNow() >= new DateTimeOffset(2026, 12, 22, 12, 0, 0, TimeSpan.Zero));
    }

    [Fact]
    public async Task Find_WhenStoreIsUnavailable_MissesAndBacksOff()
    {
        await using var one = await EdgeAsync("one");
        await using var two = await EdgeAsync("two");
        one.Pictures.Offer(1);
        await UntilAsync(() => _store.Keys.Count == 1);
        _store.Failure = new StoreFailure(Step: 0, Happens: false, Lasts: true);

        for (var i = 0; i < 3; i++) Assert.False(await two.Pictures.HasAsync(1));
        Assert.Null(await one.Pictures.Cache.PurgeAsync("nobody", null, null));
        _store.Heal();

        Assert.False(await two.Pictures.HasAsync(1));
        _time.Advance(TimeSpan.FromSeconds(11));
        Assert.True(await two.Pictures.HasAsync(1));
    }

    [Fact]
    public async Task Offer_WhenOneWriteThrows_DoesNotAffectOthers()
    {
        await using var one = await EdgeAsync("one");
        var header = new ImageHeader(ImageFormat.Png, 40, 30);
        using var image = new ConvertedImage(NumberedImageCache.GetBytes(1), ImageFormat.Webp, 20, 15, 1, header, null);
        var picture = new CacheEntry(image, "\"1\"", 1_000, new KnownSource(SourceVersion.None, [1, 2], header));

        one.Shared.Offer(
            NumberedImageCache.GetKey(1), picture, () => throw new InvalidOperationException("Injected fault."));
        one.Pictures.Offer(2);

        await UntilAsync(() => _store.Keys.Count == 1);
        Assert.True(await one.Pictures.HasAsync(2));
    }

    private static async Task UntilAsync(Func<bool> holds)
    {
        using var patience = new CancellationTokenSource(EdgeServer.WaitTimeout);
        while (!holds())
        {
            Assert.False(patience.IsCancellationRequested, "The wait timed out.");
            await Task.Yield();
        }
    }

    private async Task<Edge> EdgeAsync(string name)
    {
        var options = NumberedImageCache.CreateOptions(
            Path.Combine(_folder, name)) with
        { SharedKeep = TimeSpan.FromDays(1) };
        var shared = new SharedImageCache(
            Options.Create(options), _time, NullLogger<SharedImageCache>.Instance, _store);
        await shared.StartAsync(Cancel);
        return new Edge(new NumberedImageCache(options, _time, shared: shared), shared);
    }

    private sealed class Edge(NumberedImageCache pictures, SharedImageCache shared) : IAsyncDisposable
    {
        public NumberedImageCache Pictures => pictures;

        public SharedImageCache Shared => shared;

        public async ValueTask DisposeAsync()
        {
            await shared.StopAsync(CancellationToken.None);
            shared.Dispose();
            pictures.Dispose();
        }
    }
}
