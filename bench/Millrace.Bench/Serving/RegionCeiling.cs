using Millrace.Bench.Ceiling;
using Millrace.Bench.SideBySide;
using Millrace.Harness.Load;
using Millrace.Harness.Running;

namespace Millrace.Bench.Serving;

/// <summary>
/// Measures the sections that requests pass one at a time, which limit an edge or a worker however many cores it has.
/// The region is a separate one, so that profiling does not affect the other figures.
/// </summary>
internal sealed class RegionCeiling(BenchPaths paths, ServingRequests requests, int rounds)
{
    private const int WarmUpRounds = 4;
    private const int Conversions = 1_000;
    private const int Hits = 10_000;
    private const int Clients = 32;

    private string Folder => Path.Combine(paths.Root, "artifacts", "bench", "ceiling");

    /// <returns>Whether every section was measured.</returns>
    public async Task<bool> PrintAsync(CancellationToken cancellationToken)
    {
        var options = RegionCosts.CreateOptions(paths, Folder, paths.Service);
        await using var region = await RunningRegion.StartAsync(
            options with { RoleEnvironment = ProfiledRole.GetEnvironment(Folder) }, cancellationToken);
        await using var origin = await RunningServer.NginxAsync(requests.Sources, cancellationToken);
        var columns = await MeasureAsync(region, origin.Address, cancellationToken);
        var table = new Table(["Serial section, µs per request", .. columns.Select(column => column.Title)]);
        foreach (var row in SectionTimes.ToRows(columns)) table.Add(row);
        Console.Out.WriteLine();
        table.Print();
        return Array.TrueForAll(columns, column => column.Ceiling is not null);
    }

    private async Task<SectionTimes[]> MeasureAsync(
        RunningRegion region, Uri origin, CancellationToken cancellationToken)
    {
        var assemblies = Directory.GetFiles(Path.GetDirectoryName(paths.Service)!, "Millrace.*.dll");
        var locking = assemblies.SelectMany(LockingMethods.Find).ToList();
        var edge = new ProfiledRole(region.Edges[0], Folder, SerialSection.ListForEdge(locking));
        var worker = new ProfiledRole(region.Workers[0], Folder, SerialSection.ListForWorker(locking));

        var address = region.Edges[0].Start.Address;
        var convert = new Uri(address, "/v1/images:convert?width=32");
        var cached = ServingRequests.GetCachedUrl(address, origin);
        var uploads = new Load(Conversions, _ => (convert, requests.CreateUpload(ServingRequests.LargeBytes)));
        var misses = new Load(Conversions, _ => (requests.CreateUncachedUrl(address, origin), null));
        var hits = new Load(Hits, _ => (cached, null));
        for (var round = 0; round < WarmUpRounds; round++)
        {
            foreach (var load in new[] { uploads, misses, hits }) await load.RunAsync(1, cancellationToken);
        }
        await RequireCacheStatusAsync(cached, "; hit", cancellationToken);
        await RequireCacheStatusAsync(requests.CreateUncachedUrl(address, origin), "miss", cancellationToken);

        var upload = await ProfileAsync(uploads, [("Upload", edge), ("Worker", worker)], cancellationToken);
        var miss = await ProfileAsync(misses, [("Uncached URL", edge)], cancellationToken);
        var hit = await ProfileAsync(hits, [("Cache hit", edge)], cancellationToken);
        return [upload[0], miss[0], hit[0], upload[1]];
    }

    private static async Task RequireCacheStatusAsync(Uri url, string expected, CancellationToken cancellationToken)
    {
        using var client = new ApiClient(timeout: TimeSpan.FromSeconds(60));
        var status = (await client.SendAsync(url, null, null, cancellationToken)).EnsureSuccess().CacheStatus;
        if (!status.Contains(expected, StringComparison.Ordinal))
            throw new InvalidOperationException($"The Cache-Status of {url} is '{status}', without '{expected}'.");
    }

    private async Task<SectionTimes[]> ProfileAsync(
        Load load, (string Title, ProfiledRole Role)[] columns, CancellationToken cancellationToken)
    {
        var recording = Path.Combine(Folder, "perf.data");
        var before = await ReadPausesAsync();
        await PerfRecording.RecordAsync(
            [.. columns.Select(column => column.Role.Id)], recording, () => load.RunAsync(rounds, cancellationToken),
            cancellationToken);
        var after = await ReadPausesAsync();
        var count = load.RequestsPerRound * rounds;
        var times = columns.Select((column, i) =>
            column.Role.Analyze(column.Title, recording, count, after[i] - before[i])).ToArray();
        File.Delete(recording);
        return times;

        Task<TimeSpan[]> ReadPausesAsync() =>
            Task.WhenAll(columns.Select(column => column.Role.ReadPausesAsync(cancellationToken)));
    }

    private sealed record Load(int RequestsPerRound, Func<int, (Uri, Photo?)> Request)
    {
        public async Task RunAsync(int rounds, CancellationToken cancellationToken)
        {
            using var generator = new LoadGenerator(TimeProvider.System);
            await generator.RunAsync(Request, RequestsPerRound * rounds, Clients, cancellationToken);
        }
    }
}
