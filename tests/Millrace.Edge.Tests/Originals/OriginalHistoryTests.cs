using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Objects;
using Millrace.Originals;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Originals;

public sealed class OriginalHistoryTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly MemoryObjectStore _bucket;

    public OriginalHistoryTests() => _bucket = new(_time);

    [Fact]
    public async Task HistoryId_IsTheSameOnAllEdges_UntilTheBucketIsRestored()
    {
        await using var first = await StartEdgeAsync();
        await using var second = await StartEdgeAsync();
        await first.PutAsync("a.png", 1);
        var ids = await Task.WhenAll(ReadIdAsync(first), ReadIdAsync(second));
        _time.Advance(TimeSpan.FromHours(1));
        await second.PutAsync("a.png", 2);
        var id = Assert.Single(ids.Append(await ReadIdAsync(first)).Distinct());

        foreach (var key in _bucket.Keys.Select(ObjectKey.Parse)) _bucket.Set(key, _bucket.Bytes(key)!);

        var renewed = await ReadIdAsync(second);
        Assert.All([id, renewed], Assert.NotNull);
        Assert.NotEqual(id, renewed);
        Assert.Equal(renewed, await ReadIdAsync(first));
    }

    [Fact]
    public async Task HistoryId_WhileOriginalsAreYetToBeMoved_ChangesWhenThePreviousStoreIsRestored()
    {
        await using var before = await OriginalsServer.StartAsync();
        await before.PutAsync("old.png", 1);
        await using var edge = await StartEdgeAsync();
        Restore();
        await edge.PutAsync("new.png", 2);
        var id = await ReadIdAsync(edge);

        Restore();

        Assert.NotEqual(id, await ReadIdAsync(edge));

        void Restore()
        {
            foreach (var key in ListKeys(edge.Store)) edge.Store.Set(key, edge.Store.Bytes(key)!);
            foreach (var key in ListKeys(before.Store)) edge.Store.Set(key, before.Store.Bytes(key)!);
        }

        static IEnumerable<ObjectKey> ListKeys(MemoryObjectStore store) =>
            store.Keys.Where(key => key.StartsWith("originals/", StringComparison.Ordinal)).Select(ObjectKey.Parse);
    }

    [Fact]
    public async Task Listing_OfATenantWithoutOriginals_StoresNothing()
    {
        await using var edge = await StartEdgeAsync();

        Assert.Null(await ReadIdAsync(edge));
        Assert.DoesNotContain(_bucket.Keys, key => key.Contains(KeyServer.Tenant, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Listing_OfAFullStore_SucceedsWithoutAnId()
    {
        await using var edge = await StartEdgeAsync();
        await edge.PutAsync("a.png", 1);
        _bucket.OnPut = _ => throw new ObjectStoreException(ObjectStoreFault.Full, "The disk is full.");

        Assert.Null(await ReadIdAsync(edge));
    }

    private static async Task<string?> ReadIdAsync(OriginalsServer edge)
    {
        var page = (await edge.SendAsync("GET", "/v1/originals")).Json();
        Assert.Equal(KeyServer.Tenant, page.GetProperty("tenant").GetString());
        return page.TryGetProperty("historyId", out var id) ? id.GetString() : null;
    }

    private Task<OriginalsServer> StartEdgeAsync() => OriginalsServer.StartAsync(
        services: services => services.AddSingleton(new SharedOriginalsStore(_bucket, "eu")));
}
