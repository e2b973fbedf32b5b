using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Victim;

namespace Millrace.Edge.Tests.Delivery;

public sealed class MemoryImageCacheTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-pictures-").FullName;

    private string[] Files => Directory.GetFiles(_folder, "*", SearchOption.AllDirectories);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Find_AfterFirstRead_DoesNotReadFileAgain()
    {
        using var pictures = Open();
        await pictures.StoreAsync(0);
        File.Delete(Files.Single());

        Assert.True(await pictures.HasAsync(0));
        Assert.True(await pictures.HasAsync(0));
    }

    [Fact]
    public async Task Find_AfterPurge_Misses()
    {
        using var pictures = Open();
        await pictures.StoreAsync(0);

        await pictures.Cache.PurgeAsync(NumberedImageCache.Tenant, NumberedImageCache.GetSource(0), null);

        Assert.False(await pictures.HasAsync(0));
    }

    [Fact]
    public async Task Find_ImmediatelyAfterOffer_HitsUnlessPurged()
    {
        using var pictures = new NumberedImageCache(NumberedImageCache.CreateOptions(_folder));

        for (var number = 0; number < 20; number++)
        {
            pictures.Offer(number);
            Assert.True(await pictures.HasAsync(number), $"Image {number} was not found in the cache.");
        }

        pictures.Offer(20);
        var purging = pictures.Cache.PurgeAsync(NumberedImageCache.Tenant, null, null);
        Assert.False(await pictures.HasAsync(20));
        await purging;
        Assert.False(await pictures.HasAsync(0));
    }

    // A newer cache file has a different stamp, even if it has the same key.
    [Fact]
    public void Find_WithDifferentStampOrKey_Misses()
    {
        var memory = new MemoryImageCache(1 << 20);
        var stored = Stored(0, stamp: 1);
        using (var picture = NumberedImageCache.CreateEntry(0)) memory.Store(stored, picture);

        using var found = memory.Find(stored);

        Assert.Equal(NumberedImageCache.GetBytes(0), found!.Image.Bytes.ToArray());
        Assert.Null(memory.Find(Stored(0, stamp: 2)));
        Assert.Null(memory.Find(Stored(1, stamp: 1)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(9_999)]
    [InlineData(100_000)]
    [InlineData(1_000_000)]
    public void Store_BeyondCapacity_StaysWithinLimit(long bytesMax)
    {
        var memory = new MemoryImageCache(bytesMax);
        var all = Enumerable.Range(0, 100).Select(number => Stored(number, stamp: 1)).ToList();

        for (var number = 0; number < all.Count; number++)
        {
            using var picture = NumberedImageCache.CreateEntry(number);
            memory.Store(all[number], picture);
            memory.Store(all[number], picture);
            Assert.InRange(memory.Bytes, 0, bytesMax);
        }

        var held = Enumerable.Range(0, all.Count).Where(number => IsHeld(memory, all[number])).ToList();
        Assert.Equal(held.Sum(number => NumberedImageCache.GetBytes(number).Length), memory.Bytes);
        Assert.Equal(bytesMax >= 100_000, held.Count > 0);
    }

    private static bool IsHeld(MemoryImageCache memory, CacheFileInfo stored)
    {
        using var found = memory.Find(stored);
        return found is not null;
    }

    private static CacheFileInfo Stored(int number, long stamp) =>
        CacheFileInfo.Create(NumberedImageCache.GetKey(number), [], stamp, NumberedImageCache.GetBytes(number).Length);

    private NumberedImageCache Open() =>
        new(NumberedImageCache.CreateOptions(_folder) with { MemoryBytesMax = 1 << 20 });
}
