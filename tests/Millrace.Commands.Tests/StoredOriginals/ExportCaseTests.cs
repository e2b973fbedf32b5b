using Millrace.Engines;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>Exports names that differ in case. The FAT driver gives each spelling of a path its own inode.</summary>
[Collection(nameof(ShopServer))]
public sealed class ExportCaseTests(ShopServer server) : IDisposable
{
    private readonly Shop _shop = server.CreateShop();

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task TwoOriginalsWithOneFile_AreBothReported()
    {
        await _shop.StoreAsync("Bags/a.jpg", "bags/a.jpg", "bags/b.jpg");

        var output = await ExportToFatAsync(1);

        Assert.Contains("'Bags/a.jpg', 'bags/a.jpg'", output);
        Assert.Equal(["after/Bags/b.jpg"], ListFiles("after"));
    }

    [Fact]
    public async Task Delete_KeepsAnExportedFileThatHasAnotherCase()
    {
        await _shop.StoreAsync("bags/a.jpg", "bags/b.jpg");
        _shop.Disk.Write("before/Bags/A.jpg", Shop.Image("bags/a.jpg"));
        _shop.Write("before/Bags/B.jpg", "before/Bags/stale.jpg");

        await ExportToFatAsync(0);

        Assert.Equal(["after/Bags/A.jpg", "after/Bags/B.jpg"], ListFiles("after"));
        Assert.Equal(Shop.Image("bags/b.jpg"), File.ReadAllBytes(_shop.Disk["after/Bags/B.jpg"]));
    }

    [Fact]
    public async Task DiskThatRespectsCase_ReceivesBothFiles()
    {
        await _shop.StoreAsync("Bags/a.jpg", "bags/a.jpg", "bags/B.jpg");
        _shop.Write("out/bags/b.jpg");

        await _shop.RunAsync(0, "export", _shop.Disk["out"], "--delete", "--force");

        Assert.Equal(["out/Bags/a.jpg", "out/bags/B.jpg", "out/bags/a.jpg"], _shop.Images);
    }

    private IEnumerable<string> ListFiles(string directory) =>
        _shop.Images.Where(file => file.StartsWith(directory + "/", StringComparison.Ordinal));

    // The disk starts with the files in "before", and its files end up in "after". It exists only in the namespace.
    private async Task<string> ExportToFatAsync(int exitCode)
    {
        var script = $"""
            cd "$0" && mkdir -p fat before && /usr/sbin/mkfs.vfat -C fat.img 16384 >/dev/null || exit 9
            fusefat -o rw+ fat.img fat >/dev/null 2>&1 && cp -r before/. fat || exit 9
            {_shop.FormatCommand("export", "fat", "--delete", "--force")}
            status=$?
            cp -r fat after && exit $status
            """;
        var result = await ChildProcess.RunAsync(
            new("unshare", ["-rmpf", "--mount-proc", "sh", "-c", script, _shop.Disk.Path]));
        Assert.True(result.ExitCode == exitCode, result.Transcript);
        return result.Errors;
    }
}
