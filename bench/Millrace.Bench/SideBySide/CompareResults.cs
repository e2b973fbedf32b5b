namespace Millrace.Bench.SideBySide;

/// <summary>The per-round measurements for one server, workload and concurrency level.</summary>
internal sealed class CompareResults
{
    private const double Megabyte = 1e6;

    public List<double> PerSecond { get; } = [];

    public List<double> Median { get; } = [];

    public List<double> P99 { get; } = [];

    /// <summary>CPU time of the server and its children, in milliseconds per request.</summary>
    public List<double> Cpu { get; } = [];

    /// <summary>Resident memory of the server and its children after each round.</summary>
    public List<double> Megabytes { get; } = [];

    public async Task<LoadRun> RunAsync(
        CompareJob job, RunningServer server, LoadGenerator load, int requests, int concurrency,
        CancellationToken cancellationToken)
    {
        var cpu = ProcessStats.GetCpuTime(server.ProcessId);
        var run = await load.RunAsync(i => job.Request(server, i), requests, concurrency, cancellationToken);
        Cpu.Add((ProcessStats.GetCpuTime(server.ProcessId) - cpu).TotalMilliseconds / requests);
        PerSecond.Add(run.PerSecond);
        Median.Add(Statistics.Median(run.Milliseconds));
        P99.Add(Statistics.Quantile(run.Milliseconds, 0.99));
        Megabytes.Add(ProcessStats.Tree(server.ProcessId).Sum(process => process.ResidentBytes) / Megabyte);
        return run;
    }
}
