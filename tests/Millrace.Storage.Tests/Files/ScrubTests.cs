using System.Security.Cryptography;
using Microsoft.Data.Sqlite;
using Millrace.Contracts.Objects;
using Millrace.Sqlite;

namespace Millrace.Storage.Tests.Files;

/// <summary>Tests the removal of what deleted objects leave on the disk.</summary>
public sealed class ScrubTests
{
    // Deleting most rows in a random order makes SQLite move the others between pages, which leaves copies.
    [Fact]
    public async Task TryScrub_AfterRowsHaveMoved_LeavesNoFragmentOfDeletedObjects()
    {
        using var folder = new StoreDirectory();
        var (store, random) = (folder.Open(), new Random(1));
        var numbers = Enumerable.Range(0, 3_000).ToArray();
        var lengths = numbers.Select(_ => random.Next(10, 200)).ToArray();
        string GetText(int n) => string.Concat(Enumerable.Repeat(n % 6 == 0 ? "remain" : "secret", lengths[n]));
        foreach (var chunk in numbers.Chunk(100))
            await Task.WhenAll(chunk.Select(n => store.PutAsync($"o/{n}", GetText(n))));
        random.Shuffle(numbers);
        foreach (var chunk in numbers.Where(n => n % 6 != 0).Chunk(100))
            await Task.WhenAll(chunk.Select(n => store.DeleteAsync($"o/{n}")));

        Assert.True(await store.TryScrubAsync(Cancel));

        var files = string.Concat(Directory.GetFiles(folder.Options.Folder).Select(File.ReadAllText));
        Assert.DoesNotContain("secret", files, StringComparison.Ordinal);
        foreach (var n in numbers.Where(n => n % 6 == 0)) Assert.Equal(GetText(n), await store.GetAsync($"o/{n}"));
    }

    [Fact]
    public async Task TryScrub_WhileABackupReads_ReturnsFalse()
    {
        using var folder = new StoreDirectory();
        var store = folder.Open();
        await store.PutAsync("photo", "secret");
        using var backup = SqliteConnections.Open(
            Path.Combine(folder.Options.Folder, "objects.db"), SqliteOpenMode.ReadOnly, TimeSpan.FromMinutes(1));
        backup.Execute("BEGIN");
        Assert.Equal(1, backup.QueryInt64("SELECT count(*) FROM objects"));
        await store.DeleteAsync("photo");

        Assert.False(await store.TryScrubAsync(Cancel));
        backup.Execute("COMMIT");
        Assert.True(await store.TryScrubAsync(Cancel));
    }

    [Fact]
    public async Task DeleteUnlisted_AfterACrashDuringADeletion_DeletesOnlyTheFilesWithTheHashes()
    {
        using var folder = new StoreDirectory(rowBytesMax: 0);
        var crashed = folder.Open();
        await crashed.PutAsync("jobs/a/1", "secret");
        await crashed.PutAsync("jobs/a/2", "remain");
        foreach (var file in folder.Contents) File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch);
        using (var table = folder.OpenDatabase()) table.Connection.Execute("DELETE FROM objects");
        HashSet<string> hashes = [Convert.ToHexStringLower(SHA256.HashData("secret"u8))];

        await folder.Open().DeleteUnlistedAsync("jobs/a/", hashes, Cancel);

        var left = folder.Contents.Concat(Directory.GetFiles(Path.Combine(folder.Options.Folder, "set-aside")));
        Assert.Equal(["remain"], left.Select(File.ReadAllText));
    }
}
