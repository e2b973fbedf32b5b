using Millrace.Testing;
using static Millrace.Servers.Tests.Serve.DataDirectories;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Tests backups to and from disks that are full, read-only or not local, and the manual's history.</summary>
public sealed class BackupDiskTests : IDisposable
{
    private const string BackUpReadOnly =
        "mount --bind data data; mount -o remount,ro,bind data; millrace backup backup --data data";

    private readonly DataDirectories _all = new();

    public void Dispose() => _all.Dispose();

    // Like NFS, FUSE renames a deleted file while it is open, so its directory cannot be removed.
    [Fact]
    public async Task Backup_OnAFuseDisk_IsUpdatedAndRestored()
    {
        await _all.UploadAsync("data", "a");

        await _all.RunScriptAsync(
            """
            mkdir backup fuse
            bindfs --no-allow-other backup fuse
            trap 'umount --lazy fuse' EXIT
            millrace backup fuse --data data
            millrace backup fuse --data data
            test "$(ls fuse/snapshots | wc -l)" = 1

            # Another program that reads the previous snapshot only delays its removal.
            exec 3<fuse/snapshots/*/operator.secret
            millrace backup fuse --data data || status=$?
            test "$status" = 1
            exec 3<&-
            millrace backup fuse --data data
            millrace restore fuse --data restored
            """);

        Assert.Single(Directory.GetDirectories(_all["backup/snapshots"]));
        Assert.Single(_all.Find("restored", "a"));
    }

    [Fact]
    public async Task Backup_OnAFatDisk_RemovesItsOutdatedSnapshot()
    {
        await _all.UploadAsync("data", "a");

        await _all.RunScriptAsync(
            """
            mkdir fat
            /usr/sbin/mkfs.vfat -C fat.img 131072
            fusefat -o rw+ fat.img fat
            trap 'umount --lazy fat' EXIT
            millrace backup fat/backup --data data
            millrace backup fat/backup --data data
            test "$(ls fat/backup/snapshots | wc -l)" = 1
            millrace restore fat/backup --data restored
            """);

        Assert.Single(_all.Find("restored", "a"));
    }

    [Fact]
    public async Task Backup_AfterItsDiskWasFull_RemovesWhatTheServerNoLongerHas()
    {
        // A killed server leaves its usage journal at full size.
        _all.Environment = [("Metering__FileBytes", "65536")];
        await _all.UploadAsync("data", "a");
        await _all.ShellAsync("cp -a data larger");
        await _all.ServeAsync("larger", async client =>
        {
            using var content = new ByteArrayContent([.. GetImage("large"), .. new byte[9_000_000]]);
            (await client.PutAsync("/v1/originals/large", content, Cancel)).EnsureSuccessStatusCode().Dispose();
        });

        await _all.RunScriptAsync(
            """
            mkdir backup
            mount -t tmpfs -o size=8m none backup
            millrace backup backup --data larger || status=$?
            test "$status" = 2
            millrace backup backup --data data

            # A killed run leaves its snapshot.
            mkdir backup/snapshots/killed
            cat /dev/zero >backup/snapshots/killed/objects.db || true
            millrace backup backup --data data
            millrace restore backup --data restored
            """);

        Assert.Single(_all.Find("restored", "a"));
    }

    [Fact]
    public async Task Backup_AfterAnInterruption_ReusesOnlyTheCompleteFiles()
    {
        await _all.UploadAsync("data", "a", "b");
        await _all.ShellAsync("mkdir backup && : >backup/backup.lock && cp -r data/objects/contents backup");
        var complete = Assert.Single(_all.Find("backup", "a"));
        File.SetLastWriteTimeUtc(complete, DateTime.UnixEpoch);
        await File.WriteAllBytesAsync(Assert.Single(_all.Find("backup", "b")), GetImage("c"), Cancel);

        await _all.RunAsync(0, "backup", "data", "--quick");

        Assert.Equal(DateTime.UnixEpoch, File.GetLastWriteTimeUtc(complete));
        await _all.RunAsync(0, "restore", "restored");
        Assert.All(["a", "b"], path => Assert.Single(_all.Find("restored", path)));
    }

    [Fact]
    public async Task Backup_OfAReadOnlyDisk_HasTheLatestWrites()
    {
        await _all.ServeAsync("data", async client =>
        {
            await PutAsync(client, "running");
            await _all.RunScriptAsync(BackUpReadOnly);
            await PutAsync(client, "killed");
        });
        await _all.RunScriptAsync(BackUpReadOnly);
        await _all.RunAsync(0, "restore", "restored");
        await _all.ServeAsync("restored", client => AssertOriginalsAsync(client, "killed", "running"));

        // Closing a database removes its write-ahead log, as a normal shutdown does.
        _all.Execute("data", "SELECT count(*) FROM objects");
        Assert.False(File.Exists(_all["data/objects/objects.db-wal"]));
        await _all.RunScriptAsync(BackUpReadOnly);
        await _all.RunAsync(0, "backup", "data");
    }

    [Fact]
    public async Task ResticRecipe_RestoresAnImageThatTheBackupHasDropped()
    {
        var blocks = Documents.Blocks("operate/backup.md", "shell")
            .Where(block => block.Contains("restic", StringComparison.Ordinal)).ToList();
        await _all.ShellAsync("mkdir -p mnt/backup etc/millrace && echo secret >etc/millrace/restic.password");
        await _all.UploadAsync("data", "a");
        await RunRecipeAsync(blocks[0], blocks[1], "restic list snapshots >first");

        // Only an empty store is certain to have no copy in its trash or its garbage.
        await _all.ShellAsync("rm -r data/objects");
        await _all.ServeAsync("data", client => PutAsync(client, "b"), "--accept-store");
        await _all.RunInAsync(0, "data", "backup", _all["mnt/backup/millrace"], "--force");
        Assert.Empty(_all.Find("mnt/backup", "a"));
        var variables = blocks[0].Replace("restic init", "", StringComparison.Ordinal);
        await RunRecipeAsync(variables, blocks[1], blocks[2]);

        await _all.ServeAsync("old-data", client => AssertOriginalsAsync(client, "a"));
    }

    private Task<string> RunRecipeAsync(params string[] blocks) => _all.RunScriptAsync(
        "export RESTIC_CACHE_DIR=cache\n" + string.Join('\n', blocks)
            .Replace("/mnt/", _all["mnt/"], StringComparison.Ordinal)
            .Replace("/etc/", _all["etc/"], StringComparison.Ordinal)
            .Replace("/var/lib/millrace", _all["data"], StringComparison.Ordinal)
            .Replace("SNAPSHOT_ID", "$(cat first)", StringComparison.Ordinal));
}
