using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Options;
using Millrace.Core.Objects;
using Millrace.Originals;
using Millrace.Sqlite;
using Millrace.Storage.Files;
using Millrace.Testing;
using static Millrace.Servers.Tests.Serve.DataDirectories;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Tests what a server and its backup do when the disk has changed the stored data.</summary>
public sealed class DamagedDataTests : IDisposable
{
    private const string Database = "data/objects/objects.db";
    private const string Tenant = "open";
    private const int PageBytes = 4096;

    // The first bytes of SQLite's pages.
    private const byte FirstPage = (byte)'S';
    private const byte IndexPage = 10;
    private const byte TablePage = 13;

    private readonly DataDirectories _all = new();

    public void Dispose() => _all.Dispose();

    [Fact]
    public async Task Backup_OfAFlippedBit_NamesTheDamageAndKeepsItsCopy()
    {
        await CreateBackupAsync();
        (string Text, byte PageType, int ExitCode, string Named)[] cases =
        [
            ("end of small", TablePage, 1, "'small'"),
            ("\"path\":\"holiday", TablePage, 1, "originals/open/commits/"),
            ("trashed", TablePage, 1, "originals/open/nodes/"),
            ("original-tenants/open", TablePage, 2, "objects.db' is damaged"),
            ("original-tenants/open", IndexPage, 2, "objects.db' is damaged"),
            ("CREATE TABLE objects (\n    id", FirstPage, 2, "objects.db' is damaged"),
        ];
        foreach (var (text, pageType, exitCode, named) in cases)
        {
            await ResetAsync();
            FlipLastCharacter(text, pageType);

            Assert.Contains(named, await _all.RunAsync(exitCode, "backup", "data"));
            await AssertRestoresEverythingAsync(text);
        }
    }

    [Fact]
    public Task Backup_AfterARandomBitIsFlipped_RestoresEverything() => FlipRandomBitsAsync(seed: 1, rounds: 8);

    [Fact]
    [Trait("Length", "long")]
    public Task Backup_AfterManyRandomBits_RestoresEverything() => FlipRandomBitsAsync(seed: 2, rounds: 60);

    [Fact]
    public async Task Backup_OfAChangedCommitWithoutAChecksum_IsRejected()
    {
        await _all.UploadAsync("data", "holiday");
        EditCommits("'{' || rtrim(substr(CAST(bytes AS TEXT), instr(CAST(bytes AS TEXT), '\"number\"')), char(10))");
        await _all.RunAsync(0, "backup", "data");
        EditCommits("replace(CAST(bytes AS TEXT), 'holiday', 'holidax')");

        Assert.Matches("damage.*/commits/", await _all.RunAsync(2, "backup", "data"));

        void EditCommits(string text) => _all.Execute(
            "data",
            $"UPDATE objects SET bytes = CAST({text} AS BLOB), length = length({text}) WHERE key GLOB '*/commits/*'");
    }

    [Fact]
    public async Task Backup_OfAnObjectThatTheServerReplaced_TakesTheNewContent()
    {
        await _all.UploadAsync("data", "holiday");
        var key = ObjectKey.Parse("tasks/example");
        foreach (var content in (byte[][])[[1], [2]])
        {
            using (var store = OpenStore("data")) await store.PutAsync(key, content, PutMode.Replace, Cancel);
            await _all.RunAsync(0, "backup", "data");
        }

        await _all.RunAsync(0, "restore", "restored");

        using var restored = OpenStore("restored");
        await using var found = await restored.GetAsync(key, null, Cancel);
        Assert.Equal(2, found!.Content.ReadByte());
    }

    [Fact]
    public async Task Backup_OfADamagedOrMissingSeal_IsRejected()
    {
        await _all.UploadAsync("data", "holiday");
        await _all.ShellAsync("mkdir -p data/management && echo example >data/management/management.seal");
        await _all.RunAsync(0, "backup", "data");

        Flip(_all["data/management/management.seal"], 0);
        Assert.Contains("management.seal", await _all.RunAsync(2, "backup", "data"));
        File.Delete(_all["data/management/management.seal"]);
        Assert.Contains("management.seal", await _all.RunAsync(2, "backup", "data"));
    }

    [Theory]
    [InlineData("ledger/ledger.db", "truncate --size 0")]
    [InlineData("queue/queue.db", "rm")]
    public async Task Backup_OfAnEmptiedOrDeletedDatabase_IsRejected(string name, string command)
    {
        await _all.UploadAsync("data", "holiday");
        await CreateDatabaseAsync(name);
        await _all.RunAsync(0, "backup", "data");

        await _all.ShellAsync($"rm -f data/{name}-* && {command} data/{name}");

        Assert.Contains($"{name}' is missing or empty", await _all.RunAsync(2, "backup", "data"));
    }

    [Theory]
    [InlineData("truncate --size 0 data/management/management.db")]
    [InlineData("dd if=/dev/zero of=data/management/management.db bs=4096 seek=1 count=1 conv=notrunc")]
    public async Task Scan_OfADamagedManagementDatabase_Fails(string command)
    {
        await _all.UploadAsync("data", "holiday");
        await CreateDatabaseAsync("management/management.db");
        await _all.RunInAsync(0, "data", "doctor", "--scan");

        await _all.ShellAsync(command);

        Assert.Matches("BAD .*management.db' is damaged", await _all.RunInAsync(1, "data", "doctor", "--scan"));
    }

    [Fact]
    public async Task Backup_WithADamagedCopyOfAJobsFile_CopiesItAgain()
    {
        await _all.UploadAsync("data", "holiday");
        var (key, content) = (ObjectKey.Parse("jobs/open/example"), GetImage("source"));
        using (var store = OpenStore("data")) await store.PutAsync(key, content, PutMode.Create, Cancel);
        await _all.RunAsync(0, "backup", "data");
        Flip(_all.Find("backup", "source").Single(), 0);

        await _all.RunAsync(0, "backup", "data");

        await _all.RunAsync(0, "restore", "restored");
        Assert.Single(_all.Find("restored", "source"));
    }

    [Fact]
    public async Task BackupAndScan_OfADamagedFileInTheTrash_Fail()
    {
        await CreateBackupAsync();
        Flip(_all.Find("data", "trashed").Single(), 0);

        Assert.Contains("'trashed'", await _all.RunAsync(1, "backup", "data"));
        Assert.Matches("BAD .*'trashed'", await _all.RunInAsync(1, "data", "doctor", "--scan"));
    }

    [Fact]
    public Task CopyAndJob_OfADamagedOriginal_SayThatItIsDamaged() => _all.ServeAsync("data", async client =>
    {
        await PutAsync(client, "flipped", "lost", "unlisted");
        Flip(_all.Find("data/objects", "flipped").Single(), 9_000);
        File.Delete(_all.Find("data/objects", "lost").Single());
        var unlisted = Path.GetFileName(_all.Find("data/objects", "unlisted").Single());
        _all.Execute("data", $"DELETE FROM objects WHERE file = '{unlisted}'");

        foreach (var source in (string[])["original:///flipped", "original:///lost", "original:///unlisted"])
        {
            var copy = client.PostAsJsonAsync("/v1/originals:copy", new { source, path = "b" }, Cancel);
            Assert.Equal("original-corrupt", await ReadCodeAsync(copy));
            var job = client.PostAsJsonAsync("/v1/jobs", new { source, transform = "width=4" }, Cancel);
            Assert.Equal("original-corrupt", await ReadCodeAsync(job));
        }
    });

    [Fact]
    public async Task ZeroedPage_IsReportedByReadsReadinessAndBackup()
    {
        await _all.ServeAsync("data", async client =>
        {
            await PutAsync(client, "holiday");
            await _all.RunAsync(0, "backup", "data");

            // The checkpoint moves all pages to the file. The final write makes the server drop its cached pages.
            _all.Execute("data", "PRAGMA wal_checkpoint(TRUNCATE)");
            var bytes = await File.ReadAllBytesAsync(_all[Database], Cancel);
            var page = bytes.AsSpan().LastIndexOf("\"path\":\"holiday"u8) / PageBytes;
            await _all.ShellAsync($"dd if=/dev/zero of={Database} bs={PageBytes} seek={page} count=1 conv=notrunc");
            _all.Execute("data", "DELETE FROM backups");

            Assert.Equal("store-damaged", await ReadCodeAsync(client.GetAsync("/v1/originals/holiday", Cancel)));
            Assert.True(await IsReportedAsDamagedAsync(client));
            Assert.Contains("objects.db' is damaged", await _all.RunAsync(2, "backup", "data"));
        });
        Assert.Matches("BAD .*objects.db is damaged", await _all.RunInAsync(1, "data", "doctor", "--scan"));
    }

    [Fact]
    public async Task Server_WithDamageThatNoRequestHasMet_IsNotReady()
    {
        await _all.UploadAsync("data", "holiday");
        _all.Execute("data", "PRAGMA wal_checkpoint(TRUNCATE)");
        var name = Encoding.ASCII.GetBytes(Path.GetFileName(_all.Find("data", "holiday").Single()));
        Flip(_all[Database], File.ReadAllBytes(_all[Database]).AsSpan().IndexOf(name) * 8L);

        await _all.ServeAsync("data", client => Wait.UntilAsync(
            () => IsReportedAsDamagedAsync(client), "the server finds the damage"));
    }

    private static async Task<bool> IsReportedAsDamagedAsync(HttpClient client)
    {
        using var readiness = await client.GetAsync("/health/ready", Cancel);
        var reason = await readiness.Content.ReadAsStringAsync(Cancel);
        return (int)readiness.StatusCode == 503 && reason.Contains("damaged", StringComparison.Ordinal);
    }

    private static async Task<string> ReadCodeAsync(Task<HttpResponseMessage> sending)
    {
        using var response = await sending;
        return $"{(await response.Content.ReadFromJsonAsync<JsonNode>(Cancel))!["type"]}".Split(':')[^1];
    }

    private static void Flip(string path, long bit)
    {
        var bytes = File.ReadAllBytes(path);
        bytes[bit / 8] ^= (byte)(1 << (int)(bit % 8));
        File.WriteAllBytes(path, bytes);
    }

    // All occurrences change, because the unused part of a page can have an outdated copy of a row.
    private void FlipLastCharacter(string text, byte pageType)
    {
        var (bytes, part) = (File.ReadAllBytes(_all[Database]), Encoding.ASCII.GetBytes(text));
        var starts = Enumerable.Range(0, bytes.Length)
            .Where(at => bytes[at - (at % PageBytes)] == pageType && bytes.AsSpan(at).StartsWith(part));
        foreach (var start in starts) Flip(_all[Database], (start + part.Length - 1) * 8L);
    }

    // Most bytes of a small database are unused zeros, so every second round flips a bit that objects.db uses.
    private async Task FlipRandomBitsAsync(int seed, int rounds)
    {
        await CreateBackupAsync();
        var random = new Random(seed);
        for (var round = 0; round < rounds; round++)
        {
            await ResetAsync();
            var files = Directory.GetFiles(_all["data"], "*", SearchOption.AllDirectories)
                .Where(file => new FileInfo(file).Length > 0).Order(StringComparer.Ordinal).ToList();
            var path = round % 2 == 0 ? _all[Database] : files[random.Next(files.Count)];
            var bytes = File.ReadAllBytes(path);
            var offsets = Enumerable.Range(0, bytes.Length).Where(at => round % 2 == 1 || bytes[at] != 0).ToList();
            var bit = (offsets[random.Next(offsets.Count)] * 8L) + random.Next(8);
            Flip(path, bit);

            var run = await MillraceProcess.RunAsync(["backup", _all["backup"], "--data", _all["data"]]);

            Assert.True(run.ExitCode is 0 or 1 or 2, run.Errors);
            await AssertRestoresEverythingAsync($"bit {bit} of {path}");
        }
    }

    private async Task CreateBackupAsync()
    {
        await _all.ServeAsync("data", async client =>
        {
            await PutAsync(client, "holiday", "small", "trashed");
            foreach (var path in (string[])["small", "trashed"])
                (await client.DeleteAsync($"/v1/originals/{path}", Cancel)).EnsureSuccessStatusCode().Dispose();
        });
        await _all.RunAsync(0, "backup", "data");
        await _all.ShellAsync("mkdir intact && cp -a data backup intact");
    }

    private async Task CreateDatabaseAsync(string name)
    {
        await _all.ShellAsync($"mkdir -p data/{Path.GetDirectoryName(name)}");
        await using var database = SqliteConnections.Open(
            _all[$"data/{name}"], SqliteOpenMode.ReadWriteCreate, TimeSpan.Zero);
        database.Execute("CREATE TABLE example (id); INSERT INTO example VALUES (1)");
    }

    private FileObjectStore OpenStore(string data) => new(
        Options.Create(new FileObjectStoreOptions { Folder = _all[$"{data}/objects"], Threads = 1 }),
        TimeProvider.System, () => Guid.Empty);

    private Task ResetAsync() => _all.ShellAsync("rm -rf data backup restored && cp -a intact/* .");

    private async Task AssertRestoresEverythingAsync(string damage)
    {
        await _all.RunAsync(0, "restore", "restored");
        using var store = OpenStore("restored");
        var library = new OriginalLibrary(store, TimeProvider.System);
        var trash = library.Trash.ListAllAsync(Tenant, Cancel).Select(entry => entry.Original);
        var originals = await library.ListAllAsync(Tenant, Cancel).Concat(trash).ToListAsync(Cancel);
        Assert.True(originals.Select(each => each.Path).SequenceEqual(["holiday", "trashed", "small"]), damage);
        foreach (var original in originals)
            Assert.Equal(GetImage(original.Path), await library.ReadAsync(Tenant, original, Cancel));
    }
}
