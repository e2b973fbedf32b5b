using System.Diagnostics;
using System.IO.Pipelines;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Time.Testing;
using Millrace.Contracts.Objects;
using Millrace.Core.Objects;
using Millrace.Engines;
using Millrace.Sqlite;
using Millrace.Storage.Files;
using Millrace.Testing;

namespace Millrace.Storage.Tests.Files;

public sealed class FileObjectStoreTests
{
    private static readonly string Short = new('s', 64 << 10);
    private static readonly string Long = new('l', (64 << 10) + 1);

    [Fact]
    public async Task Open_WithAMostlyEmptyDatabaseOfAnEarlierRelease_ShrinksIt()
    {
        using var folder = new StoreDirectory();
        await folder.Open().PutAsync("kept", "text");
        var path = Path.Combine(folder.Options.Folder, "objects.db");
        using (var old = SqliteConnections.Open(path, SqliteOpenMode.ReadWrite, TimeSpan.FromMinutes(1)))
        {
            old.Execute("PRAGMA auto_vacuum = NONE; VACUUM; CREATE TABLE t AS SELECT zeroblob(5000000); DROP TABLE t");
            Assert.Equal(0, old.QueryInt64("PRAGMA auto_vacuum"));
        }

        var store = folder.Open();
        await store.CompactAsync(Cancel);

        Assert.InRange(new FileInfo(path).Length, 1, 200_000);
        Assert.Equal("text", await store.GetAsync("kept"));
    }

    [Fact]
    public async Task Compact_LeavesNeitherTheDataNorTheSpaceOfDeletedObjects()
    {
        using var folder = new StoreDirectory();
        var store = folder.Open();
        var keys = Enumerable.Range(0, 100).Select(i => $"secret/{i}").ToList();
        await Task.WhenAll(keys.Select(key => store.PutAsync(key, key + Short[20..])));
        await store.PutAsync("kept", "text");
        await Task.WhenAll(keys.Select(key => store.DeleteAsync(key)));

        await store.CompactAsync(Cancel);

        var files = string.Concat(Directory.GetFiles(folder.Options.Folder).Select(File.ReadAllText));
        Assert.DoesNotContain("secret", files, StringComparison.Ordinal);
        Assert.InRange(files.Length, 1, 200_000);
        Assert.Equal("text", await store.GetAsync("kept"));
    }

    [Fact]
    public async Task Put_SmallContent_CreatesNoFile()
    {
        using var folder = new StoreDirectory();
        var store = folder.Open();

        await store.PutAsync("short", Short);
        Assert.Empty(folder.Contents);
        await store.PutAsync("long", Long);

        Assert.Single(folder.Contents);
        Assert.Equal((Short, Long), (await store.GetAsync("short"), await store.GetAsync("long")));
    }

    [Fact]
    public async Task Put_AcrossRowSizeLimit_AddressesSameObject()
    {
        using var folder = new StoreDirectory();
        var store = folder.Open();

        await store.PutAsync("a", Long);
        Assert.Equal(PutOutcome.Exists, await store.PutAsync("a", Short));
        await store.PutAsync("a", Short, PutMode.Replace);
        Assert.Equal(Short, await store.GetAsync("a"));
        Assert.Empty(folder.Contents);
        Assert.Equal(PutOutcome.Exists, await store.PutAsync("a", Long));
        Assert.Empty(folder.Contents);
        await store.PutAsync("a", Long, PutMode.Replace);
        Assert.Equal(Long, await store.GetAsync("a"));
        await store.DeleteAsync("a");

        Assert.Null(await store.GetAsync("a"));
        Assert.Empty(folder.Contents);
        Assert.Empty(await store.KeysAsync());
    }

    [Fact]
    public async Task Put_BelowFreeSpaceReserve_ThrowsFullFault()
    {
        using var folder = new StoreDirectory();
        folder.Options = folder.Options with { FreeBytesMin = 1L << 50 };
        var store = folder.Open();

        foreach (var content in new[] { Short, Long })
        {
            var failure = await Assert.ThrowsAsync<ObjectStoreException>(() => store.PutAsync("a", content));
            Assert.Equal(ObjectStoreFault.Full, failure.Fault);
        }

        Assert.Empty(await store.KeysAsync());
        Assert.Empty(folder.Contents);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1 << 20)]
    [Trait("Suite", "engines")]
    public async Task Put_WhenDiskIsFull_FailsUntilSpaceIsFreed(int rowBytesMax)
    {
        // Mount a 24 MB file system that only the child process sees. This does not require root.
        using var folder = new StoreDirectory(rowBytesMax);
        const string mount = "mount -t tmpfs -o size=24m none \"$0\" && exec dotnet \"$@\"";
        var options = folder.Options with { FreeBytesMin = 10 << 20 };
        await using var victim = new ChildProcess(new ProcessStartInfo(
            "unshare", ["-rm", "sh", "-c", mount, folder.ParentPath, .. StoreDirectory.VictimArguments(options)]));

        Assert.Equal("Full", await victim.ExecuteAsync("fill a 15000000"));
        var filled = 0;
        while (await victim.ExecuteAsync($"fill {filled} 900000") == "Stored") filled++;
        Assert.InRange(filled, 5, 16);
        Assert.Equal("Full", await victim.ExecuteAsync("fill a 900000"));
        var deleted = 0;
        do Assert.Equal("Deleted", await victim.ExecuteAsync($"delete {deleted++}"));
        while (await victim.ExecuteAsync("fill a 900000") == "Full" && deleted < filled);

        // The write-ahead log also uses disk space, so more than one delete may be needed.
        Assert.InRange(deleted, 1, filled - 1);
    }

    [Fact]
    public async Task Operations_WhenContentFileIsSymlink_DoNotFollowIt()
    {
        using var folder = new StoreDirectory();
        var store = folder.Open();
        await store.PutAsync("long", Long);
        var secret = Path.Combine(folder.ParentPath, "secret");
        File.WriteAllText(secret, "secret");
        var content = Assert.Single(folder.Contents);
        File.Delete(content);
        File.CreateSymbolicLink(content, secret);

        var refusal = await Assert.ThrowsAsync<ObjectStoreException>(() => store.GetAsync("long"));
        await store.DeleteAsync("long");

        Assert.Equal(ObjectStoreFault.Refused, refusal.Fault);
        Assert.Equal("secret", File.ReadAllText(secret));
    }

    [Fact]
    public async Task Get_WhenContentFileIsMissing_AdvisesRestore()
    {
        using var folder = new StoreDirectory();
        var store = folder.Open();
        await store.PutAsync("long", Long);
        File.Delete(Assert.Single(folder.Contents));

        var failure = await Assert.ThrowsAsync<ObjectStoreException>(() => store.GetAsync("long"));

        Assert.Equal(ObjectStoreFault.Broken, failure.Fault);
        Assert.Contains("backup", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Open_WhenDatabaseIsCorrupt_AdvisesRestore()
    {
        using var folder = new StoreDirectory();
        Directory.CreateDirectory(folder.Options.Folder);
        File.WriteAllText(Path.Combine(folder.Options.Folder, FileObjectStore.DatabaseName), new string('x', 5000));

        var failure = Assert.Throws<ObjectStoreException>(() => folder.Open());

        Assert.Equal(ObjectStoreFault.Broken, failure.Fault);
        Assert.Contains("backup", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Operations_WhileDatabaseIsLocked_WritesTimeOutAndReadsSucceed()
    {
        using var folder = new StoreDirectory();
        folder.Options = folder.Options with { Timeout = TimeSpan.FromSeconds(1) };
        var store = folder.Open();
        await store.PutAsync("a", "text");
        var path = Path.Combine(folder.Options.Folder, FileObjectStore.DatabaseName);
        using var other = new ObjectDatabase(path, folder.Options.Timeout);
        using var held = other.Open();
        held.Connection.Execute("BEGIN IMMEDIATE");

        var puts = Enumerable.Range(0, 20).Select(i => store.PutAsync($"b/{i}", "text")).ToList();
        foreach (var put in puts)
        {
            var failure = await Assert.ThrowsAsync<ObjectStoreException>(() => put);
            Assert.Equal(ObjectStoreFault.Unavailable, failure.Fault);
        }
        Assert.Equal("text", await store.GetAsync("a"));
        held.Connection.Execute("ROLLBACK");

        Assert.Equal(PutOutcome.Stored, await store.PutAsync("c", "text"));
    }

    [Fact]
    public async Task Open_WithSchemaVersion1_MigratesEveryObject()
    {
        using var folder = new StoreDirectory();
        using (var first = folder.OpenDatabase())
        {
            first.Connection.Execute(
                """
                CREATE TABLE objects (
                    key TEXT NOT NULL PRIMARY KEY, length INTEGER NOT NULL, modified INTEGER NOT NULL, file TEXT,
                    bytes BLOB) WITHOUT ROWID;
                CREATE UNIQUE INDEX files ON objects (file) WHERE file IS NOT NULL;
                INSERT INTO objects VALUES ('b/short', 4, 0, NULL, CAST('text' AS BLOB));
                INSERT INTO objects VALUES ('a/long', 14, 0, 'aa11', NULL);
                PRAGMA user_version = 1;
                """);
        }
        folder.CreateOrphan("aa11", DateTimeOffset.UnixEpoch);

        Assert.Equal("text", await folder.Open().GetAsync("b/short"));
        var store = folder.Open();

        Assert.Equal(["a/long", "b/short"], await store.KeysAsync());
        Assert.Equal("half of an obj", await store.GetAsync("a/long"));
        Assert.Equal(PutOutcome.Exists, await store.PutAsync("b/short", "other"));
    }

    [Fact]
    public void Open_WithNewerSchema_Throws()
    {
        using var folder = new StoreDirectory();
        using (var later = folder.OpenDatabase()) later.Connection.Execute("PRAGMA user_version = 99");

        var refusal = Assert.Throws<ObjectStoreException>(() => folder.Open());

        Assert.Equal(ObjectStoreFault.Refused, refusal.Fault);
        Assert.Contains("schema version 99", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("Run a newer version", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Sweep_DuringPut_KeepsItsFile(int hours)
    {
        // A sweeper that is two hours ahead simulates a clock jump or a stalled upload.
        using var folder = new StoreDirectory();
        var store = folder.Open();
        folder.Time = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddHours(hours));
        var sweeper = folder.Open();
        var (pipe, half) = (new Pipe(), new byte[600 << 10]);
        using var other = new ObjectDatabase(
            Path.Combine(folder.Options.Folder, FileObjectStore.DatabaseName), folder.Options.Timeout);
        using var held = other.Open();

        // Sweep once during the upload, and again when the file is complete but the row insert is blocked.
        var put = store.PutAsync(ObjectKey.Parse("a"), pipe.Reader.AsStream(), 2 * half.Length, PutMode.Create, Cancel);
        await pipe.Writer.WriteAsync(half, Cancel);
        await Wait.UntilAsync(() => GetContentLength(folder) > 0);
        var early = await sweeper.SweepAsync(Cancel);
        held.Connection.Execute("BEGIN IMMEDIATE");
        await pipe.Writer.WriteAsync(half, Cancel);
        await pipe.Writer.CompleteAsync();
        await Wait.UntilAsync(() => GetContentLength(folder) == 2 * half.Length);
        var late = await sweeper.SweepAsync(Cancel);
        held.Connection.Execute("ROLLBACK");

        Assert.Equal((default, default, PutOutcome.Stored), (early, late, await put));
        Assert.Equal(2 * half.Length, (await store.GetAsync("a"))!.Length);
    }

    [Fact]
    public async Task Sweep_SetsAsideOnlyOldOrphanedFiles()
    {
        var time = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        using var folder = new StoreDirectory { Time = time };
        var store = folder.Open();
        await store.PutAsync("long", Long);
        var orphan = folder.CreateOrphan(new string('a', 32), time.GetUtcNow());
        File.Copy(orphan, Path.Combine(Path.GetDirectoryName(orphan)!, ".DS_Store"));
        Assert.Equal(default, await store.SweepAsync(CancellationToken.None));

        time.Advance(folder.Options.OrphanAge + TimeSpan.FromMinutes(1));
        var young = folder.CreateOrphan(new string('f', 32), time.GetUtcNow());

        Assert.Equal(new(Deleted: 0, SetAside: 1), await store.SweepAsync(CancellationToken.None));
        Assert.Equal(3, folder.Contents.Count());
        Assert.Contains(young, folder.Contents);
        Assert.Equal(Long, await store.GetAsync("long"));
    }

    [Fact]
    public async Task Sweep_DeletesTheFileOfItsOwnFailedWrite()
    {
        var time = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        using var folder = new StoreDirectory { Time = time };
        var store = folder.Open();
        using var table = folder.OpenDatabase();
        table.Connection.Execute("CREATE TRIGGER fail BEFORE INSERT ON objects BEGIN SELECT RAISE(ABORT, 'no'); END");
        await Assert.ThrowsAsync<ObjectStoreException>(() => store.PutAsync("long", Long));
        time.Advance(folder.Options.OrphanAge * 2);

        Assert.Equal(new(Deleted: 1, SetAside: 0), await store.SweepAsync(Cancel));
        Assert.Empty(folder.Contents);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task SetAsideFile_WhoseRowReturns_IsBroughtBackByASweepOrARead(bool sweeps)
    {
        var time = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        using var folder = new StoreDirectory { Time = time };
        var store = folder.Open();
        await store.PutAsync("long", Long);
        using var table = folder.OpenDatabase();
        var row = table.Read(ObjectKey.Parse("long"))!;
        table.Remove(row.Head.Key);
        time.Advance(folder.Options.OrphanAge * 2);
        Assert.Equal(new(Deleted: 0, SetAside: 1), await store.SweepAsync(Cancel));
        Assert.NotNull(store.DescribeSetAside());

        table.Replace(row);
        if (sweeps) await store.SweepAsync(Cancel);
        else Assert.Equal(Long, await store.GetAsync("long"));

        Assert.Single(folder.Contents);
        Assert.Null(store.DescribeSetAside());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Open_WithFilesButAMissingOrEmptyDatabase_IsRejected(bool isEmpty)
    {
        using var folder = new StoreDirectory();
        folder.CreateOrphan(new string('a', 32), DateTimeOffset.UnixEpoch);
        if (isEmpty) File.WriteAllBytes(Path.Combine(folder.Options.Folder, FileObjectStore.DatabaseName), []);

        Assert.Equal(ObjectStoreFault.Refused, Assert.Throws<ObjectStoreException>(folder.Open).Fault);
    }

    private static long GetContentLength(StoreDirectory folder) =>
        folder.Contents.Sum(path => new FileInfo(path).Length);
}
