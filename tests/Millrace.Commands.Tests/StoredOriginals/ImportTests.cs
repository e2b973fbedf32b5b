using Microsoft.AspNetCore.Http.Extensions;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Commands.Tests.StoredOriginals;

[Collection(nameof(ShopServer))]
public sealed class ImportTests(ShopServer server) : IDisposable
{
    private readonly Shop _shop = server.CreateShop();

    private string In => _shop.Disk["in"];

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData("mount point", 0)]
    [InlineData(".keep", 0)]
    [InlineData("NOT_MOUNTED", 1)]
    [InlineData("dangling link", 1)]
    public async Task Delete_WhenADiskIsMissing_SparesOnlyItsOriginalsUnlessForced(string kind, int forcedExitCode)
    {
        var hasNote = kind is ".keep" or "NOT_MOUNTED";
        if (hasNote || kind == "mount point") Directory.CreateDirectory(_shop.Disk["in/nas"]);
        await _shop.StoreAsync("nas/2026/a.jpg", "nas-old/b.jpg", "old.jpg");
        _shop.Write("in/new.jpg");
        if (hasNote) _shop.Disk.Write("in/nas/" + kind, []);
        if (kind == "dangling link") _shop.Link("in/nas", _shop.Disk["gone"]);

        var output = await _shop.RunAsync(1, "import", In, "--delete");

        await _shop.AssertStoredAsync("nas/2026/a.jpg", "new.jpg");
        Assert.Contains("--force", output);
        await _shop.RunAsync(forcedExitCode, "import", In, "--delete", "--force");
        await _shop.AssertStoredAsync("new.jpg");
    }

    [Fact]
    public async Task Delete_AfterAFileCameAndWentInAMountPoint_SparesItsOriginals_AndDoesTheRest()
    {
        Directory.CreateDirectory(_shop.Disk["in/nas"]);
        await _shop.StoreAsync("nas/a.jpg", "old.jpg");
        _shop.Write("in/new.jpg");
        File.Delete(_shop.Disk.Write("in/nas/test", []));

        await _shop.RunAsync(1, "import", In, "--delete");

        await _shop.AssertStoredAsync("nas/a.jpg", "new.jpg");
    }

    [Fact]
    public async Task Import_WhileNoKernelIsAvailable_Retries()
    {
        _shop.Write("in/a.jpg");
        var uploads = 0;
        await using var busy = await StubServer.StartAsync(context =>
        {
            if (context.Request.Method != "PUT" || Interlocked.Increment(ref uploads) > 2)
            {
                context.Response.Headers["Millrace-Region"] = "other";
                var location = new Uri(server.Service.Address, context.Request.GetEncodedPathAndQuery());
                context.Response.StatusCode = 307;
                context.Response.Headers.Location = location.AbsoluteUri;
                return Task.CompletedTask;
            }
            context.Response.StatusCode = 503;
            context.Response.Headers.RetryAfter = "1";
            return Task.CompletedTask;
        });
        using var shop = new Shop(busy.Endpoint, _shop.Tenant);

        await shop.RunAsync(0, "import", In);

        await _shop.AssertStoredAsync("a.jpg");
        Assert.Equal(3, uploads);
    }

    [Fact]
    public async Task Delete_WithRedirectedOutput_DoesNotAsk_ButTheTrashDoes()
    {
        await _shop.StoreAsync("a.jpg", "shoes/b.jpg");
        _shop.Write("in/shoes/c.jpg", "in/shoes-old/d.jpg");

        await RunAsync(0, "import", In, "--delete");
        await _shop.AssertStoredAsync("shoes/c.jpg", "shoes-old/d.jpg");
        await RunAsync(1, "delete", "--prefix", "shoes");
        await RunAsync(0, "delete", "--prefix", "shoe");
        await _shop.AssertStoredAsync();
        await RunAsync(1, "trash", "empty");

        Task RunAsync(int exitCode, params string[] arguments) =>
            Shop.RunScriptOnTerminalAsync(exitCode, "n", _shop.FormatCommand(arguments) + " >/dev/null");
    }

    [Fact]
    public async Task Import_OfAPhotoFolderWithTheNameOfABackupsFile_UploadsItsImages()
    {
        _shop.Write("in/a.jpg", "in/trip/b.jpg", "in/trip/snapshots/c.jpg");
        _shop.Disk.Write("in/trip/backup.lock", []);
        _shop.Disk.Write("in/objects.db", []);

        Assert.Contains("2 failed", await _shop.RunAsync(1, "import", In));

        await _shop.AssertStoredAsync("a.jpg", "trip/b.jpg", "trip/snapshots/c.jpg");
    }

    [Fact]
    public async Task Delete_WithAnEmptyDirectoryThatHasNoOriginals_AndWithoutATerminal_DeletesUpToTheLimit()
    {
        await _shop.StoreAsync("a.jpg", "gone/b.jpg");
        _shop.Write("in/new.jpg");
        Directory.CreateDirectory(_shop.Disk["in/unused"]);

        await _shop.RunAsync(0, "import", In, "--delete", "--max-delete", "2");

        await _shop.AssertStoredAsync("new.jpg");
    }

    [Fact]
    public async Task Delete_WithAnEmptyPrefix_ChangesNothingAboveTheLimitOrWithoutConsent()
    {
        string[] all = ["a.jpg", "bags/b.jpg", "shoes/a.jpg"];
        await _shop.StoreAsync(all);
        _shop.Write("in/a.jpg");
        string[] import = ["import", In, "--prefix", "", "--delete"];

        await _shop.RunOnTerminalAsync(1, "n", import);
        await _shop.RunAsync(1, [.. import, "--max-delete", "1"]);

        await _shop.AssertStoredAsync(all);
        Assert.Equal(Shop.Image("a.jpg"), await _shop.ReadAsync("a.jpg"));
        await _shop.RunOnTerminalAsync(0, "y", import);
        await _shop.AssertStoredAsync("a.jpg");
    }

    [Fact]
    public async Task Delete_OnATerminal_DoesNotAskForHalfOrWithYes()
    {
        await _shop.StoreAsync("a.jpg", "b.jpg");
        _shop.Write("in/a.jpg", "other/c.jpg");

        await _shop.RunOnTerminalAsync(0, "n", "import", In, "--delete");
        await _shop.RunOnTerminalAsync(0, "n", "import", _shop.Disk["other"], "--delete", "--yes");

        await _shop.AssertStoredAsync("c.jpg");
    }

    [Fact]
    public async Task Import_WithLinks_SkipsOnlyCycles_WhichDoNotPreventDeletions()
    {
        await _shop.StoreAsync("old.jpg");
        _shop.Write("in/z/photo.jpg", "elsewhere/linked.jpg", "sibling.jpg");
        _shop.Link("in/z/up", "..");
        _shop.Link("in/latest", "z");
        _shop.Link("in/more", "../elsewhere");

        await _shop.RunAsync(0, "import", In, "--delete");

        await _shop.AssertStoredAsync("latest/photo.jpg", "more/linked.jpg", "z/photo.jpg");
    }

    [Fact]
    public async Task Import_IgnoresSidecars_AndCountsOtherFilesAsFailed()
    {
        _shop.Write("in/a.jpg", "in/.b.jpg.part");
        _shop.Disk.Write("in/a.xmp", "<x:xmpmeta/>"u8.ToArray());
        await _shop.RunAsync(0, "import", In);
        _shop.Disk.Write("in/notes.txt", "text"u8.ToArray());

        Assert.Contains("1 failed", await _shop.RunAsync(1, "import", In));
        await _shop.AssertStoredAsync("a.jpg");
    }

    [Fact]
    public async Task Data_FindsTheServer()
    {
        await _shop.StoreAsync("a.jpg");

        var (exitCode, output, errors) = await MillraceProcess.RunAsync(
            ["originals", "download", "a.jpg", "-", "--data", server.Service.Data.Path, "--tenant", _shop.Tenant]);

        Assert.True(exitCode == 0, errors);
        Assert.Equal(Shop.Image("a.jpg"), output);
    }
}
