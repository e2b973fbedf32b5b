namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>Tests deletions whose prefix is the name of a folder without its slash.</summary>
[Collection(nameof(ShopServer))]
public sealed class PrefixTests(ShopServer server) : IDisposable
{
    private readonly Shop _shop = server.CreateShop();

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData("shoes-archive/b.jpg", "shoes-archive/")]
    [InlineData("shoes.jpg", "shoes.jpg")]
    public async Task Delete_ThatAlsoMatchesSomethingElse_NeedsConsent(string other, string named)
    {
        await _shop.StoreAsync("shoes/a.jpg", other);
        string[] command = ["delete", "--prefix", "shoes"];

        Assert.Contains(named, await _shop.RunAsync(1, command));
        await _shop.RunOnTerminalAsync(1, "n", command);

        await _shop.AssertStoredAsync("shoes/a.jpg", other);
        await _shop.RunOnTerminalAsync(0, "y", command);
        await _shop.AssertStoredAsync();
    }

    [Theory]
    [InlineData("shoes")]
    [InlineData("shoes-archive/")]
    public async Task Empty_ThatAlsoMatchesSomethingElse_NeedsYes(string deleted)
    {
        await _shop.StoreAsync("shoes/a.jpg", "shoes-archive/b.jpg");
        var count = await _shop.Originals.DeletePrefixAsync(deleted, Cancel);

        Assert.Contains("shoes-archive/", await _shop.RunAsync(1, "trash", "empty", "--prefix", "shoes"));

        Assert.Equal(count, (await _shop.Originals.Trash.GetStatusAsync(Cancel)).Count);
        await _shop.RunAsync(0, "trash", "empty", "--prefix", "shoes", "--yes");
        Assert.Equal(0, (await _shop.Originals.Trash.GetStatusAsync(Cancel)).Count);
    }

    [Fact]
    public async Task Delete_AfterTheFolderWasDeleted_StillNeedsYes()
    {
        await _shop.StoreAsync("shoes/a.jpg", "shoes-archive/b.jpg");
        await _shop.RunAsync(0, "delete", "--prefix", "shoes/");

        await _shop.RunAsync(1, "delete", "--prefix", "shoes");

        await _shop.AssertStoredAsync("shoes-archive/b.jpg");
    }

    [Theory]
    [InlineData("bags")]
    [InlineData("2026-")]
    public async Task Prefix_ThatNamesOnlyAFolderOrNoFolder_NeedsNoConsent(string prefix)
    {
        await _shop.StoreAsync("bags/a.jpg", "2026-01/b.jpg", "2026-02/c.jpg");

        await _shop.RunOnTerminalAsync(0, "n", "delete", "--prefix", prefix);
        Assert.DoesNotContain("also matches", await _shop.RunAsync(0, "trash", "empty", "--prefix", prefix));

        Assert.Empty(await _shop.Originals.ListAsync(prefix, Cancel).ToListAsync(Cancel));
    }
}
