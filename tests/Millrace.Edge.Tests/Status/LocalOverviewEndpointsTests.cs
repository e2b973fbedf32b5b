using System.Net;
using System.Text.Json.Nodes;
using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Edge.Status;
using Millrace.Edge.Tests.Dispatch;
using Millrace.Testing;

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

    [Theory]
    [InlineData(Lane.Interactive, 0, 0, 1, null)]
    [InlineData(Lane.Interactive, 0, 0, 0, "No worker")]
    [InlineData(Lane.Bulk, 3, 60, 1, null)]
    [InlineData(Lane.Bulk, 3, 60, null, null)]
    [InlineData(Lane.Bulk, 3, 1, 0, "no worker")]
    [InlineData(Lane.Bulk, 3, 901, 1, "15 minutes")]
    [InlineData(Lane.Webhook, 0, 0, 0, null)]
    [InlineData(Lane.Webhook, 3, 1, 0, "no webhook sender")]
    public async Task Overview_IsDegradedOnlyIfALaneIsNotServed(
        Lane lane, int depth, int ageSeconds, int? consumers, string? warning)
    {
        var backlog = new LaneHealth(lane, depth, TimeSpan.FromSeconds(ageSeconds)) { Consumers = consumers };

        var overview = await ReadOverviewAsync(new MemoryQueue { Backlog = [backlog] });

        Assert.Equal(warning is null ? "healthy" : "degraded", (string?)overview["state"]);
        Assert.Contains(warning ?? "[]", overview["warnings"]!.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Overview_DuringABrokerAlarm_NamesItAndCountsRejectionsForClients()
    {
        var overview = await ReadOverviewAsync(new MemoryQueue { IsFull = true, Alarm = "disk" });

        Assert.Contains("disk alarm", overview["warnings"]!.ToJsonString(), StringComparison.Ordinal);
        var recent = overview["availability"]![0]!;
        Assert.Equal((null, 0), ((double?)recent["availability"], (double?)recent["clientAvailability"]));
    }

    // A full queue first rejects one request.
    private static async Task<JsonNode> ReadOverviewAsync(MemoryQueue queue)
    {
        await using var server = await DispatchServer.StartAsync(services => services.AddEdgeLocalOverview(), queue);
        using var client = new HttpClient { BaseAddress = new Uri(server.Internal, "/admin/v1/") };
        client.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", "Bearer " + DispatchServer.Secret);
        using var rejected = queue.IsFull ? await server.ConvertAsync() : null;
        JsonNode overview = new JsonObject();
        await Wait.UntilAsync(async () =>
        {
            var text = await client.GetStringAsync("overview", TestContext.Current.CancellationToken);
            overview = JsonNode.Parse(text)!["items"]![0]!;
            return rejected is null || (int)overview["availability"]![0]!["shed"]! > 0;
        }, "the overview counts the request");
        return overview;
    }
}
