namespace Millrace.Bench.SideBySide;

/// <summary>A server under test, with its per-round measurements.</summary>
/// <param name="name">Label in the results table. Defaults to the server's name.</param>
/// <param name="asked">Returns the request for an index. By default, the photos are posted in order.</param>
internal sealed class MeasuredServer(
    RunningServer server, string? name = null, Func<int, (Uri Address, Photo? Photo)>? asked = null)
{
    public string Name => name ?? server.Name;

    public List<double> PerSecond { get; } = [];

    public List<double> Median { get; } = [];

    public List<double> P99 { get; } = [];

    /// <summary>CPU time of the server and its children, in milliseconds per request.</summary>
    public List<double> Cpu { get; } = [];

    public double KilobytesOut { get; private set; }

    public async Task RunAsync(
        LoadGenerator load, IReadOnlyList<Photo> photos, int passes, int concurrency,
        CancellationToken cancellationToken)
    {
        var requests = photos.Count * passes;
        var cpu = ProcessStats.GetCpuTime(server.ProcessId);
        var run = await load.RunAsync(Request(photos), requests, concurrency, cancellationToken);
        Cpu.Add((ProcessStats.GetCpuTime(server.ProcessId) - cpu).TotalMilliseconds / requests);
        PerSecond.Add(run.PerSecond);
        Median.Add(run.MedianMilliseconds);
        P99.Add(run.P99Milliseconds);
        KilobytesOut = run.BytesOut / 1000.0 / requests;
    }

    /// <summary>Discards the warm-up rounds.</summary>
    public void Reset()
    {
        foreach (var figures in new[] { PerSecond, Median, P99, Cpu }) figures.Clear();
    }

    private Func<int, (Uri, Photo?)> Request(IReadOnlyList<Photo> photos) =>
        asked ?? (index => (server.Address, photos[index % photos.Count]));
}
