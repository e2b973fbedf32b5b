using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.PurgeState;
using Millrace.Victim.Caches;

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
        await pictures.Cache.PurgeAsync(NumberedImageCache.Tenant, null, null);
        Assert.False(await pictures.HasAsync(20));
        Assert.False(await pictures.HasAsync(0));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(9_999)]
    [InlineData(100_000)]
    [InlineData(1_000_000)]
    public void Store_BeyondCapacity_StaysWithinLimit(long bytesMax)
    {
        var purges = new PurgeLog();
        var memory = new MemoryImageCache(bytesMax, purges);

        for (var number = 0; number < 100; number++)
        {
            using var entry = NumberedImageCache.CreateEntry(number);
            var lease = purges.Begin((UInt128)number, NumberedImageCache.GetLabels(number));
            memory.Store(lease, entry);
            memory.Store(lease, entry);
            Assert.InRange(memory.Bytes, 0, bytesMax);
        }

        var held = Enumerable.Range(0, 100).Sum(number => GetLength(memory, number));
        Assert.InRange(held, bytesMax >= 100_000 ? 1 : 0, memory.Bytes);
    }

    private static int GetLength(MemoryImageCache memory, int number)
    {
        using var found = memory.Find((UInt128)number);
        return found?.Image.Bytes.Length ?? 0;
    }

    private NumberedImageCache Open() =>
        new(NumberedImageCache.CreateOptions(_folder) with { MemoryBytesMax = 1 << 20 });
}
