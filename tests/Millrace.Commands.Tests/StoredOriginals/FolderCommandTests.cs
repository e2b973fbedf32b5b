namespace Millrace.Commands.Tests.StoredOriginals;

[Collection(nameof(ShopServer))]
public sealed class FolderCommandTests(ShopServer server) : IDisposable
{
    private readonly Shop _shop = server.CreateShop();

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task Rename_IntoASubfolder_FinishesAnInterruptedRun()
    {
        await _shop.StoreAsync("a/2026/moved.jpg", "a/left.jpg", "a/sub/left.jpg");

        for (var run = 0; run < 2; run++) await _shop.RunAsync(0, "rename", "a/", "a/2026/");

        await _shop.AssertStoredAsync("a/2026/left.jpg", "a/2026/moved.jpg", "a/2026/sub/left.jpg");
    }

    [Theory]
    [InlineData("a/2026/")]
    [InlineData("b/")]
    public async Task Copy_FinishesAnInterruptedRun(string target)
    {
        await _shop.StoreAsync("a/1.jpg", "a/2.jpg");
        await _shop.StoreAsync(target + "1.jpg", Shop.Image("a/1.jpg"));

        await _shop.RunAsync(0, "copy", "a/", target);

        await _shop.AssertStoredAsync("a/1.jpg", "a/2.jpg", target + "1.jpg", target + "2.jpg");
    }

    [Theory]
    [InlineData("rename")]
    [InlineData("copy")]
    public async Task Folder_WhoseResultsWouldBeSourcesOfTheNextRun_IsRejected(string command)
    {
        await _shop.StoreAsync("a/b/b/1.jpg", "a/b/2.jpg");

        await _shop.RunAsync(2, command, "a/b/", "a/");

        await _shop.AssertStoredAsync("a/b/b/1.jpg", "a/b/2.jpg");
    }

    [Theory]
    [InlineData("rename")]
    [InlineData("copy")]
    public async Task ExistingName_IsReplacedOnlyWithOverwrite(string command)
    {
        await _shop.StoreAsync("a.jpg", "b.jpg");

        Assert.Contains("--overwrite", await _shop.RunAsync(1, command, "a.jpg", "b.jpg"));
        Assert.Equal(Shop.Image("b.jpg"), await _shop.ReadAsync("b.jpg"));
        await _shop.RunAsync(0, command, "a.jpg", "b.jpg", "--overwrite");
        Assert.Equal(Shop.Image("a.jpg"), await _shop.ReadAsync("b.jpg"));
    }
}
