using System.Diagnostics;
using Millrace.Testing;
using Millrace.Victim.Caches;

namespace Millrace.Edge.Tests.Delivery;

public sealed class ImageCacheTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-pictures-").FullName;

    private string[] Files => Directory.GetFiles(_folder, "*", SearchOption.AllDirectories);

    private long TotalBytes => Files.Sum(file => new FileInfo(file).Length);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Find_AfterRestart_ReturnsCachedImages()
    {
        using (var before = Open())
        {
            for (var number = 0; number < 10; number++) await before.StoreAsync(number);
        }
        File.WriteAllText(Path.Combine(_folder, "00000000000000ff.new"), "partial");
        File.WriteAllText(Path.Combine(_folder, "notes.txt"), "unrelated");

        using var after = Open();

        for (var number = 0; number < 10; number++) await Wait.UntilAsync(() => after.HasAsync(number));
        Assert.Equal(11, Files.Length);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(40)]
    [InlineData(9_000)]
    public async Task Find_CorruptFile_MissesAndDeletesFile(int place)
    {
        using var pictures = Open();
        await pictures.StoreAsync(0);
        var bytes = await File.ReadAllBytesAsync(Files.Single(), TestContext.Current.CancellationToken);
        bytes[place] ^= 4;
        await File.WriteAllBytesAsync(Files.Single(), bytes, TestContext.Current.CancellationToken);

        Assert.False(await pictures.HasAsync(0));

        await Wait.UntilAsync(() => Task.FromResult(Files.Length == 0));
        await pictures.StoreAsync(0);
    }

    [Fact]
    public async Task Offer_WithSmallSizeLimit_EvictsUnusedImages()
    {
        const int bytesMax = 1_200_000;
        using var pictures = Open(bytesMax);

        for (var number = 0; number < 150; number++)
        {
            await pictures.StoreAsync(number);
            Assert.True(await pictures.HasAsync(0), $"The most requested image was evicted after image {number}.");
            Assert.InRange(TotalBytes, 1, bytesMax);
        }

        Assert.InRange(TotalBytes, bytesMax * 3 / 4, bytesMax);
        Assert.False(await pictures.HasAsync(1));
        Assert.Equal(TotalBytes, await SizeAfterRestartAsync(pictures, bytesMax));
        Assert.InRange(await SizeAfterRestartAsync(pictures, bytesMax / 2), 1, bytesMax / 2);
    }

    [Fact]
    public async Task Offer_WhenDiskSpaceIsLow_EvictsImages()
    {
        using (var before = Open()) await before.StoreAsync(0);

        using (new NumberedImageCache(NumberedImageCache.CreateOptions(_folder) with { FreeBytesMin = 1L << 50 }))
        {
            await Wait.UntilAsync(() => Task.FromResult(Files.Length == 0));
        }
    }

    [Fact]
    public async Task Find_DuringReplacement_ReturnsOldOrNewEntry()
    {
        using var pictures = Open();
        await pictures.StoreAsync(0);
        var replacing = ReplaceAsync(pictures);

        while (!replacing.IsCompleted) Assert.True(await pictures.HasAsync(0));

        await replacing;
        Assert.Single(Files);
    }

    [Fact]
    public void Offer_UncacheableImage_IsNotStored()
    {
        using (var pictures = Open())
        {
            pictures.Offer(1, "no-store");
            pictures.Offer(2, "private, max-age=60");
        }

        Assert.Empty(Files);
    }

    [Fact]
    public async Task Purge_ByTenantSourceOrTag_DeletesMatchesPermanently()
    {
        using (var pictures = Open())
        {
            for (var number = 0; number < 6; number++)
                await pictures.StoreAsync(number, number % 2 == 0 ? ["even", "all"] : ["all"]);

            Assert.Equal(0, await pictures.Cache.PurgeAsync("bert", null, null));
            Assert.Equal(0, await pictures.Cache.PurgeAsync("bert", NumberedImageCache.GetSource(1), null));
            Assert.Equal(
                1, await pictures.Cache.PurgeAsync(NumberedImageCache.Tenant, NumberedImageCache.GetSource(1), null));
            Assert.Equal(3, await pictures.Cache.PurgeAsync(NumberedImageCache.Tenant, null, "even"));
            Assert.Equal(2, Files.Length);
        }
        using var after = Open();
        Assert.Equal(2, await after.Cache.PurgeAsync(NumberedImageCache.Tenant, null, null));
        Assert.Empty(Files);
    }

    [Fact]
    public async Task Find_WhenDiskHangs_TimesOutAsMiss()
    {
        using var pictures = new NumberedImageCache(
            NumberedImageCache.CreateOptions(_folder) with { ReadTimeout = TimeSpan.FromMilliseconds(100) });
        await pictures.StoreAsync(0);
        var file = Files.Single();
        File.Delete(file);
        // Opening a named pipe blocks until a writer opens it.
        using (var made = Process.Start("mkfifo", file)) await made.WaitForExitAsync(Cancel);

        for (var i = 0; i < 10; i++) Assert.False(await pictures.HasAsync(0));

        await using (new FileStream(file, FileMode.Open, FileAccess.ReadWrite))
        {
            // Opening the pipe for writing unblocks the pending readers.
        }
    }

    [Fact]
    public async Task Store_AfterDirectoryWasDeleted_RecreatesIt()
    {
        using var pictures = Open();
        await pictures.StoreAsync(0);
        Directory.Delete(_folder, recursive: true);

        Assert.False(await pictures.HasAsync(0));
        pictures.Offer(1);

        Assert.True(await pictures.Cache.FlushAsync());
        Assert.Single(Files);
    }

    [Fact]
    public async Task Store_ManySmallEntries_IsLimitedOnlyByBytes()
    {
        const int count = 300;
        using var pictures = Open(bytesMax: count * 12 * 1024);

        // Each of these images has 10,000 bytes, and occupies three blocks.
        for (var number = 0; number < count; number++) await pictures.StoreAsync(number * 7);

        Assert.Equal(count, Files.Length);
    }

    [Theory]
    [InlineData(NumberedImageCache.Tenant, null, false)]
    [InlineData(NumberedImageCache.Tenant, "HTTPS://Example.com/%31.png", false)]
    [InlineData(NumberedImageCache.Tenant, "https://example.com/2.png", true)]
    [InlineData("bert", null, true)]
    public async Task Store_AfterPurgeDuringWork_IsDroppedOnlyIfPurgeMatches(
        string tenant, string? source, bool isStored)
    {
        using var pictures = Open();
        using var entry = NumberedImageCache.CreateEntry(1);
        var lease = pictures.Begin(1);

        await pictures.Cache.PurgeAsync(tenant, source, null);
        pictures.Cache.Store(lease, entry);

        Assert.Equal(isStored, await pictures.HasAsync(1));
    }

    private static async Task ReplaceAsync(NumberedImageCache pictures)
    {
        for (var time = 0; time < 200; time++)
        {
            pictures.Offer(0);
            await pictures.Cache.FlushAsync();
        }
    }

    private NumberedImageCache Open(long bytesMax = 1L << 30) =>
        new(NumberedImageCache.CreateOptions(_folder) with { BytesMax = bytesMax });

    private async Task<long> SizeAfterRestartAsync(NumberedImageCache before, long bytesMax)
    {
        before.Dispose();
        using var after = Open(bytesMax);
        // A purge completes only after the cache directory has been scanned.
        Assert.Equal(0, await after.Cache.PurgeAsync("nobody", null, null));
        return TotalBytes;
    }
}
