using System.Text;
using Millrace.Testing;
using static Millrace.Servers.Tests.Serve.DataDirectories;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Tests a server whose object store is missing, older or incomplete.</summary>
public sealed class LostStoreTests : IDisposable
{
    private readonly DataDirectories _all = new();

    public void Dispose() => _all.Dispose();

    [Fact]
    public async Task Serve_WithAMissingOrOlderDatabase_LosesNoFile()
    {
        await _all.UploadAsync("data", "a");
        await _all.RunAsync(0, "backup", "data");
        await _all.UploadAsync("data", "b");
        await _all.ShellAsync("mkdir newer && mv data/objects/objects.db* newer");

        await _all.AssertNoStartAsync("data");
        await _all.AssertNoStartAsync("data", "--accept-store");

        await _all.ShellAsync("cp backup/snapshots/*/objects/objects.db data/objects");
        await _all.ServeAsync("data", _ => Wait.UntilAsync(
            () => Directory.Exists(_all["data/objects/set-aside"]) && _all.Find("data/objects/set-aside", "b") is [_],
            "the newer file is set aside"));
        var doctor = await MillraceProcess.RunAsync(["doctor", "--data", _all["data"]]);
        Assert.Contains("set-aside", Encoding.UTF8.GetString(doctor.Output));

        await _all.ShellAsync("rm data/objects/objects.db* && mv newer/* data/objects");
        await _all.RunAsync(0, "backup", "data");
        Assert.Single(_all.Find("backup", "b"));
        await _all.ServeAsync("data", client => AssertOriginalsAsync(client, "a", "b"));
    }

    [Fact]
    public async Task Serve_WithoutItsVolume_StartsOnlyWhenTold()
    {
        await _all.UploadAsync("data", "a");
        await _all.RunAsync(0, "backup", "data");
        await _all.ShellAsync("mv data/objects volume && mkdir data/objects");

        Assert.Contains("--accept-store", await _all.AssertNoStartAsync("data"));
        await RunAsync(1, ["doctor", "--data", _all["data"]]);
        await RunAsync(2, ["archive", "report", "--data", _all["data"]]);
        Assert.Empty(Directory.GetFileSystemEntries(_all["data/objects"]));

        await _all.ServeAsync("data", client => PutAsync(client, "b"), "--accept-store");
        await _all.ServeAsync("data", client => AssertOriginalsAsync(client, "b"));
        Assert.Contains("--force", await _all.RunAsync(2, "backup", "data"));
        Assert.Single(_all.Find("backup", "a"));

        await _all.ShellAsync("rm -r data/objects && mv volume data/objects");
        await _all.AssertNoStartAsync("data");
    }

    [Fact]
    public async Task Restore_WhenKilled_BlocksTheServerAndCanBeRepeated()
    {
        await _all.UploadAsync("data", "a");
        await _all.RunAsync(0, "backup", "data");

        // The restore blocks when it opens the pipe.
        var file = Assert.Single(_all.Find("backup", "a"));
        await _all.ShellAsync($"mv '{file}' image && mkfifo '{file}' && mkdir -p restored/objects");
        await using (var restore = MillraceProcess.Start(["restore", _all["backup"], "--data", _all["restored"]]))
        {
            await Wait.UntilAsync(
                () => restore.HasExited || File.Exists(_all["restored/objects/objects.db"]), "the database arrives");
            Assert.False(restore.HasExited, restore.Errors);
            await _all.RunAsync(2, "restore", "restored");
        }
        File.Move(_all["image"], file, overwrite: true);

        Assert.Contains("restore.unfinished", await _all.AssertNoStartAsync("restored"));
        await _all.RunAsync(2, "backup", "restored");
        await _all.ShellAsync("echo mine >restored/notes");
        await _all.RunAsync(2, "restore", "restored");
        await _all.ShellAsync("rm restored/notes");
        await _all.RunAsync(0, "restore", "restored");
        await _all.ServeAsync("restored", client => AssertOriginalsAsync(client, "a"));
    }
}
