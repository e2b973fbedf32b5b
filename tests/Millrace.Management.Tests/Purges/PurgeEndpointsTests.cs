using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Purges;
using Millrace.Identity.Feed;

namespace Millrace.Management.Tests.Purges;

/// <summary>Tests purge requests, and what an edge's HTTP client then reads from the feed.</summary>
public sealed class PurgeEndpointsTests : IAsyncLifetime
{
    private const string Own = "/v1/account/purges";

    private ManagementServer _server = null!;

    public async ValueTask InitializeAsync() =>
        _server = await ManagementServer.StartAsync(settings: ("Management:Store:PurgesPerMinute", "1"));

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

    private async Task<IReadOnlyList<CachePurge>> ReadFeedAsync()
    {
        var options = new HttpFeedOptions { Addresses = [_server.Address.ToString()], SecretFile = _server.SecretFile };
        using var feed = new HttpIdentityFeed(Options.Create(options), TimeProvider.System);
        var reader = new IdentityReader("edge-1", IdentityRole.Edge);
        return (await feed.GetPurgesAsync(reader, 0, TimeSpan.Zero, TestContext.Current.CancellationToken)).Purges;
    }
}
