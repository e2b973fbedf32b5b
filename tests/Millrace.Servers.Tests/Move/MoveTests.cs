using System.Text.Json.Nodes;
using Millrace.Core.Tickets;
using Millrace.Core.Webhooks;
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
        await AssertNoRoleStartsAsync("manage", "edge@e1", "worker", "webhooks");
        Assert.Contains("is running", await _site.MoveAsync(2, Final));
        using var client = await ConnectAsync(server);
        await PutAsync(client, "later");
        await server.DisposeAsync();
        Assert.Contains("did not stop cleanly", await _site.MoveAsync(2, Final));
        await MoveSite.StopAsync(await _site.ServeAsync());
        _site.Query(Objects, "DELETE FROM objects WHERE key = 'future/deleted'");
        _site.Query(Objects, "UPDATE objects SET bytes = x'02', modified = 2 WHERE key = 'future/replaced'");

        await _site.MoveAsync(0, Final);

        Assert.Equal(_site.Query(Objects, "SELECT key FROM objects").Append("server-move").Order(), await ListAsync());
        using var replaced =
            await engines.S3.GetObjectAsync(Bucket, $"{_site.Name}/future/replaced", Cancel);
        Assert.Equal(2, replaced.ResponseStream.ReadByte());
        Assert.Contains("moved-to-region", await _site.RunAsync(2, [.. MillraceProcess.ServeArguments(_site["data"])]));
        Assert.Equal(_site["data/moved-to-region"], new FileInfo(_site["region/.move/marker"]).LinkTarget);
        Assert.Contains("0 new or changed", await _site.MoveAsync(0, Final));
        await AssertManagementAsync();
        Assert.Contains("database has data of its own", await _site.MoveAsync(2, Final));
    }

    [Fact]
    public async Task Move_KilledDuringTheFinalCopy_StartsNoRole_AndResumes()
    {
        await _site.CreateRegionAsync();
        await _site.MoveAsync(0, Final);
        await using (var blocker = await engines.OpenAsync(_site.Name))
        {
            await QueryAsync(blocker, "BEGIN; LOCK TABLE tenants IN SHARE MODE");
            var move = _site.Start([.. _site.MoveArguments, Final]);
            await Wait.UntilAsync(
                async () => await QueryAsync(blocker, "SELECT count(*) FROM pg_locks WHERE NOT granted") is 1L,
                "the copy waits for the table");
            await move.DisposeAsync();
        }

        await AssertNoRoleStartsAsync("manage", "edge@e1");
        await _site.MoveAsync(0, Final);

        await _site.StartRole("webhooks").WaitUntilReadyAsync();
        Assert.Contains("bucket has data of its own", await _site.MoveAsync(2, Final));
        await AssertManagementAsync();
    }

    [Fact]
    public async Task Move_NamesWhatCannotMove_BeforeItCopies()
    {
        await _site.CreateRegionAsync(hosts: "region=eu");
        _site.Write("data/millrace.json", """{ "Pictures": { "Sources": { "Folder": "/srv/photos" } } }""");

        var errors = await _site.MoveAsync(2);

        Assert.All(["region=local", "webhooks=", "/srv/photos"], text => Assert.Contains(text, errors));
        Assert.Empty(await ListAsync());
        File.Delete(_site["data/start.json"]);
        Assert.Contains("start.json", await _site.MoveAsync(2));
        await MoveSite.StopAsync(await _site.ServeAsync("data", "--open", "--images", _site["region"]));
        Assert.Contains("--open", await _site.MoveAsync(2));
    }

    [Fact]
    public async Task Move_GivesTheRolesTheSettingsFromAllSources_AndNeedsConsentToLoseAny()
    {
        await _site.CreateRegionAsync(hosts: "webhooks=m");
        _site.Write("serve.json", """{ "Limits": { "BytesMax": 123456 } }""");
        var plain = _site.Environment;
        _site.Environment = [.. plain, ("Pictures__Ttl", "00:07:00")];
        await MoveSite.StopAsync(await _site.ServeAsync(
            "data", "--settings", _site["serve.json"], "--dialect", "imgproxy", "--images", _site["region"]));
        Assert.Contains("Pictures:Sources:Folder", await _site.MoveAsync(2));
        _site.Write("region/settings/edge.json", """{ "Pictures": { "Sources": { "Folder": null } } }""");
        Assert.Contains("--without-usage-history", await _site.MoveAsync(2));

        Assert.Contains("Queue:Sqlite:RetryDelay", await _site.MoveAsync(0, "--without-usage-history"));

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

    [Fact]
    public async Task Move_IntoStoresWithOtherData_ChangesNothingThere()
    {
        await _site.CreateRegionAsync();
        var seal = File.ReadAllText(_site["region/secrets/seal"]);
        await _site.PutInBucketAsync("theirs", "text");
        Assert.Contains("'theirs'", await _site.MoveAsync(2));
        await _site.PutInBucketAsync("server-move", "another");
        Assert.Contains("Another server", await _site.MoveAsync(2));
        Assert.Equal(seal, File.ReadAllText(_site["region/secrets/seal"]));
        await _site.DeleteFromBucketAsync("server-move");
        await _site.DeleteFromBucketAsync("theirs");
        await _site.MoveAsync(0);

        await _site.PutInBucketAsync("theirs", "text");
        Assert.Contains("'theirs'", await _site.MoveAsync(2, Final));
        Assert.Contains("theirs", await ListAsync());
        _site.Query("ledger/ledger.db", "UPDATE epochs SET recorder = 'another'");
        Assert.Contains("ledger has usage of its own", await _site.MoveAsync(2, Final));
    }

    [Fact]
    public async Task Move_RepairsTheBucket_ButFailsForDamageOnTheServer()
    {
        await _site.CreateRegionAsync();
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

    [Fact]
    public async Task Move_KeepsAQueuedReplay_AndCountsMergedUsageOnce_ButRejectsUnknownTables()
    {
        await _site.CreateRegionAsync();
        await _site.MoveAsync(0);
        var due = new WebhookDue("t-1", Guid.CreateVersion7(DateTimeOffset.UnixEpoch), DateTimeOffset.UnixEpoch, true);
        var ticket = Convert.ToHexString(TicketSerializer.Write(WebhookTickets.Create(due, 0, due.At)));
        _site.Query("queue/queue.db", $"INSERT INTO tickets VALUES (1, 3, 0, 0, x'{ticket}'); CREATE TABLE more (a)");
        _site.Query("ledger/ledger.db", """
            INSERT INTO usage SELECT tenant, minute, 'a#0#0', lane, class, 9, 7, 0, 0, 0 FROM usage LIMIT 1;
            DELETE FROM usage WHERE key > 'b'; CREATE TABLE more (a)
            """);
        _site.Query("management/management.db", "CREATE TABLE more (a)");
        foreach (var database in (string[])["ledger/ledger.db", "queue/queue.db", "management/management.db"])
        {
            Assert.Contains("more", await _site.MoveAsync(2, Final));
            _site.Query(database, "DROP TABLE more");
        }

        await _site.MoveAsync(0, Final);

        Assert.Contains(WebhookKeys.GetDueKey(due).ToString(), await ListAsync());
        var day = _site.Query("ledger/ledger.db", "SELECT date(minute * 60, 'unixepoch') FROM usage").Single();
        using var account = await StartManagementAsync();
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
    }

    private async Task<IEnumerable<string>> ListAsync() => (await _site.ListBucketAsync()).Order();

    private async Task<HttpClient> ConnectAsync(MillraceProcess process)
    {
        var client = await process.ConnectAsync();
        client.DefaultRequestHeaders.Authorization = new("Bearer", template.Key);
        return client;
    }

    private Task<HttpClient> StartManagementAsync() => ConnectAsync(_site.StartRole("manage"));

    private async Task AssertNoRoleStartsAsync(params string[] roles)
    {
        foreach (var role in roles)
            Assert.Contains("millrace move --final", await MoveSite.ExpectAsync(2, _site.StartRole(role)));
    }

    // The tenant's key and the new owner token work, and the audit log cannot be changed.
    private async Task AssertManagementAsync()
    {
        using var client = await StartManagementAsync();
        Assert.Contains("first", await client.GetStringAsync("/v1/account/whoami", Cancel));
        var token = File.ReadAllText(_site["region/secrets/owner.token"]).Trim();
        client.DefaultRequestHeaders.Authorization = new("Bearer", token);
        var audit = await client.GetFromJsonAsync<JsonNode>("/admin/v1/audit", Cancel);
        Assert.Single(audit!["items"]!.AsArray(), entry => (string?)entry!["action"] == "tenant.create");
        await using var database = await engines.OpenAsync(_site.Name);
        await Assert.ThrowsAsync<PostgresException>(() => QueryAsync(database, "DELETE FROM audit"));

        // The copy would have to advance a sequence.
        Assert.Equal(0L, await QueryAsync(database, "SELECT count(*) FROM pg_sequences"));
    }

    /// <summary>The directory of a stopped server, with originals and usage.</summary>
    public sealed class Template : IAsyncLifetime
    {
        internal TemporaryDirectory Folder { get; } = new();

        public string Key { get; private set; } = "";

        public async ValueTask InitializeAsync()
        {
            Folder.Write("millrace.json", System.Text.Encoding.UTF8.GetBytes(Settings));
            await using var server = MillraceProcess.Serve(Folder.Path, "--kernels", "1");
            using var client = await server.ConnectWithKeyAsync();
            await PutAsync(client, "a", "small");
            using var image = new ByteArrayContent(GetImage("small"));
            (await client.PostAsync("/v1/images:convert?width=4", image, Cancel)).EnsureSuccessStatusCode().Dispose();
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
