using System.Security.Cryptography;
using Millrace.Bench.SideBySide;
using Millrace.Harness.Running;

namespace Millrace.Bench.Serving;

/// <summary>Measures what an upload costs the edge, the worker and the three brokers of a region.</summary>
internal sealed class RegionCosts(BenchPaths paths, ServingRequests requests, int rounds)
{
    private const int WarmUpRounds = 4;
    private const int Uploads = 1_200;
    private const int Clients = 16;
    private const int Worker = 1;
    private const int Brokers = 2;

    /// <summary>Describes a region with one edge and one worker, and an object store for usage records.</summary>
    public static RegionOptions CreateOptions(BenchPaths paths, string folder, string program) => new()
    {
        Root = paths.Root,
        Folder = folder,
        Program = program,
        Edges = 1,
        Workers = 1,
        SharedFiles = true,
        Webhooks = false,
    };

    /// <param name="programs">This build, and optionally the baseline.</param>
    public async Task PrintAsync(string[] programs, CancellationToken cancellationToken)
    {
        await using var ours = await StartAsync("region", programs[0], cancellationToken);
        await using var other =
            programs is [_, var baseline] ? await StartAsync("baseline", baseline, cancellationToken) : null;
        RunningRegion[] regions = other is null ? [ours] : [ours, other];
        await using var origin = await RunningServer.NginxAsync(requests.Sources, cancellationToken);
        await using var proxy = await RunningServer.NginxProxyAsync(origin.Address, cancellationToken);
        var proxied = CreateUploads(
            new Uri(proxy.Address, "tiny.jpg"), ServingRequests.LargeBytes, proxy.GetProcessIds());
        MeasuredLoad[] large = [.. regions.Select(region => CreateUploads(region, ServingRequests.LargeBytes))];
        MeasuredLoad[] small = [.. regions.Select(region => CreateUploads(region, ServingRequests.SmallBytes))];
        await MeasuredLoad.AlternateAsync([.. large, proxied, .. small], WarmUpRounds, rounds, cancellationToken);
        CostTable.PrintRow("Edge, 256 KB upload, µs", large.Select(load => load.GetCpu()), proxied.GetCpu());
        CostTable.PrintRow("SHA-256 of that upload, µs", [[MeasureHash()]]);
        CostTable.PrintRow("Edge, 2 KB upload, µs", small.Select(load => load.GetCpu()));
        CostTable.PrintRow("Edge, 2 KB upload, context switches", small.Select(load => load.GetSwitches()));
        CostTable.PrintRow("Worker, 256 KB upload, µs", large.Select(load => load.GetCpu(Worker)));
        CostTable.PrintRow("Three brokers, 256 KB upload, µs", large.Select(load => load.GetCpu(Brokers)));
    }

    private MeasuredLoad CreateUploads(RunningRegion region, int bytes) => CreateUploads(
        new Uri(region.Edges[0].Start.Address, "/v1/images:convert?width=32"), bytes,
        [region.Edges[0].Id], [region.Workers[0].Id], [.. region.Brokers.Nodes.Select(node => node.ProcessId)]);

    private MeasuredLoad CreateUploads(Uri address, int bytes, params int[][] groups) =>
        new(() => (address, requests.CreateUpload(bytes)), Uploads, Clients, groups);

    private double MeasureHash()
    {
        var bytes = requests.CreateUpload(ServingRequests.LargeBytes).Bytes;
        var seconds = ProcessCpu.Measure(() =>
        {
            for (var i = 0; i < Uploads; i++) SHA256.HashData(bytes);
        });
        return TimeSpan.FromSeconds(seconds).TotalMicroseconds / Uploads;
    }

    private Task<RunningRegion> StartAsync(string name, string program, CancellationToken cancellationToken) =>
        RunningRegion.StartAsync(
            CreateOptions(paths, Path.Combine(paths.Root, "artifacts", "bench", name), program), cancellationToken);
}
