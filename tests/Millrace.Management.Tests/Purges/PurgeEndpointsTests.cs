using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Core.Purges;
using Millrace.Identity.Feed;
using Millrace.Management.Tenants;

namespace Millrace.Management.Tests.Purges;

/// <summary>Tests purge requests, and what an edge's HTTP client then reads from the feed.</summary>
public sealed class PurgeEndpointsTests : IAsyncLifetime
{
    private const string Own = "/v1/account/purges";

    private static readonly IdentityReader Edge = new("edge-1", IdentityRole.Edge);
    private static readonly OriginalPurge Outdated = new("shop", "original:///a.png", "original:1");

    private ManagementServer _server = null!;

    public async ValueTask InitializeAsync() =>
        _server = await ManagementServer.StartAsync(
            settings: [("Management:Store:PurgesPerMinute", "1"), ("Management:Store:DeletionGrace", "00:00:00")]);

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task Purge_ByATenant_IsScopedAuditedAndRateLimited()
    {
        const string source = "https://example.com/a.jpg?token=hidden";
        var own = await _server.CreateTenantAsync("a");

        var accepted = await _server.SendJsonAsync(
            HttpMethod.Post, Own, own.Key, $$"""{"source":"{{source}}","tag":"summer"}""");
        var rejected = await _server.SendJsonAsync(HttpMethod.Post, Own, own.Key, "{}");
        var byOperator = await _server.SendJsonAsync(
            HttpMethod.Post, $"/admin/v1/tenants/{own.Tenant}/purges", json: "{}");

        Assert.Equal((202, "too-many-purges", 202), (accepted.Status, rejected.Problem, byOperator.Status));
        Assert.Equal(
            [$"{PurgeScope.Create(own.Tenant, source, "summer")}", $"{PurgeScope.Create(own.Tenant, null, null)}"],
            (await ReadFeedAsync()).Select(purge => $"{purge.Scope}"));
        var audit = await _server.SendJsonAsync(
            HttpMethod.Get, "/admin/v1/audit?subject=purge/" + accepted.Field("id"));
        Assert.Equal("key:" + own.KeyId, Assert.Single(audit.Json!["items"]!.AsArray())!["actor"]!.ToString());
        Assert.DoesNotContain("hidden", audit.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Purge_WithInvalidInput_IsRejectedAndPurgesNothing()
    {
        var (own, other) = (await _server.CreateTenantAsync("a"), await _server.CreateTenantAsync("b"));
        string[] bodies =
            ["""{"source":""}""", """{"tag":"\u0000"}""", """{"sorce":"a"}""", $$"""{"tenant":"{{other.Tenant}}"}"""];

        foreach (var body in bodies)
            Assert.Equal(400, (await _server.SendJsonAsync(HttpMethod.Post, Own, own.Key, body)).Status);
        var unknown = await _server.SendJsonAsync(HttpMethod.Post, "/admin/v1/tenants/nobody/purges", json: "{}");

        Assert.Equal("thing-not-found", unknown.Problem);
        Assert.Empty(await ReadFeedAsync());
    }

    [Fact]
    public async Task PurgeOfAnOriginal_ByAnEdge_ReachesTheFeedWithoutARateLimit()
    {
        const string source = "original:///a b&c%é.jpg";
        var tenant = (await _server.CreateTenantAsync("a")).Tenant;
        using var feed = Connect();

        await feed.PurgeAsync(Edge, [new(tenant, source, "1")], Cancel);
        await feed.PurgeAsync(Edge, [new(tenant, source, "2")], Cancel);
        await Assert.ThrowsAsync<IdentityFeedException>(
            async () => await feed.PurgeAsync(Edge, [new(tenant, "https://example.com/a.jpg", "3")], Cancel));

        Assert.Equal(
            [$"{PurgeScope.Create(tenant, source, "1")}", $"{PurgeScope.Create(tenant, source, "2")}"],
            (await ReadFeedAsync()).Select(purge => $"{purge.Scope}"));
    }

    [Fact]
    public async Task PurgesOfOriginals_AreValidatedAndRecordedAsFarAsTheyFitIntoARequest()
    {
        using var feed = Connect();
        var escaped = Outdated with { Source = "original:///" + new string('+', 1_000) };

        await Assert.ThrowsAsync<IdentityFeedException>(
            async () => await feed.PurgeAsync(Edge, [Outdated, Outdated with { Source = "local:///a" }], Cancel));
        var ordinary = await feed.PurgeAsync(Edge, [.. Enumerable.Repeat(Outdated, 300)], Cancel);
        var large = await feed.PurgeAsync(Edge, [.. Enumerable.Repeat(escaped, 300)], Cancel);

        Assert.Equal(300, ordinary);
        Assert.InRange(large, 2, 299);
        Assert.Equal(ordinary + large, (await ReadFeedAsync()).Count);
    }

    [Fact]
    public async Task IsErased_IsTrueOnlyAfterADeletedTenantHasBeenPurged()
    {
        var tenant = (await _server.CreateTenantAsync("a")).Tenant;
        using var feed = Connect();
        await _server.SendJsonAsync(HttpMethod.Delete, $"/admin/v1/tenants/{tenant}");
        Assert.False(await feed.IsErasedAsync(Edge, tenant, Cancel));

        await _server.App.Services.GetRequiredService<TenantEraser>().EraseExpiredAsync("tests", Cancel);

        Assert.True(await feed.IsErasedAsync(Edge, tenant, Cancel));
        Assert.False(await feed.IsErasedAsync(Edge, "unknown", Cancel));
        Assert.Equal([tenant], await feed.ListErasedAsync(Edge, Cancel));
    }

    [Fact]
    public async Task OriginalPurge_WithoutASource_IsAcceptedOnlyForAWatermark()
    {
        using var feed = Connect();
        var watermark = WatermarkTags.ForPath("sellers/4/");

        await feed.PurgeAsync(Edge, [Outdated with { Source = "", Tag = watermark }], Cancel);
        await Assert.ThrowsAsync<IdentityFeedException>(
            () => feed.PurgeAsync(Edge, [Outdated with { Source = "" }], Cancel).AsTask());

        Assert.Equal($"{PurgeScope.Create("shop", null, watermark)}", $"{Assert.Single(await ReadFeedAsync()).Scope}");
    }

    [Fact]
    public async Task ListEdges_NamesTheRunningEdges()
    {
        using var feed = Connect();
        IdentityReader[] readers =
        [
            Edge, new("sender", IdentityRole.Sender), Edge with { Id = "b" }, Edge with { Id = "b", IsLeaving = true },
        ];
        foreach (var reader in readers) await feed.GetChangesAsync(reader, 0, TimeSpan.Zero, Cancel);

        Assert.Equal([Edge.Id], await feed.ListEdgesAsync(Edge, Cancel));
    }

    private async Task<IReadOnlyList<CachePurge>> ReadFeedAsync()
    {
        using var feed = Connect();
        return (await feed.GetPurgesAsync(Edge, 0, TimeSpan.Zero, Cancel)).Purges;
    }

    private HttpIdentityFeed Connect()
    {
        var options = new HttpFeedOptions { Addresses = [_server.Address.ToString()], SecretFile = _server.SecretFile };
        return new(Options.Create(options), TimeProvider.System);
    }
}
