namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>Tests the printed undo of a rename after further uploads.</summary>
[Collection(nameof(ShopServer))]
public sealed class RenameUndoTests(ShopServer server) : IDisposable
{
    private readonly Shop _shop = server.CreateShop();

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task Undo_LeavesALaterUploadInTheFolder()
    {
        await _shop.StoreAsync("new/1.jpg", "new/2.jpg", "old/1.jpg");
        var rename = await _shop.RunAsync(0, "rename", "new/", "old/", "--overwrite");
        await _shop.StoreAsync("old/later.jpg");

        await Shop.UndoAsync(rename);

        string[] paths = ["new/1.jpg", "new/2.jpg", "old/1.jpg", "old/later.jpg"];
        await _shop.AssertStoredAsync(paths);
        foreach (var path in paths) Assert.Equal(Shop.Image(path), await _shop.ReadAsync(path));
    }

    [Theory]
    [InlineData("new/1.jpg new/2.jpg old/1.jpg")]
    [InlineData("new/1.jpg new/2.jpg old/1.jpg old/3.jpg")]
    public async Task Undo_LeavesALaterUploadAtARenamedPath_AndFails(string stored)
    {
        await _shop.StoreAsync(stored.Split(' '));
        var rename = await _shop.RunAsync(0, "rename", "new/", "old/", "--overwrite");
        await _shop.StoreAsync("old/1.jpg", Shop.Image("later"));

        Assert.Contains("old/1.jpg", await Shop.UndoAsync(rename, exitCode: 1));

        await _shop.AssertStoredAsync(stored.Split(' ')[1..]);
        Assert.Equal(Shop.Image("later"), await _shop.ReadAsync("old/1.jpg"));
    }
}
