using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Serving;

/// <summary>Measures the startup, the image URLs and the memory of single servers.</summary>
internal sealed class SingleServerCosts(BenchPaths paths, ServingRequests requests, int rounds)
{
    // On two busy cores, the JIT compiler needs about 20 seconds to finish optimizing a server.
    private const int WarmUpRounds = 4;
    private const int Hits = 30_000;
    private const int Misses = 1_500;
    private const int HitClients = 32;
    private const int MissClients = 8;
    private const double Megabyte = 1e6;

    // The spare kernels start after the server is ready.
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(3);

    private static TimeProvider Time => TimeProvider.System;

    /// <param name="programs">This build, and optionally the baseline.</param>
    public async Task PrintAsync(string[] programs, CancellationToken cancellationToken)
    {
        var image = await PrintStartupAsync(programs, cancellationToken);
        await using var ours = await StartAsync(programs[0], cancellationToken);
        await using var other = programs is [_, var baseline] ? await StartAsync(baseline, cancellationToken) : null;
        RunningServer[] servers = other is null ? [ours] : [ours, other];
        await PrintMemoryAsync("idle", servers, cancellationToken);
        await using var nginx = await RunningServer.NginxAsync(
            new Dictionary<string, byte[]> { ["hit.jpg"] = image }, cancellationToken);
        var file = new Uri(nginx.Address, "hit.jpg");
        var files = new MeasuredLoad(() => (file, null), Hits, HitClients, nginx.GetProcessIds());
        MeasuredLoad[] hits = [.. servers.Select(CreateHits)], misses = [.. servers.Select(CreateMisses)];
        await MeasuredLoad.AlternateAsync([.. hits, files, .. misses], WarmUpRounds, rounds, cancellationToken);
        CostTable.PrintRow("Uncached URL, µs", misses.Select(load => load.GetCpu()));
        CostTable.PrintRow("Uncached URL, context switches", misses.Select(load => load.GetSwitches()));
        CostTable.PrintRow(
            $"Cache hit of {image.Length / 1000} kB, µs", hits.Select(load => load.GetCpu()), files.GetCpu());
        CostTable.PrintRow("Cache hits per second", hits.Select(load => load.PerSecond), files.PerSecond);
        await PrintMemoryAsync("after this load", servers, cancellationToken);
    }

    private static MeasuredLoad CreateHits(RunningServer server)
    {
        var url = ServingRequests.GetCachedUrl(server.Address);
        return new(() => (url, null), Hits, HitClients, [server.ProcessId]);
    }

    private MeasuredLoad CreateMisses(RunningServer server) =>
        new(() => (requests.CreateUncachedUrl(server.Address), null), Misses, MissClients, [server.ProcessId]);

    private Task<RunningServer> StartAsync(string program, CancellationToken cancellationToken) =>
        RunningServer.MillraceAsync(paths with { Images = requests.Folder }, "", cancellationToken, program);

    // Returns this build's image.
    private async Task<byte[]> PrintStartupAsync(string[] programs, CancellationToken cancellationToken)
    {
        using var generator = new LoadGenerator(Time);
        var seconds = programs.Select(_ => new List<double>()).ToArray();
        var images = new byte[programs.Length][];
        for (var turn = 0; turn < rounds * programs.Length; turn++)
        {
            var (build, start) = (turn % programs.Length, Time.GetTimestamp());
            await using var server = await StartAsync(programs[build], cancellationToken);
            var url = ServingRequests.GetCachedUrl(server.Address);
            images[build] = await generator.SendAsync(url, null, cancellationToken);
            seconds[build].Add(Time.GetElapsedTime(start).TotalSeconds);
        }
        CostTable.PrintRow("From the start to the first image, s", seconds);
        return images[0];
    }

    private static async Task PrintMemoryAsync(
        string when, RunningServer[] servers, CancellationToken cancellationToken)
    {
        using var generator = new LoadGenerator(Time);
        foreach (var server in servers)
            await generator.SendAsync(ServingRequests.GetCachedUrl(server.Address), null, cancellationToken);
        await Task.Delay(IdleTime, Time, cancellationToken);
        var trees = servers.Select(server => ProcessStats.Tree(server.ProcessId)
            .Select(process => process.ProportionalBytes() / Megabyte).ToList()).ToList();
        CostTable.PrintRow($"PSS {when}, MB", trees.Select(tree => new[] { tree.Sum() }));
        CostTable.PrintRow("The server's part of it", trees.Select(tree => tree.Take(1)));
    }
}
