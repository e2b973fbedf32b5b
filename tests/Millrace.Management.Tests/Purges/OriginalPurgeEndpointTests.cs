using System.Net.Http.Headers;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Identity.Feed;

namespace Millrace.Management.Tests.Purges;

/// <summary>Tests the purges of outdated originals with an edge's HTTP client.</summary>
public sealed class OriginalPurgeEndpointTests
{
    private static readonly IdentityReader Edge = new("edge-1", IdentityRole.Edge);
    private static readonly OriginalPurge Purge = new("shop", "original:///a.png", "original:1");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Batch_IsValidatedAndRecordedAsFarAsItFitsIntoARequest()
    {
        await using var server = await ManagementServer.StartAsync();
        using var feed = Connect(server);
        var escaped = Purge with { Source = "original:///" + new string('+', 1_000) };

        await Assert.ThrowsAsync<IdentityFeedException>(
            () => feed.PurgeAsync(Edge, [Purge, Purge with { Source = "https://example.com/a" }], Cancel).AsTask());
        var ordinary = await feed.PurgeAsync(Edge, [.. Enumerable.Repeat(Purge, 300)], Cancel);
        var large = await feed.PurgeAsync(Edge, [.. Enumerable.Repeat(escaped, 300)], Cancel);

        Assert.Equal(300, ordinary);
        Assert.InRange(large, 2, 299);
        Assert.Equal(ordinary + large, (await feed.GetPurgesAsync(Edge, 0, TimeSpan.Zero, Cancel)).Purges.Count);
    }

    [Fact]
    public async Task Purge_FromAnEdgeOfRelease04_IsRecorded()
    {
        await using var server = await ManagementServer.StartAsync();
        using var feed = Connect(server);
        using var http = new HttpClient { BaseAddress = server.Address };
        var secret = await File.ReadAllTextAsync(server.SecretFile, Cancel);
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", secret.Trim());
        using var empty = new ByteArrayContent([]) { Headers = { ContentType = new("application/json") } };

        using var response = await http.PostAsync(OriginalsProtocol.BuildPurgeUrl(Edge, Purge), empty, Cancel);

        Assert.Equal(200, (int)response.StatusCode);
        Assert.Single((await feed.GetPurgesAsync(Edge, 0, TimeSpan.Zero, Cancel)).Purges);
    }

    [Fact]
    public void Response_OfRelease04_CountsOnlyTheFirstPurge() =>
        Assert.Equal(1, OriginalsProtocol.ReadCount("true"u8, sent: 300));

    private static HttpIdentityFeed Connect(ManagementServer server) => new(
        Options.Create(new HttpFeedOptions { Addresses = [server.Address.ToString()], SecretFile = server.SecretFile }),
        TimeProvider.System);
}
