using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Millrace.Core.Tickets;
using Millrace.Core.Webhooks;
using Millrace.Engines;
using Millrace.Harness.Running;
using Millrace.Testing;
using Millrace.Webhooks;
using Npgsql;
using static Millrace.Servers.Tests.Move.MoveEngines;
using static Millrace.Servers.Tests.Serve.DataDirectories;

namespace Millrace.Servers.Tests.Move;

/// <summary>Tests <c>millrace move</c> without a broker. <see cref="MoveDrillTests"/> uses the whole region.</summary>
public sealed class MoveTests(MoveEngines engines, MoveTests.Template template)
    : IClassFixture<MoveEngines>, IClassFixture<MoveTests.Template>, IAsyncLifetime
{
    private const string Final = "--final";
    private const string Objects = "objects/objects.db";

    private const string Settings = """
        { "Edge": { "Serving": { "DrainDelay": "0s" } }, "Queue": { "Sqlite": { "RetryDelay": "1s" } },
          "Pictures": { "Site": "first", "SigningPairs": [{ "Key": "aa11", "Salt": "bb22" }] } }
        """;

    private readonly MoveSite _site = new(engines);

    // The objects stand for those of a later release.
    public async ValueTask InitializeAsync()
    {
        await _site.CopyAsync(template.Folder.Path, "data");
        _site.Query(Objects, """
            INSERT INTO objects (key, length, modified, bytes)
            VALUES ('future/deleted', 1, 1, x'01'), ('future/replaced', 1, 1, x'01')
            """);
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task Move_FollowsARunningServer_AndOnlyTheFinalCopyLetsTheRolesStart()
    {
        await _site.CreateRegionAsync();
        var server = await _site.ServeAsync();
        Assert.DoesNotContain("stay on the server", await _site.MoveAsync(0));
        Assert.Equal(2, (await _site.ListBucketAsync("pictures/")).Count);
        await AssertNoRoleStartsAsync("manage", "edge@e1", "worker", "webhooks");
        Assert.Contains("is running", await _site.MoveAsync(2, Final));
        using var client = await ConnectAsync(server);
        await PutAsync(client, "later");
        await PurgeAsync(client, "small");
        await server.DisposeAsync();
        Assert.Contains("did not stop cleanly", await _site.MoveAsync(2, Final));
        await MoveSite.StopAsync(await _site.ServeAsync());
        _site.Query(Objects, "DELETE FROM objects WHERE key = 'future/deleted'");
        _site.Query(Objects, "UPDATE objects SET bytes = x'02', modified = 2 WHERE key = 'future/replaced'");

        await _site.MoveAsync(0, Final);

        var (image, marker) = (await _site.ListBucketAsync("pictures/"), await _site.ListBucketAsync("picture-tags/"));
        string[] added = ["server-move", Assert.Single(image), Assert.Single(marker)];
        Assert.Equal(_site.Query(Objects, "SELECT key FROM objects").Concat(added).Order(), await ListAsync());
        using var replaced =
            await engines.S3.GetObjectAsync(Bucket, $"{_site.Name}/future/replaced", Cancel);
        Assert.Equal(2, replaced.ResponseStream.ReadByte());
        Assert.Contains("moved-to-region", await _site.RunAsync(2, [.. MillraceProcess.ServeArguments(_site["data"])]));
        Assert.Equal(_site["data/moved-to-region"], new FileInfo(_site["region/.move/marker"]).LinkTarget);
        await AssertCommandsNameTheRegionAsync();
        Assert.Contains("; 0 new or changed", await _site.MoveAsync(0, Final));
        await AssertManagementAsync();
        Assert.Contains("database has data of its own", await _site.MoveAsync(2, Final));
    }

    [Fact]
    public async Task Move_NamesWhatCannotMove_BeforeItCopies()
    {
        await _site.CreateRegionAsync(hosts: "region=eu");
        _site.Write("data/millrace.json", """{ "Pictures": { "Sources": { "Folder": "/srv/photos" } } }""");

        var errors = await _site.MoveAsync(2);

        Assert.All(["region=local", "webhooks=", "url=", "/srv/photos"], text => Assert.Contains(text, errors));
        Assert.Empty(await ListAsync());
        File.Delete(_site["data/start.json"]);
        Assert.Contains("start.json", await _site.MoveAsync(2));
        await MoveSite.StopAsync(await _site.ServeAsync("data", "--open", "--images", _site["region"]));
        Assert.Contains("--open", await _site.MoveAsync(2));
    }

    [Fact]
    public async Task Move_GivesTheRolesTheSettingsFromAllSources_AndNeedsConsentToLoseAny()
    {
        await _site.CreateRegionAsync(hosts: $"webhooks=m url={_site.PublicUrl}");
        _site.Write("serve.json", """{ "Limits": { "BytesMax": 123456 } }""");
        var plain = _site.Environment;
        _site.Environment = [.. plain, ("Pictures__Ttl", "00:07:00")];
        await MoveSite.StopAsync(await _site.ServeAsync(
            "data", "--settings", _site["serve.json"], "--dialect", "imgproxy", "--images", _site["region"]));
        Assert.Contains("Pictures:Sources:Folder", await _site.MoveAsync(2));
        _site.Write("region/settings/edge.json", """
            { "Pictures": { "Sources": { "Folder": null }, "Cache": { "SharedKeep": "0s" } } }
            """);
        Assert.Contains("--without-usage-history", await _site.MoveAsync(2));

        var notes = await _site.MoveAsync(0, "--without-usage-history");

        Assert.All(["Queue:Sqlite:RetryDelay", "2 cached images"], text => Assert.Contains(text, notes));
        Assert.Empty(await _site.ListBucketAsync("pictures/"));
        var (edge, worker) = (_site.ReadSettings("e2", "edge"), _site.ReadSettings("w", "worker"));
        var site = _site.Query("management/management.db", "SELECT Id FROM tenants").Single();
        string[] names = ["Site", "Dialect", "Ttl", "Sources"];
        Assert.Equal([site, "imgproxy", "00:07:00", null], names.Select(name => (string?)edge["Pictures"]![name]));
        Assert.Equal(site, (string?)_site.ReadSettings("m", "manage")["Pictures"]!["Site"]);
        Assert.Equal("123456", (string?)worker["Limits"]!["BytesMax"]);
        Assert.Null(worker["Pictures"]);
        _site.Environment = plain;
        Assert.Contains("Pictures:Ttl", await _site.MoveAsync(2, "--without-usage-history"));
    }

    // The cases share one region, because each copy and each role is a new process that takes seconds.
    [Fact]
    public async Task Move_StopsAtEachFault_AndFinishesOnceItIsRemoved()
    {
        await _site.CreateRegionAsync();
        await AssertUnpreparedRegionIsNamedAsync();
        await AssertUsedBucketIsUnchangedAsync();
        await AssertOnlyTheBucketIsRepairedAsync();
        await KillFinalCopyAsync();
        await AssertNoRoleStartsAsync("manage", "edge@e1");
        await AssertAgingImagesAreCopiedAgainAsync();
        await AssertLaterDataIsUnchangedAsync();
        var replay = AddReplayAndMergedUsage();
        await AssertUnknownTablesAreRejectedAsync();

        await _site.MoveAsync(0, Final);

        Assert.Contains(replay, await ListAsync());
        await _site.StartRole("webhooks").WaitUntilReadyAsync();
        Assert.Contains("bucket has data of its own", await _site.MoveAsync(2, Final));
        using var account = await ConnectAsync(await AssertManagementAsync());
        var day = _site.Query("ledger/ledger.db", "SELECT date(minute * 60, 'unixepoch') FROM usage").Single();
        var report = await account.GetFromJsonAsync<JsonNode>($"/v1/account/usage-report?from={day}", Cancel);
        Assert.Equal(7, (int)report!["total"]!["results"]!);
    }

    [Theory]
    [InlineData("Storage__S3", "")]
    [InlineData("Storage__Originals__S3", "-originals")]
    public async Task Move_OfAServerWithABucket_LeavesItsObjectsThere(string section, string suffix)
    {
        await _site.CreateRegionAsync();
        _site.Environment =
        [
            .. _site.Environment, ($"{section}__Endpoint", engines.Minio.Endpoint.AbsoluteUri),
            ($"{section}__Bucket", Bucket), ($"{section}__Prefix", $"{_site.Name}{suffix}/"),
            ("Ledger__Dynamo__Endpoint", engines.Ledger.Endpoint.AbsoluteUri), ("Ledger__Dynamo__Table", _site.Name),
            ("Ledger__Dynamo__Region", "us-east-1"),
            .. suffix.Length > 0 ? [("Storage__Originals__Region", "local")] : Array.Empty<(string, string)>(),
        ];
        await _site.RunAsync(0, "originals", "migrate", "--data", _site["data"]);
        var server = await _site.ServeAsync();
        var record = _site[suffix.Length > 0 ? "data/originals.bucket" : "data/objects.bucket"];
        await Wait.UntilAsync(() => File.ReadAllLines(record).Length == 2, "the bucket's ID is recorded");
        await _site.MoveAsync(0);
        Assert.Equal(2, (await _site.ListBucketAsync("pictures/")).Count);

        // The migration has given the original a new version.
        using var client = await ConnectAsync(server);
        var image = await client.GetByteArrayAsync(Sign("a"), Cancel);
        await Wait.UntilAsync(() => CountCachedImages(_site["data"]) == 3, "the image is on the disk");
        await MoveSite.StopAsync(server);
        _site.Write("region/settings/edge.conf", $"{section}__Prefix={_site.Name}-other/");
        Assert.Contains("stay there", await _site.MoveAsync(2, Final));
        File.Delete(_site["region/settings/edge.conf"]);

        await _site.MoveAsync(0, Final);

        await AssertManagementAsync();
        using var edge = await ConnectAsync(_site.StartRole("edge@e1"));
        await Wait.UntilAsync(
            async () => (await edge.GetAsync("/v1/originals", Cancel)).IsSuccessStatusCode, "the edge knows the key");
        await AssertOriginalsAsync(edge, "a", "small");

        // Without a worker, only the cache can have the image. A slow lookup is a miss, which waits for its deadline.
        await Wait.UntilAsync(
            async () => (await edge.GetAsync(Sign("a"), Cancel)).IsSuccessStatusCode, "the edge finds the image",
            TimeSpan.FromMinutes(3));
        Assert.Equal(image, await edge.GetByteArrayAsync(Sign("a"), Cancel));

        // Both versions of the original have a cached image.
        Assert.Equal(3, (await _site.ListBucketAsync("pictures/")).Count);
        (await edge.PostAsJsonAsync("/v1/originals:erase", new { path = "a" }, Cancel)).EnsureSuccessStatusCode();
        await Wait.UntilAsync(
            async () => (await _site.ListBucketAsync("pictures/")).Count == 1, "the moved images are erased");
    }

    private static string Sign(string original)
    {
        var path = $"/w:4/plain/original:///{original}";
        byte[] signed = [0xbb, 0x22, .. Encoding.ASCII.GetBytes(path)];
        return $"/{Base64Url.EncodeToString(HMACSHA256.HashData(Convert.FromHexString("aa11"), signed))}{path}";
    }

    private static int CountCachedImages(string data) =>
        Directory.GetFiles(Path.Combine(data, "pictures"), "*.2", SearchOption.AllDirectories).Length;

    private async Task AssertUnpreparedRegionIsNamedAsync()
    {
        const string Options = "region/settings/manage.conf";
        var prepared = File.ReadAllText(_site[Options]);
        _site.Write(Options, prepared.Replace($"Port={engines.Postgres.Port}", $"Port={FreePort.Take()}"));
        Assert.Contains($"sh {_site["region/steps.sh"]} prepare", await _site.MoveAsync(2));
        _site.Write(Options, prepared);
    }

    private async Task AssertUsedBucketIsUnchangedAsync()
    {
        var seal = File.ReadAllText(_site["region/secrets/seal"]);
        await _site.PutInBucketAsync("theirs", "text");
        Assert.Contains("'theirs'", await _site.MoveAsync(2));
        await _site.PutInBucketAsync("server-move", "another");
        Assert.Contains("Another server", await _site.MoveAsync(2));
        Assert.Equal(seal, File.ReadAllText(_site["region/secrets/seal"]));
        await _site.DeleteFromBucketAsync("server-move");
        await _site.DeleteFromBucketAsync("theirs");
    }

    private async Task AssertOnlyTheBucketIsRepairedAsync()
    {
        var file = Directory.GetFiles(_site["data/objects/contents"], "*", SearchOption.AllDirectories)
            .Single(path => new FileInfo(path).Length == GetImage("a").Length);
        File.WriteAllBytes(file, GetImage("b"));
        Assert.Contains("original 'a'", await _site.MoveAsync(1, Final));
        await AssertNoRoleStartsAsync("manage");
        File.WriteAllBytes(file, GetImage("a"));
        await _site.PutInBucketAsync("future/replaced", "changed");
        await _site.DeleteFromBucketAsync("future/deleted");
        Assert.Contains("including 2 originals; 3 new or changed", await _site.MoveAsync(0, Final));
    }

    // Each image has the marker of one tag. MinIO accepts a clock that is up to 15 minutes ahead.
    private async Task AssertAgingImagesAreCopiedAgainAsync()
    {
        _site.Write("region/settings/edge.json", """{ "Pictures": { "Cache": { "SharedKeep": "1h" } } }""");
        var usual = _site.Environment;
        var clock = FakeClockEnvironment.Ahead(TimeSpan.FromMinutes(10));
        _site.Environment = [.. usual, .. clock.Select(variable => (variable.Key, variable.Value))];
        Assert.Contains("; 4 new or changed", await _site.MoveAsync(0));
        _site.Environment = usual;
    }

    private async Task AssertLaterDataIsUnchangedAsync()
    {
        await _site.PutInBucketAsync("theirs", "text");
        Assert.Contains("'theirs'", await _site.MoveAsync(2, Final));
        Assert.Contains("theirs", await ListAsync());
        _site.Query("ledger/ledger.db", "UPDATE epochs SET recorder = 'x' || recorder");
        Assert.Contains("ledger has usage of its own", await _site.MoveAsync(2, Final));
        _site.Query("ledger/ledger.db", "UPDATE epochs SET recorder = substr(recorder, 2)");
        await _site.DeleteFromBucketAsync("theirs");
    }

    // Returns the key of the replay.
    private string AddReplayAndMergedUsage()
    {
        var due = new WebhookDue("t-1", Guid.CreateVersion7(DateTimeOffset.UnixEpoch), DateTimeOffset.UnixEpoch, true);
        var ticket = Convert.ToHexString(TicketSerializer.Write(WebhookTickets.Create(due, 0, due.At)));
        _site.Query("queue/queue.db", $"INSERT INTO tickets VALUES (1, 3, 0, 0, x'{ticket}')");
        _site.Query("ledger/ledger.db", """
            INSERT INTO usage SELECT tenant, minute, 'a#0#0', lane, class, 9, 7, 0, 0, 0 FROM usage LIMIT 1;
            DELETE FROM usage WHERE key > 'b'
            """);
        return WebhookKeys.GetDueKey(due).ToString();
    }

    private async Task AssertUnknownTablesAreRejectedAsync()
    {
        foreach (var database in (string[])["ledger/ledger.db", "queue/queue.db", "management/management.db"])
        {
            _site.Query(database, "CREATE TABLE more (a)");
            Assert.Contains("more", await _site.MoveAsync(2, Final));
            _site.Query(database, "DROP TABLE more");
        }
    }

    private async Task KillFinalCopyAsync()
    {
        await using var blocker = await engines.OpenAsync(_site.Name);
        await QueryAsync(blocker, "BEGIN; LOCK TABLE tenants IN SHARE MODE");
        var move = _site.Start([.. _site.MoveArguments, Final]);
        await Wait.UntilAsync(
            async () => await QueryAsync(blocker, "SELECT count(*) FROM pg_locks WHERE NOT granted") is 1L,
            "the copy waits for the table");
        await move.DisposeAsync();
    }

    private async Task PurgeAsync(HttpClient client, string original)
    {
        var purge = new { source = $"original:///{original}" };
        (await client.PostAsJsonAsync("/v1/account/purges", purge, Cancel)).EnsureSuccessStatusCode().Dispose();
        await Wait.UntilAsync(() => CountCachedImages(_site["data"]) == 1, "the server has deleted the image");
    }

    private async Task AssertCommandsNameTheRegionAsync()
    {
        string[][] commands = [["tenants", "list"], ["originals", "list"], ["bill", "seal"]];
        foreach (var command in commands)
            Assert.Contains("moved to a region", await _site.RunAsync(2, [.. command, "--data", _site["data"]]));
    }

    private async Task<IEnumerable<string>> ListAsync() => (await _site.ListBucketAsync()).Order();

    private async Task<HttpClient> ConnectAsync(MillraceProcess process)
    {
        var client = await process.ConnectAsync();
        client.DefaultRequestHeaders.Authorization = new("Bearer", template.Key);
        return client;
    }

    private async Task AssertNoRoleStartsAsync(params string[] roles)
    {
        var errors = await Task.WhenAll(roles.Select(role => MoveSite.ExpectAsync(2, _site.StartRole(role))));
        Assert.All(errors, text => Assert.Contains("millrace move --final", text));
    }

    // The tenant's key and the new owner token work, and the audit log cannot be changed.
    private async Task<MillraceProcess> AssertManagementAsync()
    {
        var management = _site.StartRole("manage");
        using var client = await ConnectAsync(management);
        var identity = await client.GetStringAsync("/v1/account/whoami", Cancel);
        Assert.Contains("first", identity);
        Assert.Equal(_site.PublicUrl, (string?)JsonNode.Parse(identity)!["publicUrl"]);
        var token = File.ReadAllText(_site["region/secrets/owner.token"]).Trim();
        client.DefaultRequestHeaders.Authorization = new("Bearer", token);
        var audit = await client.GetFromJsonAsync<JsonNode>("/admin/v1/audit", Cancel);
        Assert.Single(audit!["items"]!.AsArray(), entry => (string?)entry!["action"] == "tenant.create");
        await using var database = await engines.OpenAsync(_site.Name);
        await Assert.ThrowsAsync<PostgresException>(() => QueryAsync(database, "DELETE FROM audit"));

        // The copy would have to advance a sequence.
        Assert.Equal(0L, await QueryAsync(database, "SELECT count(*) FROM pg_sequences"));
        return management;
    }

    /// <summary>The directory of a stopped server, with originals, cached images and usage.</summary>
    public sealed class Template : IAsyncLifetime
    {
        internal TemporaryDirectory Folder { get; } = new();

        public string Key { get; private set; } = "";

        public async ValueTask InitializeAsync()
        {
            Folder.Write("millrace.json", Encoding.UTF8.GetBytes(Settings));
            await using var server = MillraceProcess.Serve(Folder.Path, "--kernels", "1");
            using var client = await server.ConnectWithKeyAsync();
            await PutAsync(client, "a", "small");
            foreach (var original in (string[])["a", "small"]) await client.GetByteArrayAsync(Sign(original), Cancel);
            await Wait.UntilAsync(() => CountCachedImages(Folder.Path) == 2, "the images are on the disk");
            Key = server.ApiKey;
            await MoveSite.StopAsync(server);
        }

        public ValueTask DisposeAsync()
        {
            Folder.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
