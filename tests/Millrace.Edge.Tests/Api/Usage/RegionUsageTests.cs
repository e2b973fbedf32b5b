using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Edge.Tests.Dispatch;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Api.Usage;

/// <summary>Tests the usage API with two edges in different regions that require API keys.</summary>
public sealed class RegionUsageTests : IAsyncDisposable
{
    private const string Day = "/v1/account/usage?from=2026-11-24&to=2026-11-25";

    private static readonly DateTimeOffset Start = new(2026, 11, 24, 0, 0, 0, TimeSpan.Zero);

    private readonly List<RegionInfo> _regions = [];
    private readonly List<KeyServer> _edges = [];

    private MemoryUsage Eu => _edges[0].Server.Parts.Usage;

    private MemoryUsage Us => _edges[1].Server.Parts.Usage;

    public async ValueTask DisposeAsync()
    {
        foreach (var edge in _edges) await edge.DisposeAsync();
    }

    [Theory]
    [InlineData("eu")]
    [InlineData("local")]
    public async Task Get_InEitherRegion_ReturnsTheTotalAndEachPart(string nameOfOldest)
    {
        await StartAsync(nameOfOldest);
        Eu.Add(KeyServer.Tenant, Start, 100);
        Us.Add(KeyServer.Tenant, Start.AddMinutes(5), 80);
        Us.Add(KeyServer.Tenant, Start.AddMinutes(6), 2, Lane.Bulk, UsageClass.Avif);
        Us.Add("another", Start, 1_000);

        foreach (var edge in _edges)
        {
            var usage = await ReadAsync(edge, Day);

            Assert.Equal([180L, 2], GetCounts(usage));
            Assert.Equal(["eu included 100", "us included 82"], DescribeRegions(usage));
            Assert.False(usage.GetProperty("partial").GetBoolean());
            var freshness = usage.GetProperty("freshness");
            Assert.Equal(Start.AddHours(1), freshness.GetProperty("completeUntil").GetDateTimeOffset());
        }
        var regional = await ReadAsync(_edges[0], Day + "&scope=region");
        Assert.Equal([100L], GetCounts(regional));
    }

    [Fact]
    public async Task Get_WithPaging_ReturnsEachPeriodOnce()
    {
        await StartAsync();
        var expected = new long[30];
        for (var minute = 0; minute < expected.Length; minute++)
        {
            if (minute % 3 == 0) Eu.Add(KeyServer.Tenant, Start.AddMinutes(minute), 100);
            if (minute > 10) Us.Add(KeyServer.Tenant, Start.AddMinutes(minute), minute);
            expected[minute] = (minute % 3 == 0 ? 100 : 0) + (minute > 10 ? minute : 0);
        }

        var (counts, cursor) = (new List<long>(), (string?)"");
        for (var pages = 0; pages < expected.Length && cursor is not null; pages++)
        {
            var page = await ReadAsync(_edges[0], $"{Day}&granularity=minute&limit=3&cursor={cursor}");
            counts.AddRange(GetCounts(page));
            cursor = page.GetProperty("next").GetString();
        }

        Assert.Equal(expected.Where(count => count > 0), counts);
    }

    [Fact]
    public async Task Get_AsCsvForTheLongestUnalignedRange_IncludesEveryPeriodOfTheOtherRegion()
    {
        await StartAsync();
        for (var minute = 0; minute <= 1_440; minute++) Us.Add(KeyServer.Tenant, Start.AddMinutes(minute), 1);

        using var response = await _edges[0].SendAsync(
            HttpMethod.Get,
            "/v1/account/usage?from=2026-11-24T00:00:30Z&to=2026-11-25T00:00:30Z&granularity=minute&format=csv",
            KeyServer.Own);

        var text = await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.Equal(1 + 1_441, text.Split("\r\n", StringSplitOptions.RemoveEmptyEntries).Length);
    }

    [Theory]
    [InlineData("ledger fails")]
    [InlineData("ledger hangs")]
    [InlineData("URL leads to another region")]
    public async Task Get_WhenARegionCannotBeRead_SaysSo(string fault)
    {
        await StartAsync(timeout: fault == "ledger hangs" ? "00:00:00.100" : "00:00:30");
        Eu.Add(KeyServer.Tenant, Start, 100);
        Us.Add(KeyServer.Tenant, Start, 82);
        if (fault == "ledger fails") Us.FailsAfter = 0;
        else if (fault == "ledger hangs") Us.Hangs = true;
        else _regions[1] = _regions[0] with { Name = "us" };

        var usage = await ReadAsync(_edges[0], Day);
        using var csv = await _edges[0].SendAsync(HttpMethod.Get, Day + "&format=csv", KeyServer.Own);

        Assert.Equal(["eu included 100", "us unavailable"], DescribeRegions(usage));
        Assert.True(usage.GetProperty("partial").GetBoolean());
        Assert.Equal(JsonValueKind.Null, usage.GetProperty("freshness").GetProperty("completeUntil").ValueKind);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, csv.StatusCode);
    }

    [Fact]
    public async Task Get_AfterARegionTimedOut_WaitsForItInOneQueryAtATime()
    {
        const int queries = 8;
        await StartAsync(timeout: "00:00:02");
        Us.Hangs = true;
        await ReadAsync(_edges[0], Day);
        var before = Us.Reads;

        var all = await Task.WhenAll(Enumerable.Range(0, queries).Select(_ => ReadAsync(_edges[0], Day)));

        Assert.All(all, usage => Assert.True(usage.GetProperty("partial").GetBoolean()));
        Assert.InRange(Us.Reads - before, 0, queries / 2);
        Us.Hangs = false;
        Assert.False((await ReadAsync(_edges[0], Day)).GetProperty("partial").GetBoolean());
    }

    [Fact]
    public async Task Get_ForARestrictedTenant_DoesNotQueryOtherRegions()
    {
        await StartAsync(allowed: ["eu"]);

        var usage = await ReadAsync(_edges[0], Day);

        Assert.Equal(["eu included 0", "us not-allowed"], DescribeRegions(usage));
        Assert.Equal(0, Us.Reads);
    }

    private static long[] GetCounts(JsonElement usage) =>
        [.. usage.GetProperty("usage").EnumerateArray().Select(sum => sum.GetProperty("billable").GetInt64())];

    private static IEnumerable<string> DescribeRegions(JsonElement usage) =>
        usage.GetProperty("regions").EnumerateArray().Select(region =>
            $"{region.GetProperty("name")} {region.GetProperty("status")}"
            + (region.TryGetProperty("usage", out _) ? $" {GetCounts(region).Sum()}" : ""));

    private static async Task<JsonElement> ReadAsync(KeyServer edge, string address)
    {
        using var response = await edge.SendAsync(HttpMethod.Get, address, KeyServer.Own);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        return await response.JsonAsync();
    }

    private async Task StartAsync(string nameOfOldest = "eu", string timeout = "00:00:30", string[]? allowed = null)
    {
        foreach (var (name, setting) in new[] { ("eu", nameOfOldest), ("us", "us") })
        {
            var feed = KeyServer.CreateFeed();
            feed.Put(Accounts.Tenant(KeyServer.Tenant) with { Extras = new() { Regions = allowed ?? [] } });
            var edge = await KeyServer.StartAsync(
                feed, services => services.AddSingleton<IRegionDirectory>(new FixedRegions(setting, _regions)),
                ("Edge:Usage:RegionTimeout", timeout));
            _edges.Add(edge);
            _regions.Add(new(name, edge.Server.Client.BaseAddress!));
            edge.Server.Parts.Usage.Epochs.Add(new("edge-1", 1, Start, 0, Start.AddHours(_edges.Count), false));
        }
    }

    private sealed record FixedRegions(string LocalName, IReadOnlyList<RegionInfo> Regions) : IRegionDirectory;
}
