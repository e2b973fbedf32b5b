using System.Text.Json.Nodes;
using Millrace.Core.Status;
using Millrace.Testing;

namespace Millrace.WebConsole.Tests.Operators;

/// <summary>A management service with three regions: one reporting, one stopped, and one without edges.</summary>
public sealed class SampleInstallation : IAsyncDisposable
{
    public const int Tenants = 27;

    private static readonly string[] Names = ["Acme Outdoor", "Blue Harbor Hotels", "Contoso News"];

    private readonly TemporaryDirectory _data = new();
    private readonly Lazy<Task<ConsoleServer>> _server;
    private readonly DateTimeOffset _now = TimeProvider.System.GetUtcNow();
    private readonly Dictionary<string, string> _credentials = [];
    private string _tenant = "";

    public SampleInstallation() => _server = new(StartAsync);

    public Task<ConsoleServer> GetServerAsync() => _server.Value;

    /// <summary>Sends the report of an edge that has one quarantined image, and returns the releases.</summary>
    public async Task<JsonArray> ReportAsync(ConsoleServer server, string region, string edge, bool isLeaving = false)
    {
        var token = TestContext.Current.CancellationToken;
        using var client = server.CreateClient(_credentials[region]);
        using var response = await client.PostAsJsonAsync(
            $"{StatusProtocol.Path}?reader={edge}&role=edge{(isLeaving ? "&leaving=true" : "")}",
            CreateReport(edge), StatusProtocol.ReportType, token);
        response.EnsureSuccessStatusCode();
        return (await response.Content.ReadFromJsonAsync<JsonNode>(token))!["releases"]!.AsArray();
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
            await (await _server.Value).DisposeAsync();
        _data.Dispose();
    }

    private async Task<ConsoleServer> StartAsync()
    {
        await File.WriteAllTextAsync(Path.Combine(_data.Path, "operator.secret"), "an-owner-of-this-installation");
        var server = await ConsoleServer.ManageAsync(
            _data.Path, ("AWS_ACCESS_KEY_ID", "test"), ("AWS_SECRET_ACCESS_KEY", "test"),
            ("AWS_EC2_METADATA_DISABLED", "true"));
        await server.AdminAsync(HttpMethod.Put, "admin/v1/plans/free", CreatePlan(0));
        await server.AdminAsync(HttpMethod.Put, "admin/v1/plans/business", CreatePlan(49));
        foreach (var name in new[] { "eu-west", "us-east", "us-west" })
        {
            // The records point at this process, which is no object store, so usage is reported as unavailable.
            var store = new { endpoint = server.Url, bucket = name, pathStyle = true };
            var body = new { name, url = server.Url, store };
            var region = await server.AdminAsync(HttpMethod.Post, "admin/v1/regions", body);
            _credentials[name] = (string)region!["credential"]!;
        }
        for (var number = 1; number <= Tenants; number++)
        {
            var body = new { name = $"{Names[number % Names.Length]} {number:00}", plan = "business" };
            _tenant = (string)(await server.AdminAsync(HttpMethod.Post, "admin/v1/tenants", body))!["id"]!;
        }
        await ReportAsync(server, "eu-west", "edge-1");
        await ReportAsync(server, "eu-west", "edge-2");
        await ReportAsync(server, "us-east", "edge-3", isLeaving: true);
        return server;
    }

    private static JsonNode CreatePlan(int fee) => JsonNode.Parse($$"""
        {"currency":"EUR","monthlyMicros":{{fee * 1_000_000}},
         "limits":{"requestsPerSecond":200,"burst":400,"inFlight":50,"jobsOpen":10000,"bytesMax":33554431,
                   "pixelsMax":100000000,"lanes":["interactive","bulk"],"retentionSeconds":1000},
         "charges":[{"unit":"standard-results","includedUnits":50000,"perUnits":1000,
                     "tiers":[{"upToUnits":1000000,"priceMicros":500000},{"priceMicros":300000}]}]}
        """)!;

    private EdgeReport CreateReport(string edge)
    {
        var latencies = new long[LatencyHistogram.Length];
        latencies[LatencyHistogram.GetBucket(TimeSpan.FromMilliseconds(24))] = 970;
        latencies[LatencyHistogram.GetBucket(TimeSpan.FromMilliseconds(380))] = 30;
        var minutes = Enumerable.Range(0, TrafficReport.MinutesMax)
            .Select(age => new TrafficCounts(7000 - (age * 40) + (age * 7919 % 900), age is 21 or 22 ? 600 : 0, 0));
        var traffic = new TrafficReport(118.5, [.. minutes], [new(_now, new(9_996_000, 4000, 0))], latencies,
        [
            new("unsupported-format", 415, "The image format is not supported", 17, _now, _tenant, $"{Guid.Empty}"),
            new("queue-unavailable", 503, "The queue is unavailable", 1200, _now.AddMinutes(-21), null, "job-2"),
        ]);
        var fingerprint = Core.Poison.Fingerprint.ForImage(string.Concat(Enumerable.Repeat("9f86d081", 8)), "1");
        return new EdgeReport(
            edge, "0.3.0", _now.AddDays(-2), 300, traffic, [new("interactive", 3, 0.04), new("bulk", 1250, 42)],
            [new(Guid.Empty, "worker-1", 16, false), new(Guid.AllBitsSet, "worker-2", 16, true)],
            [new(fingerprint.Text, 2, _tenant, "memory", _now, _now.AddDays(1))], []);
    }
}
