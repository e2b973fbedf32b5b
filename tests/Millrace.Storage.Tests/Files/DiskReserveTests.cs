using System.Diagnostics;
using Millrace.Contracts.Objects;
using Millrace.Core.Objects;
using Millrace.Engines;

namespace Millrace.Storage.Tests.Files;

/// <summary>Tests what a store can still do when only its reserve is free.</summary>
public sealed class DiskReserveTests
{
    [Theory]
    [InlineData(10)]
    [InlineData(200_000)]
    public async Task Put_UsesTheReserve_OnlyInsideTheScope(int length)
    {
        using var folder = new StoreDirectory();
        folder.Options = folder.Options with { FreeBytesMin = 1L << 50 };
        var (store, text) = (folder.Open(), new string('x', length));
        var ended = new TaskCompletionSource();
        Task late;

        using (DiskReserve.Allow())
        {
            DiskReserve.Allow().Dispose();
            await store.PutAsync("inside", text);
            await AssertFullAsync(store.PutAsync("large", new string('x', DiskReserve.ObjectBytesMax + 1)));
            late = PutLaterAsync();
        }
        ended.SetResult();

        await AssertFullAsync(late);
        await AssertFullAsync(store.PutAsync("outside", text));
        Assert.Equal(["inside"], await store.KeysAsync());
        Assert.Equal(text, await store.GetAsync("inside"));

        async Task PutLaterAsync()
        {
            await ended.Task;
            await store.PutAsync("late", text);
        }
    }

    [Theory]
    [InlineData(64 << 10)]
    [InlineData(1 << 20)]
    [Trait("Suite", "engines")]
    public async Task DeleteAndScrub_WithADatabaseLargerThanThe30MiBThatAreFree_Succeed(int rowBytes)
    {
        using var folder = new StoreDirectory(rowBytes);
        const string mount = "mount -t tmpfs -o size=90m none \"$0\" && exec dotnet \"$@\"";
        var options = folder.Options with { FreeBytesMin = 30 << 20 };
        await using var victim = new ChildProcess(new ProcessStartInfo(
            "unshare", ["-rm", "sh", "-c", mount, folder.ParentPath, .. StoreDirectory.VictimArguments(options)]));
        var filled = 0;
        while (await victim.ExecuteAsync($"fill {filled} {rowBytes}") == "Stored") filled++;
        Assert.InRange(filled * rowBytes, 45 << 20, 60 << 20);

        Assert.Equal("Deleted", await victim.ExecuteAsync("delete 0"));
        Assert.Equal("True", await victim.ExecuteAsync("scrub"));
    }

    private static async Task AssertFullAsync(Task write) =>
        Assert.Equal(ObjectStoreFault.Full, (await Assert.ThrowsAsync<ObjectStoreException>(() => write)).Fault);
}
