using System.Net;
using System.Text.Json.Nodes;
using Millrace.Core.Poison;
using Millrace.Edge.Status;
using Millrace.Edge.Tests.Dispatch;

namespace Millrace.Edge.Tests.Status;

public sealed class LocalOverviewEndpointsTests
{
    [Fact]
    public async Task Routes_WithTheOperatorSecret_ShowTrafficAndReleaseImages()
    {
        var token = TestContext.Current.CancellationToken;
        await using var server = await DispatchServer.StartAsync(services => services.AddEdgeLocalOverview());
        using var client = new HttpClient { BaseAddress = new Uri(server.Internal, "/admin/v1/") };
        server.Ledger.Quarantine(Fingerprint.ForImage("aa", "1"));
        using var rejected = await server.ConvertAsync("not an image at all"u8.ToArray());
        using var anonymous = await client.GetAsync("overview", token);
        Assert.Equal(HttpStatusCode.Unauthorized, anonymous.StatusCode);
        client.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", "Bearer " + DispatchServer.Secret);

        var image = JsonNode.Parse(await client.GetStringAsync("quarantine", token))!["items"]![0]!;
        using var released = await client.PostAsync($"quarantine/{image["id"]}:release", null, token);
        using var repeated = await client.PostAsync($"quarantine/{image["id"]}:release", null, token);
        var overview = JsonNode.Parse(await client.GetStringAsync("overview", token))!["items"]![0]!;

        Assert.Equal((HttpStatusCode.Accepted, HttpStatusCode.NotFound), (released.StatusCode, repeated.StatusCode));
        Assert.Empty(server.Ledger.List());
        Assert.Equal((int)rejected.StatusCode, (int)overview["errors"]![0]!["status"]!);
        Assert.Equal([1, 1, 1], overview["availability"]!.AsArray().Select(window => (int)window!["good"]!));
    }
}
