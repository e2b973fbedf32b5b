namespace Millrace.Bench.SideBySide;

/// <summary>A server under test, with its per-round measurements.</summary>
/// <param name="name">Label in the results table. Defaults to the server's name.</param>
/// <param name="asked">Returns the request for an index. By default, the photos are posted in order.</param>
internal sealed class MeasuredServer(
    RunningServer server, string? name = null, Func<int, (Uri Address, Photo? Photo)>? asked = null)
{
    private const double Megabyte = 1e6;

    private readonly List<double> _all = [];

    public string Name => name ?? server.Name;

    public List<double> PerSecond { get; } = [];

    public List<double> Median { get; } = [];

    public List<double> P99 { get; } = [];

    /// <summary>CPU time of the server and its children, in milliseconds per request.</summary>
    public List<double> Cpu { get; } = [];

    public List<double> ResidentMegabytes { get; } = [];

    public List<double> ProportionalMegabytes { get; } = [];

    /// <summary>The 99th percentile over the requests of all rounds.</summary>
    public double PooledP99 => Statistics.Quantile(_all, 0.99);

    public double KilobytesOut { get; private set; }

    /// <summary>
    /// Sends load until JIT compilation has finished and memory is stable, which takes about eight seconds for .NET.
    /// Returns the dimensions of each result.
    /// </summary>
    public async Task<IReadOnlyList<PixelSize>> WarmUpAsync(
        LoadGenerator load, IReadOnlyList<Photo> photos, int concurrency, CancellationToken cancellationToken)
    {
        const int Passes = 60;
        await load.RunAsync(Request(photos), photos.Count * Passes, concurrency, cancellationToken);
        var sizes = new List<PixelSize>();
        foreach (var photo in photos)
        {
            sizes.Add(PixelSize.From(await load.SendAsync(server.Address, photo, cancellationToken)));
        }
        return sizes;
    }

    public async Task RunAsync(
        LoadGenerator load, IReadOnlyList<Photo> photos, int passes, int concurrency,
        CancellationToken cancellationToken)
    {
        var requests = photos.Count * passes;
        var cpu = ProcessStats.GetCpuTime(server.ProcessId);
        var run = await load.RunAsync(Request(photos), requests, concurrency, cancellationToken);
        Cpu.Add((ProcessStats.GetCpuTime(server.ProcessId) - cpu).TotalMilliseconds / requests);
        PerSecond.Add(run.PerSecond);
        Median.Add(Statistics.Median(run.Milliseconds));
        P99.Add(Statistics.Quantile(run.Milliseconds, 0.99));
        _all.AddRange(run.Milliseconds);
        KilobytesOut = run.BytesOut / 1000.0 / requests;
        var tree = ProcessStats.Tree(server.ProcessId);
        ResidentMegabytes.Add(tree.Sum(process => process.ResidentBytes) / Megabyte);
        ProportionalMegabytes.Add(tree.Sum(process => process.ProportionalBytes()) / Megabyte);
    }

    /// <summary>Discards the warm-up rounds.</summary>
    public void Reset()
    {
        foreach (var figures in new[] { _all, PerSecond, Median, P99, Cpu, ResidentMegabytes, ProportionalMegabytes })
            figures.Clear();
    }

    private Func<int, (Uri, Photo?)> Request(IReadOnlyList<Photo> photos) =>
        asked ?? (index => (server.Address, photos[index % photos.Count]));
}
