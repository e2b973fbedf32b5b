using Millrace.Testing;
using static Millrace.Servers.Tests.Serve.DataDirectories;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Tests that updating a backup never loses a file that the server did not delete.</summary>
public sealed class BackupSafetyTests : IDisposable
{
    private readonly DataDirectories _all = new();

    public void Dispose() => _all.Dispose();

    [Fact]
    public async Task Backup_OfAnOlderCopy_IsRejectedUntilForced()
    {
        await _all.UploadAsync("data", "a");
        await _all.RunAsync(0, "backup", "data");
        await _all.ShellAsync("cp -a data older");
        await _all.UploadAsync("data", "b");
        await _all.ShellAsync("cp -a data copy");
        await _all.RunAsync(0, "backup", "data");

        await _all.RunAsync(2, "backup", "older");
        await _all.UploadAsync("older", "c", "d", "e");
        await _all.RunAsync(2, "backup", "older");
        Assert.Single(_all.Find("backup", "b"));

        // A copy from before the latest backup lacks nothing, and neither does a restore.
        await _all.RunAsync(0, "backup", "copy");
        await _all.RunAsync(0, "restore", "restored");
        await _all.UploadAsync("restored", "f");
        await _all.RunAsync(0, "backup", "restored");

        await _all.RunAsync(0, "backup", "older", "--force");
        await _all.RunAsync(0, "backup", "older");
        Assert.Empty(_all.Find("backup", "b"));
    }

    [Fact]
    public async Task DamagedFiles_AreRepairedByABackupAndByAnImport()
    {
        await _all.ServeAsync("data", async client =>
        {
            await PutAsync(client, "a");
            await _all.RunAsync(0, "backup", "data");
            await File.WriteAllBytesAsync(_all.Find("backup", "a").Single(), [], TestContext.Current.CancellationToken);
            await _all.RunAsync(0, "backup", "data");
            var saved = Assert.Single(_all.Find("backup", "a"));

            await _all.ShellAsync($"mkdir in && cp '{saved}' in/a && : >'{_all.Find("data/objects", "a").Single()}'");
            await RunAsync(0, ["originals", "import", _all["in"], "--repair", "--data", _all["data"]]);
            await AssertOriginalsAsync(client, "a");
        });
    }

    [Fact]
    public async Task Backup_AfterTheCommitsWereCleanedUp_StillTellsAnOlderCopyFromTheServer()
    {
        await _all.UploadAsync("data", "a");
        await _all.ShellAsync("cp -a data older");
        await _all.UploadAsync("data", "b");
        await _all.RunAsync(0, "backup", "data");
        foreach (var data in (string[])["data", "older"])
        {
            await _all.UploadAsync(data, "c", "d");
            _all.Execute(
                data,
                "DELETE FROM objects WHERE key GLOB 'originals/open/commits/*[12]';"
                + "INSERT INTO objects VALUES (NULL, 'originals/open/collected', 1, 0, NULL, x'33')");
        }

        await _all.RunAsync(2, "backup", "older");
        await _all.RunAsync(0, "backup", "data");
    }

    [Fact]
    public async Task Backup_OfDamagedOriginals_FailsAndKeepsTheEarlierCopies()
    {
        await _all.UploadAsync("data", "a", "b", "small");
        await _all.RunAsync(0, "backup", "data");
        Zero(Assert.Single(_all.Find("data", "a")));
        File.Delete(Assert.Single(_all.Find("data", "b")));
        _all.Execute(
            "data", "UPDATE objects SET bytes = zeroblob(length) WHERE key GLOB '*/contents/*' AND file IS NULL");

        var errors = await _all.RunAsync(1, "backup", "data");
        Assert.All(["'a'", "'b'", "'small'"], path => Assert.Contains(path, errors));
        Assert.DoesNotContain("'a'", await _all.RunAsync(1, "backup", "data", "--quick"));

        await _all.ShellAsync("cd backup && sha256sum --check SHA256SUMS");
        await _all.RunAsync(0, "restore", "restored");
        await _all.ServeAsync("restored", client => AssertOriginalsAsync(client, "a", "b", "small"));
    }

    [Fact]
    public async Task Backup_OfOriginalsThatWereNeverIntact_FailsUntilTheyAreRepaired()
    {
        await _all.UploadAsync("data", "a", "b");
        var (first, second) = (Assert.Single(_all.Find("data", "a")), Assert.Single(_all.Find("data", "b")));
        Zero(first);
        File.WriteAllBytes(second, []);

        await _all.RunAsync(1, "backup", "data");
        var errors = await _all.RunAsync(1, "restore", "partial");
        Assert.All(["'a'", "'b'"], path => Assert.Contains(path, errors));

        File.WriteAllBytes(first, GetImage("a"));
        await _all.UploadAsync("data", "b");
        await _all.RunAsync(0, "backup", "data", "--quick");
        await _all.RunAsync(0, "restore", "restored");
        await _all.ServeAsync("restored", client => AssertOriginalsAsync(client, "a", "b"));
    }

    [Fact]
    public async Task Restore_WithoutOneImage_ServesTheOthersAndUpdatesTheBackup()
    {
        await _all.UploadAsync("data", "a", "b");
        await _all.RunAsync(0, "backup", "data");
        File.Delete(Assert.Single(_all.Find("backup", "a")));

        Assert.Contains("'a'", await _all.RunAsync(1, "restore", "partial"));

        await _all.ServeAsync("partial", async client =>
        {
            await PutAsync(client, "a");
            await AssertOriginalsAsync(client, "a", "b");
        });
        await _all.RunAsync(0, "backup", "partial");
    }

    [Fact]
    public async Task Backup_OfADamagedIndex_KeepsThePreviousBackup()
    {
        await _all.UploadAsync("data", "a");
        await _all.RunAsync(0, "backup", "data");
        await _all.UploadAsync("data", "b");
        _all.Execute("data", "UPDATE objects SET bytes = zeroblob(length) WHERE key GLOB '*/commits/*2'");

        await _all.RunAsync(2, "backup", "data");

        await _all.RunAsync(0, "restore", "restored");
        await _all.RunAsync(1, "backup", "data", "--force");
    }

    [Fact]
    public async Task Backup_OfRelease04_IsUpdatedOnlyFromItsOwnStore()
    {
        var archive = Path.Combine(TestFiles.Root, "tests", "Released", "v0_4", "data.tar.gz");
        await _all.ShellAsync(
            $"mkdir data && tar -xzf '{archive}' -C data && mv data/backup . && rm data/millrace.json"
            + " && cp -a data unmounted && rm -r unmounted/objects/*");

        await _all.AssertNoStartAsync("unmounted");
        await _all.ServeAsync("unmounted", client => PutAsync(client, "a"), "--accept-store");
        await _all.RunAsync(2, "backup", "unmounted");

        await _all.RunAsync(0, "restore", "restored");
        await _all.UploadAsync("data", "a");
        await _all.RunAsync(0, "backup", "data");
        await _all.RunAsync(2, "backup", "restored");
        Assert.Single(_all.Find("backup", "a"));
    }

    private static void Zero(string path)
    {
        using var file = File.OpenWrite(path);
        file.Write(new byte[4096]);
    }
}
