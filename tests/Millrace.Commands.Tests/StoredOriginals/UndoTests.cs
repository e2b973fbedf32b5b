using Microsoft.Extensions.Options;
using Millrace.Originals;
using Millrace.Storage.Files;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>Tests the printed undo commands after deletions and renames.</summary>
[Collection(nameof(ShopServer))]
public sealed class UndoTests(ShopServer server) : IDisposable
{
    private readonly Shop _shop = server.CreateShop();

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task Undo_OfMoreThanTheTrashsAllowance_RestoresEverything()
    {
        foreach (var path in (string[])["a/1.jpg", "a/2.jpg", "a/3.jpg"]) await _shop.StoreAsync(path, Large(path));
        var deletion = await _shop.RunAsync(0, "delete", "--prefix", "a/");
        await _shop.StoreAsync("b.jpg", Shop.Image("first"));
        await _shop.StoreAsync("b.jpg", Shop.Image("second"));

        await Shop.UndoAsync(deletion);

        await _shop.AssertStoredAsync("a/1.jpg", "a/2.jpg", "a/3.jpg", "b.jpg");
    }

    [Fact]
    public async Task DeleteOne_WarnsOnlyIfTheTrashHasNoCopy()
    {
        await _shop.StoreAsync("kept.jpg", "lost.jpg");

        var kept = await _shop.RunAsync(0, "delete", "kept.jpg");
        await _shop.RunAsync(0, "trash", "keep", "0s", "--yes");
        var lost = await _shop.RunAsync(0, "delete", "lost.jpg");

        Assert.DoesNotContain("cannot be undone", kept);
        Assert.Contains("cannot be undone", lost);
    }

    [Fact]
    public async Task Undo_OfADeletionAboveReplacedBytesMax_RestoresEverything()
    {
        await using var limited = await Service.StartAsync(
            ["--kernels", "1"], $$"""{ "Edge": { "Originals": { "ReplacedBytesMax": {{12 << 20}} } } }""");
        using var shop = new Shop(limited.Address, "shop");
        foreach (var path in (string[])["a/1.jpg", "a/2.jpg"]) await shop.StoreAsync(path, Large(path));
        shop.Write("3.jpg");

        var deletion = await shop.RunAsync(
            0, "import", shop.Disk.Path, "--prefix", "a/", "--delete", "--concurrency", "1");

        await Shop.UndoAsync(deletion);
        await shop.AssertStoredAsync("a/1.jpg", "a/2.jpg", "a/3.jpg");
    }

    [Fact]
    public async Task Undo_AfterAReplacementWhileTheClockWasAhead_IsPrinted()
    {
        await _shop.StoreAsync("a/1.jpg");
        var clock = new ShiftedTime();
        clock.Shift(TimeSpan.FromDays(365));
        var options = Options.Create(new FileObjectStoreOptions { Folder = server.Service.Data["objects"] });
        using (var store = new FileObjectStore(options, clock, () => Guid.CreateVersion7(clock.GetUtcNow())))
        {
            var library = new OriginalLibrary(store, clock);
            foreach (var size in (int[])[1, 2])
            {
                var upload = new OriginalUpload("b.png", new byte[size], "png", "image/png", 1, 1);
                await library.PutAsync(_shop.Tenant, upload, new() { UsesTrash = true }, Cancel);
            }
        }

        await Shop.UndoAsync(await _shop.RunAsync(0, "delete", "--prefix", "a/"));

        await _shop.AssertStoredAsync("a/1.jpg", "b.png");
    }

    [Fact]
    public async Task Undo_AfterTheEntriesHaveExpired_Fails() => Assert.Contains(
        "expired", await _shop.RunAsync(1, "trash", "restore", "--since", "9d", "--until", "8d"));

    [Theory]
    [InlineData("rename", "@new.jpg", "-old.jpg", "@new.jpg -old.jpg")]
    [InlineData("rename", "new/", "old/", "new/1.jpg new/2.jpg old/1.jpg")]
    [InlineData("rename", "new/", "old/", "new/1.jpg new/2.jpg new/same.jpg old/1.jpg old/3.jpg old/same.jpg")]
    [InlineData("copy", "new/", "old/", "new/1.jpg old/1.jpg old/3.jpg")]
    public async Task Overwriting_PrintsCommandsThatReturnEveryFile(string verb, string from, string to, string stored)
    {
        var paths = stored.Split(' ');
        foreach (var path in paths) await _shop.StoreAsync(path, GetContent(path));

        await Shop.UndoAsync(await _shop.RunAsync(0, verb, "--overwrite", "--", from, to));

        await _shop.AssertStoredAsync(paths);
        foreach (var path in paths) Assert.Equal(GetContent(path), await _shop.ReadAsync(path));

        static byte[] GetContent(string path) => Shop.Image(Path.GetFileName(path) == "same.jpg" ? "same" : path);
    }

    [Fact]
    public async Task Rename_ThatReplacesNothing_PrintsNoUndo()
    {
        await _shop.StoreAsync("a.jpg");

        Assert.DoesNotContain("trash", await _shop.RunAsync(0, "rename", "a.jpg", "b.jpg", "--overwrite"));
    }

    // Three of these exceed the smallest allowance of a trash.
    private static byte[] Large(string name) => [.. Shop.Image(name), .. new byte[11 << 20]];
}
