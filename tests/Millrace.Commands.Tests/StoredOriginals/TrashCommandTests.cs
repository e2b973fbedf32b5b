using System.Text.Json.Nodes;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Commands.Tests.StoredOriginals;

[Collection(nameof(ShopServer))]
public sealed class TrashCommandTests(ShopServer server) : IDisposable
{
    private readonly Shop _shop = server.CreateShop();

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData("Bob's $HOME/", "Bob's $HOME/a.jpg")]
    [InlineData("@2x/", "@2x/a.jpg")]
    [InlineData("cafe", Shop.Decomposed + "/a.jpg")]
    public async Task DeletePrefix_PrintsACommandThatUndoesOnlyThatDeletion(string prefix, string path)
    {
        await _shop.StoreAsync(path, prefix + "earlier.jpg");
        await _shop.Originals.DeleteAsync(prefix + "earlier.jpg", Cancel);
        var output = await _shop.RunAsync(0, "delete", "--prefix=" + prefix);
        await _shop.StoreAsync(prefix + "later.jpg");
        await _shop.Originals.DeleteAsync(prefix + "later.jpg", Cancel);

        await Shop.UndoAsync(output);

        await _shop.AssertStoredAsync(path);
        Assert.Equal(Shop.Image(path), await _shop.ReadAsync(path));
    }

    [Fact]
    public async Task ImportDelete_PrintsACommandThatUndoesTheDeletion_AndTheDeadline()
    {
        await _shop.StoreAsync("a.jpg", "b.jpg", "sub/c.jpg");
        _shop.Write("in/a.jpg");

        var output = await _shop.RunAsync(0, "import", _shop.Disk["in"], "--delete");

        var deadline = await _shop.Originals.Trash.ListAsync(null, Cancel).Select(entry => entry.ExpiresAt)
            .MinAsync(cancellationToken: Cancel);
        Assert.Contains($"{deadline.UtcDateTime:s}", output);
        await Shop.UndoAsync(output);
        await _shop.AssertStoredAsync("a.jpg", "b.jpg", "sub/c.jpg");
        Assert.Equal(Shop.Image("a.jpg"), await _shop.ReadAsync("a.jpg"));
    }

    [Fact]
    public async Task ImportDelete_WhenInterrupted_PrintsACommandThatUndoesIt()
    {
        string[] paths = [.. Enumerable.Range(0, 200).Select(number => $"{number}.jpg")];
        await Parallel.ForEachAsync(paths, Cancel, async (path, _) => await _shop.StoreAsync(path));
        _shop.Disk.Write("0.jpg", Shop.Image("0.jpg"));
        await using var import = _shop.Start("import", _shop.Disk.Path, "--delete", "--concurrency", "1");
        await Wait.UntilAsync(
            async () => (await _shop.Originals.Trash.GetStatusAsync(Cancel)).Count > 0, "an original is deleted");

        import.Signal(Signals.Terminate);

        Assert.Equal(1, await import.WaitForExitAsync());
        await Shop.UndoAsync(import.Errors);
        await _shop.AssertStoredAsync(paths);
    }

    [Fact]
    public async Task Deletion_WithTheTrashTurnedOff_PrintsNoCommand()
    {
        await _shop.StoreAsync("a/1.jpg");
        await _shop.RunAsync(0, "trash", "keep", "0s");

        Assert.DoesNotContain("trash restore", await _shop.RunAsync(0, "delete", "--prefix", "a/"));
    }

    [Fact]
    public async Task Restore_OfOnePath_TakesTheNewestEntryOrAnId_AndOverwritesOnlyOnRequest()
    {
        foreach (var version in (string[])["1", "2", "3"]) await _shop.StoreAsync("a.jpg", Shop.Image(version));
        var oldest = $"{(await ListAsync())[^1]!["id"]}";

        Assert.Contains("--overwrite", await _shop.RunAsync(1, "trash", "restore", "a.jpg"));
        await _shop.RunAsync(0, "trash", "restore", "a.jpg", "--overwrite", "--dry-run");
        Assert.Equal(Shop.Image("3"), await _shop.ReadAsync("a.jpg"));
        await _shop.RunAsync(0, "trash", "restore", "a.jpg", "--overwrite");
        await _shop.RunAsync(0, "trash", "restore", "--id", oldest, "--to", "b.jpg");
        await _shop.RunAsync(1, "trash", "restore", "a");

        Assert.Equal(Shop.Image("2"), await _shop.ReadAsync("a.jpg"));
        Assert.Equal(Shop.Image("1"), await _shop.ReadAsync("b.jpg"));
    }

    [Fact]
    public async Task Restore_OfAFolder_NamesWhatItSkips()
    {
        await _shop.StoreAsync("a/1.jpg", "a/2.jpg", "ab/3.jpg");
        await _shop.Originals.DeletePrefixAsync("a", Cancel);
        await _shop.StoreAsync("a/2.jpg", Shop.Image("new"));

        Assert.Contains("restore a/1.jpg", await _shop.RunAsync(1, "trash", "restore", "a/", "--dry-run"));
        await _shop.AssertStoredAsync("a/2.jpg");
        Assert.Contains("a/2.jpg", await _shop.RunAsync(1, "trash", "restore", "a/"));
        await _shop.AssertStoredAsync("a/1.jpg", "a/2.jpg");
        await _shop.RunAsync(0, "trash", "restore", "a/", "--since", "2h", "--overwrite");
        Assert.Equal(Shop.Image("a/2.jpg"), await _shop.ReadAsync("a/2.jpg"));
    }

    [Fact]
    public async Task ListAndEmpty_SelectByPrefixAndTime_AndEmptyAsksOnATerminal()
    {
        await _shop.StoreAsync("a/1.jpg", "b/2.jpg");
        foreach (var path in (string[])["a/1.jpg", "b/2.jpg"]) await _shop.Originals.DeleteAsync(path, Cancel);

        await _shop.RunOnTerminalAsync(1, "n", "trash", "empty");
        await _shop.RunOnTerminalAsync(1, "n", "trash", "keep", "0s");
        await _shop.RunAsync(2, "trash", "empty", "--prefix", "");
        await _shop.RunAsync(2, "trash", "empty", "--prefix", "/");
        await _shop.RunAsync(0, "trash", "empty", "--until", "1h");
        var entries = await ListAsync("--since", "2000-01-01");
        Assert.Equal(2, entries.Count);
        Assert.Single(await ListAsync("--since", $"{entries[0]!["deletedAt"]}"));
        await _shop.RunAsync(0, "trash", "empty", "--prefix", "a/");
        Assert.Contains("b/2.jpg", await _shop.RunAsync(0, "trash", "list"));
        Assert.Empty(await ListAsync("--prefix", "a/"));
    }

    [Fact]
    public async Task Keep_ShowsAndSetsThePeriod()
    {
        Assert.Equal("7d\n", await _shop.RunAsync(0, "trash", "keep"));
        await _shop.RunAsync(2, "trash", "keep", "7");
        await _shop.RunAsync(1, "trash", "keep", "31d");
        await _shop.RunAsync(0, "trash", "keep", "90m");

        Assert.Equal(TimeSpan.FromMinutes(90), (await _shop.Originals.Trash.GetStatusAsync(Cancel)).Keep);
    }

    [Fact]
    public async Task Keep_InAScript_DeletesEntriesOnlyWithYes()
    {
        await _shop.StoreAsync("a.jpg");
        await _shop.Originals.DeleteAsync("a.jpg", Cancel);

        await _shop.RunAsync(0, "trash", "keep", "1d");
        Assert.Contains("--yes", await _shop.RunAsync(1, "trash", "keep", "0s"));
        Assert.Single(await ListAsync());

        Assert.Equal("0s\n", await _shop.RunAsync(0, "trash", "keep", "0s", "--yes"));
        Assert.Empty(await ListAsync());
    }

    private async Task<JsonArray> ListAsync(params string[] options) =>
        JsonNode.Parse(await _shop.RunAsync(0, ["trash", "list", "--json", .. options]))!.AsArray();
}
