using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Objects;
using Millrace.Edge.Originals;
using Millrace.Testing;
using static Millrace.Edge.Tests.Originals.OriginalsServer;

namespace Millrace.Edge.Tests.Originals;

/// <summary>A full trash rejects uploads. Its entries leave only when they expire, or on request.</summary>
public sealed class TrashLimitTests
{
    private const int MiB = 1 << 20;

    [Fact]
    public async Task StorageLimit_CountsTheTrashAboveItsAllowance_AndSaysHowToReduceIt()
    {
        await using var server = await StartAsync(CreateFeed(storedBytesMax: 20 * MiB));
        for (var version = 1; version <= 5; version++) await PutAsync(server, version, 10 * MiB);

        var rejected = await PutAsync(server, 6, 10 * MiB);

        AssertExplainsTrash("403 storage-limit-exceeded", "41,943,040 bytes", rejected);
        var page = (await server.SendAsync("GET", "/v1/originals")).Json();
        Assert.Equal((18 * MiB, 4), (page.GetProperty("storedBytes").GetInt64(), await CountAsync(server)));
        await PostAsync(server, "empty-trash", new { all = true });
        Assert.Equal(200, (await PutAsync(server, 6, 10 * MiB)).Status);
    }

    [Fact]
    public async Task ReplacedBytesMax_RejectsOnlyReplacements()
    {
        await using var server = await StartAsync(settings: ("Edge:Originals:ReplacedBytesMax", "2000000"));
        for (var version = 1; version <= 3; version++) await PutAsync(server, version, 1_000_000);

        AssertExplainsTrash("403 trash-limit-exceeded", "2,000,000 bytes", await server.PutAsync("a", 4));

        Assert.Equal(200, (await PutAsync(server, 3, 1_000_000)).Status);
        Assert.Equal(201, (await server.PutAsync("b", 4)).Status);
        Assert.Equal(204, (await server.SendAsync("DELETE", "/v1/originals/b")).Status);
        var since = "2000-01-01T00:00:00Z";
        await PostAsync(server, "restore-prefix", new { prefix = "a", since, overwrite = true });
        Assert.Equal((1, 3), ((await server.ViewAsync("a")).Version, await CountAsync(server)));
    }

    [Fact]
    public async Task FullDisk_RejectsUploadsAndRestores_ButNoDeletion()
    {
        await using var server = await StartAsync();
        for (var version = 1; version <= 2; version++) await server.PutAsync("a", version);
        var url = await server.SignAsync(new { path = "b", singleUse = true });
        server.Store.CapacityBytes = 0;
        server.Store.OnPut = key => IsFile(key.ToString())
            ? throw new ObjectStoreException(ObjectStoreFault.Full, "The disk is full.")
            : Task.CompletedTask;

        AssertExplainsTrash("503 store-full", "200 bytes", await server.SendAnonymouslyAsync("PUT", url, Image(3)));

        Assert.Equal(204, (await server.SendAsync("DELETE", "/v1/originals/a")).Status);
        Assert.Equal(["a store-full"], await RestoreAllAsync(server));
        Assert.Equal(2, await CountAsync(server));
        server.Store.OnPut = null;
        Assert.Equal(201, (await server.SendAnonymouslyAsync("PUT", url, Image(3))).Status);
    }

    [Theory]
    [InlineData("empty-trash", """{"all":true}""")]
    [InlineData("configure-trash", """{"keepSeconds":0}""")]
    public async Task EmptyingAndTurningOff_RemoveTheFilesFromTheDiskAtOnce(string action, string body)
    {
        await using var server = await StartAsync();
        server.Store.CapacityBytes = 1L << 40;
        await server.PutAsync("a", 1);

        // The entry is younger than any reader, because it is dated in the future.
        server.Keys.Server.Parts.Time.Shift(TimeSpan.FromMinutes(10));
        await server.SendAsync("DELETE", "/v1/originals/a");
        server.Keys.Server.Parts.Time.Shift(TimeSpan.FromMinutes(-10));
        await server.SendAsync("POST", "/v1/originals:" + action, new StringContent(body));

        Assert.Equal((0, 0), (await CountAsync(server), server.Store.Keys.Count(IsFile)));
    }

    [Theory]
    [InlineData("00:00:00", 1)]
    [InlineData("01:00:00", 2)]
    public async Task ShorterPeriod_TakesEffectAtOnce_UnlessTheClockHasJumped(string rest, int entries)
    {
        await using var server = await StartAsync(settings: ("Edge:Originals:ClockRest", rest));
        for (var version = 1; version <= 2; version++) await server.PutAsync("a", version);
        server.Keys.Server.Parts.Time.Shift(TimeSpan.FromDays(2));
        await server.PutAsync("a", 3);

        await PostAsync(server, "configure-trash", new { keepSeconds = 86_400 });

        Assert.Equal(entries, await CountAsync(server));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task EvictionRecords_OfRelease06_AreNamedUntilTheyExpireOrAreEmptied(bool expires)
    {
        await using var older = await StartAsync();
        foreach (var path in (string[])["gone", "same"]) await older.PutAsync(path, 1);
        foreach (var path in (string[])["gone", "same"]) await older.SendAsync("DELETE", "/v1/originals/" + path);
        TurnEntriesIntoRecords(older.Store);
        await using var server = await StartAsync(
            null, added => added.AddSingleton<IObjectStore>(older.Store), ("Edge:Originals:ClockRest", "00:00:00"));
        for (var version = 2; version >= 1; version--) await server.PutAsync("same", version);

        Assert.Equal(["gone trash-entry-evicted"], await RestoreAllAsync(server, "g"));
        Assert.Equal(1, await CountAsync(server));
        if (expires) await ExpireAsync();
        else await PostAsync(server, "empty-trash", new { all = true });

        Assert.Empty(await RestoreAllAsync(server));

        Task ExpireAsync()
        {
            foreach (var each in (OriginalsServer[])[older, server])
                each.Keys.Server.Parts.Time.Shift(TimeSpan.FromDays(8));
            return server.Get<OriginalSweepService>().RunOnceAsync(TestContext.Current.CancellationToken);
        }
    }

    private static void TurnEntriesIntoRecords(MemoryObjectStore store)
    {
        var commit = store.Keys.Last(key => key.Contains("/commits/", StringComparison.Ordinal));
        var name = (string)JsonNode.Parse(store.Bytes(ObjectKey.Parse(commit)))!["trash"]!;
        var key = ObjectKey.Parse(store.Keys.Single(key => key.EndsWith("/nodes/" + name, StringComparison.Ordinal)));
        var state = JsonNode.Parse(store.Bytes(key))!;
        state.AsObject().Remove("checksum");
        state["evicted"] =
            new JsonObject { ["count"] = 2, ["root"] = state["root"]!.DeepClone(), ["lastDropped"] = null };
        state["root"]!["originals"] = new JsonArray();
        (state["count"], state["bytes"]) = (0, 0);
        store.Set(key, Encoding.UTF8.GetBytes(state.ToJsonString()));
    }

    private static void AssertExplainsTrash(string outcome, string size, ImageReply reply)
    {
        Assert.Equal(outcome, reply.Outcome);
        var detail = JsonElement.Parse(reply.Body).GetProperty("detail").GetString();
        foreach (var part in (string[])[size, "trash empty", "trash keep"])
            Assert.Contains(part, detail, StringComparison.Ordinal);
    }

    private static bool IsFile(string key) => key.Contains("/contents/", StringComparison.Ordinal);

    private static Task<ImageReply> PutAsync(OriginalsServer server, int version, int bytes) =>
        server.SendAsync("PUT", "/v1/originals/a", Image(version, bytes));

    private static Task<ImageReply> PostAsync(OriginalsServer server, string action, object body) =>
        server.SendAsync("POST", "/v1/originals:" + action, JsonContent.Create(body));

    private static async Task<int> CountAsync(OriginalsServer server) =>
        (await server.SendAsync("GET", "/v1/originals:trash")).Json().GetProperty("entries").GetArrayLength();

    /// <summary>Returns the path and the code of each skipped entry.</summary>
    private static async Task<IEnumerable<string>> RestoreAllAsync(OriginalsServer server, string prefix = "") =>
        (await PostAsync(server, "restore-prefix", new { prefix })).Json().GetProperty("skipped").EnumerateArray()
            .Select(entry => $"{entry.GetProperty("path")} {entry.GetProperty("code")}");
}
