using Millrace.Commands.Tests.StoredOriginals;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Flushing;

/// <summary>Verifies that the files which a command reports as written would survive a power failure.</summary>
[Collection(nameof(ShopServer))]
public sealed class FlushTests(ShopServer server) : IDisposable
{
    private readonly Shop _shop = server.CreateShop();

    private TemporaryDirectory Disk => _shop.Disk;

    private string[] Connection => ["--server", $"{server.Service.Address}", "--tenant", _shop.Tenant];

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task Export_FlushesItsFilesBeforeItDeletes_AndThenItsRecord()
    {
        await _shop.StoreAsync("a.jpg", "old/b.jpg", "old/deep/c.jpg");
        string[] export = ["originals", "export", Disk["new/out"], "--delete", .. Connection];
        await DiskTrace.AssertFlushesAsync(Disk.Path, export);
        await _shop.Originals.MoveAsync("old/b.jpg", "moved/here/b.jpg", cancellationToken: Cancel);
        await _shop.StoreAsync("a.jpg", Shop.Image("changed"));
        await _shop.StoreAsync("copied.jpg");
        var copied = Disk.Write("new/out/copied.jpg", Shop.Image("copied.jpg"));

        await DiskTrace.AssertFlushesAsync(Disk.Path, export, [copied]);

        Assert.Equal(
            ["new/out/a.jpg", "new/out/copied.jpg", "new/out/moved/here/b.jpg", "new/out/old/deep/c.jpg"],
            _shop.Images);
    }

    [Fact]
    public async Task Export_WhenTheDiskCannotFlush_FailsAndDeletesNothing()
    {
        await _shop.StoreAsync("a.jpg");
        await _shop.RunAsync(0, "export", Disk["out"]);
        await _shop.Originals.MoveAsync("a.jpg", "b.jpg", cancellationToken: Cancel);
        string[] strace = ["--follow-forks", "--trace=fsync", "--inject=fsync:error=EIO", "--output=/dev/null"];
        string[] export = ["originals", "export", Disk["out"], "--delete", .. Connection];

        var result = await ChildProcess.RunAsync(new("strace", [.. strace, TestFiles.Executable, .. export]));

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("0 downloaded", result.Errors);
        Assert.Equal(["out/a.jpg"], _shop.Images);
    }

    [Fact]
    public async Task Download_FlushesItsFile()
    {
        await _shop.StoreAsync("a.jpg");

        await DiskTrace.AssertFlushesAsync(
            Disk.Path, ["originals", "download", "a.jpg", Disk["new/out/a.jpg"], .. Connection]);
    }

    [Fact]
    public async Task Convert_FlushesNewAndReplacedFiles()
    {
        _shop.Write("in/a.jpg", "in/sub/b.jpg");

        await DiskTrace.AssertFlushesAsync(Disk.Path, ["convert", Disk["in"], Disk["new/out"], "--width", "8"]);
        await DiskTrace.AssertFlushesAsync(Disk.Path, ["convert", Disk["new/out"], "--in-place", "--width", "4"]);
    }

    [Fact]
    public async Task Convert_WithContinue_ReplacesAnEmptyOutput()
    {
        _shop.Write("in/a.jpg");
        var output = Disk.Write("out/a.jpg", []);

        var (exitCode, _, errors) =
            await MillraceProcess.RunAsync(["convert", Disk["in"], Disk["out"], "--width", "8", "--continue"]);

        Assert.True(exitCode == 0, errors);
        Assert.NotEmpty(File.ReadAllBytes(output));
    }

    [Fact]
    public async Task JobsSubmit_FlushesItsResultsAndItsJournal()
    {
        _shop.Write("in/sub/a.jpg");
        string[] options = ["--output", Disk["out"], "--transform", "width=8", "--watch", .. Connection];

        await DiskTrace.AssertFlushesAsync(Disk.Path, ["jobs", "submit", Disk["in"], .. options]);
    }

    [Fact]
    public Task InitRegion_FlushesItsFiles()
    {
        const string hosts = "edge=a worker=a webhooks=a bill=a queue=a manage=a database=a "
            + "store=https://store.invalid/pictures ledger=https://ledger.invalid/usage";
        return DiskTrace.AssertFlushesAsync(
            Disk.Path, ["init", "region", "--hosts", hosts, "--out", Disk["new/region"]], null,
            ("AWS_ACCESS_KEY_ID", "id"), ("AWS_SECRET_ACCESS_KEY", "key"));
    }

    [Fact]
    public async Task BackupAndRestore_FlushTheirNewDirectories()
    {
        await _shop.StoreAsync("a.jpg");

        await DiskTrace.AssertFlushesAsync(Disk.Path, ["backup", Disk["a/backup"], "--data", server.Service.Data.Path]);
        await DiskTrace.AssertFlushesAsync(Disk.Path, ["restore", Disk["a/backup"], "--data", Disk["b/data"]]);
    }

    [Fact]
    public async Task Bill_FlushesItsInvoices()
    {
        var data = Directory.CreateDirectory(Disk["data"]).FullName;
        await ChildProcess.RunAsync(new("tar", ["xf", TestFiles.Released("v0_3/data.tar.gz"), "-C", data]));
        var output = Directory.CreateDirectory(Disk["bills"]).FullName;

        await DiskTrace.AssertFlushesAsync(
            output, ["bill", "--period", "2026-10", "--out", output + "/new", "--data", data], null,
            ("LD_PRELOAD", "/usr/$LIB/faketime/libfaketimeMT.so.1"), ("FAKETIME", "@2026-12-15 00:00:00"),
            ("FAKETIME_DONT_FAKE_MONOTONIC", "1"), ("FAKETIME_FORCE_MONOTONIC_FIX", "0"));

        Assert.NotEmpty(Directory.GetFiles(output + "/new", "M*.json"));
    }
}
