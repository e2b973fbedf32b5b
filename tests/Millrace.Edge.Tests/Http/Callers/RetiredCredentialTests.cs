using System.Net;
using Millrace.Core.Identity;
using Millrace.Edge.Tests.Originals;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Http.Callers;

/// <summary>Tests an edge whose feed credential the management service rejects.</summary>
public sealed class RetiredCredentialTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly MemoryFeed _feed = OriginalsServer.CreateFeed();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true, 503)]
    [InlineData(false, 200)]
    public async Task Rejection_StopsApiKeysOnlyForARetiredCredential(bool isRetired, int status)
    {
        await using var server = await StartAsync();
        await server.PutAsync("a.png", 1);
        var upload = await server.SignAsync(new { path = "b.png" });

        await RejectAsync(isRetired);

        var reply = await server.SendAsync("GET", "/v1/originals/a.png");
        Assert.Equal((status, isRetired), (reply.Status, reply.Text.Contains("retired", StringComparison.Ordinal)));
        var uploaded = await server.SendAnonymouslyAsync("PUT", upload, OriginalsServer.Image(2));
        Assert.Equal(isRetired ? 503 : 201, uploaded.Status);
        Assert.Equal(200, (await server.ViewAsync("a.png")).Status);
        Assert.Equal(200, (await server.SendAnonymouslyAsync("GET", "/health/ready?scope=local")).Status);
        var ready = await server.SendAnonymouslyAsync("GET", "/health/ready");
        Assert.Equal(isRetired, ready.Text.Contains("retired", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true, 503)]
    [InlineData(false, 200)]
    public async Task Restart_WhileManagementIsDown_RemembersOnlyARetirement(bool isRetired, int status)
    {
        await using (await StartAsync()) await RejectAsync(isRetired);
        (_feed.IsDown, _feed.Bug) = (true, null);

        await using var server = await StartAsync();

        Assert.Equal(status, (await server.SendAsync("GET", "/v1/originals")).Status);
        await RejectAsync(isRetired: false);
        Assert.Equal(status, (await server.SendAsync("GET", "/v1/originals")).Status);
    }

    [Fact]
    public async Task Restart_WithAValidCredential_AcceptsTheKeysThatWereNotRevoked()
    {
        await using (await StartAsync()) await RejectAsync(isRetired: true);
        _feed.Put(Accounts.Key(KeyServer.Other, "tenant-b") with { IsRemoved = true });
        _feed.Bug = null;
        await using (var repaired = await StartAsync())
            await repaired.Keys.UntilAsync(KeyServer.Own, HttpStatusCode.OK);
        _feed.IsDown = true;

        await using var server = await StartAsync();

        Assert.Equal(200, (await server.SendAsync("GET", "/v1/originals")).Status);
        using var revoked = await server.Keys.ConvertAsync(KeyServer.Other);
        Assert.Equal(HttpStatusCode.Unauthorized, revoked.StatusCode);
    }

    private Task<OriginalsServer> StartAsync() => OriginalsServer.StartAsync(
        _feed, null, ("Identity:Folder", _folder.Path), ("Identity:Wait", "00:00:00.100"));

    private Task RejectAsync(bool isRetired)
    {
        _feed.Bug = new IdentityFeedException("401") { IsCredentialRejected = true, IsCredentialRetired = isRetired };
        var calls = _feed.ChangeCalls;
        return Wait.UntilAsync(() => _feed.ChangeCalls >= calls + 2, "the edge has retried");
    }
}
