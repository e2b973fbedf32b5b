namespace Millrace.Commands.Tests.StoredOriginals;

[Collection(nameof(ShopServer))]
public sealed class ExportFilesTests(ShopServer server) : IDisposable
{
    private readonly Shop _shop = server.CreateShop();

    private string Out => _shop.Disk["out"];

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task Delete_NeverDeletesThroughALink_NorAFileThatCannotBeAnOriginal()
    {
        await _shop.StoreAsync("2026/a.jpg", "latest/b.jpg");
        _shop.Write("out/2026/b.jpg", "out/2026/stale.jpg", "out/shot.cr2", "private/c.jpg");
        _shop.Link("out/latest", "2026");
        _shop.Link("out/elsewhere", "../private");

        await _shop.RunAsync(0, "export", Out, "--delete", "--force");

        Assert.Equal(
            ["out/2026/a.jpg", "out/2026/b.jpg", "out/elsewhere/c.jpg", "out/latest/a.jpg", "out/latest/b.jpg",
                "out/shot.cr2", "private/c.jpg"],
            _shop.Images);
        Assert.Equal(Shop.Image("latest/b.jpg"), Read("out/2026/b.jpg"));
    }

    [Fact]
    public async Task Delete_KeepsStoresBackupsAndTheFilesOfOtherPrograms()
    {
        await _shop.StoreAsync("a.jpg");
        string[] kept = ["out/.Trash-0/t.jpg", "out/a.jpg", "out/a.jpg.bak", "out/data/objects/contents/ab/abcd"];
        _shop.Write([.. kept, "out/stale.jpg"]);

        await _shop.RunAsync(0, "export", Out, "--delete", "--force");

        Assert.Equal(kept, _shop.Images);
    }

    [Fact]
    public async Task Export_WritesThroughALinkedDirectory_AndKeepsOtherFilesUntilForced()
    {
        await _shop.StoreAsync("sub/a.jpg", "sub/new.jpg", "b.jpg", "c.jpg");
        _shop.Write("private/a.jpg", "private/b.jpg", "private/c.jpg");
        _shop.Link("out/sub", "../private");
        _shop.Link("out/b.jpg", "../private/b.jpg");
        _shop.Link("out/.c.jpg.part", "../private/c.jpg");

        var output = await _shop.RunAsync(1, "export", Out, "--delete");

        Assert.Contains(_shop.Disk["private/a.jpg"], output);
        Assert.Equal(Shop.Image("private/a.jpg"), Read("private/a.jpg"));
        Assert.Equal(Shop.Image("sub/new.jpg"), Read("private/new.jpg"));
        await _shop.RunAsync(0, "export", Out, "--force");
        Assert.Equal(Shop.Image("sub/a.jpg"), Read("private/a.jpg"));
        Assert.All(["private/b.jpg", "private/c.jpg"], file => Assert.Equal(Shop.Image(file), Read(file)));
    }

    [Fact]
    public async Task Export_WhenALinkGivesTwoOriginalsOneFile_FailsUnlessTheyAreEqual()
    {
        await _shop.StoreAsync("2026/a.jpg", "2026/b.jpg", "latest/b.jpg");
        await _shop.StoreAsync("latest/a.jpg", Shop.Image("2026/a.jpg"));
        Directory.CreateDirectory(_shop.Disk["out/2026"]);
        _shop.Link("out/latest", "2026");

        Assert.Contains("2 failed", await _shop.RunAsync(1, "export", Out));

        Assert.Equal(["out/2026/a.jpg", "out/latest/a.jpg"], _shop.Images);
    }

    [Fact]
    public async Task Delete_AboveTheLimitOrWithoutConsent_ChangesNothing()
    {
        await _shop.StoreAsync("a.jpg");
        _shop.Write("out/b.jpg", "out/c.jpg");

        await _shop.RunOnTerminalAsync(1, "", "export", Out, "--delete", "--force");
        await _shop.RunAsync(1, "export", Out, "--delete", "--force", "--max-delete", "0");

        Assert.Equal(["out/b.jpg", "out/c.jpg"], _shop.Images);
    }

    [Fact]
    public async Task Export_WritesTheLongestFileNames()
    {
        string[] names = [new string('a', 248) + ".jpg", new string('\u4E00', 83) + "ab.jpg"];
        await _shop.StoreAsync(names);

        await _shop.RunAsync(0, "export", _shop.Disk.Path);

        Assert.Equal(names, _shop.Images);
    }

    private byte[] Read(string file) => File.ReadAllBytes(_shop.Disk[file]);
}
