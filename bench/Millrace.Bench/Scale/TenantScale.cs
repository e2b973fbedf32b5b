using Millrace.Bench.Identity;
using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Scale;

/// <summary>
/// Measures an in-process edge with a stub converter as the number of active tenants grows. The results include the
/// load generator's CPU time, which is the same for every size.
/// </summary>
internal static class TenantScale
{
    private const int WholeRequests = 100_000;
    private const int BriefRequests = 10_000;

    public static async Task RunAsync(ScaleRun run, CancellationToken cancellationToken)
    {
        int[] sizes = run.IsShort ? [100, 10_000] : [100, 1_000, 10_000, 100_000];
        var requests = run.IsShort ? BriefRequests : WholeRequests;
        var table = new Table("tenants", "requests/s", "CPU µs/request", "vs. first row");
        var first = double.NaN;
        foreach (var size in sizes)
        {
            var (perSecond, cpu) = await MeasureAsync(size, run.Rounds, requests, cancellationToken);
            if (double.IsNaN(first)) first = cpu;
            table.Add(size, perSecond, cpu, cpu / first);
        }
        table.Print();
    }

    private static async Task<(double PerSecond, double Cpu)> MeasureAsync(
        int size, int rounds, int requests, CancellationToken cancellationToken)
    {
        var tenants = new BenchTenants(size);
        string[] keys = [.. Enumerable.Range(0, size).Select(tenants.GetKey)];
        await using var edge = await BenchEdge.StartAsync("", tenants, cancellationToken);
        using var load = new LoadGenerator(TimeProvider.System, keys);
        var costs = new List<double>();
        for (var round = -1; round < rounds; round++)
        {
            var before = Environment.CpuUsage.TotalTime;
            await edge.RunAsync(
                load, [BenchEdge.FakeImage], requests, ScaleRun.Concurrency, isCounted: round >= 0, cancellationToken);
            if (round >= 0) costs.Add((Environment.CpuUsage.TotalTime - before).TotalMicroseconds / requests);
        }
        return (Statistics.Median(edge.PerSecond), Statistics.Median(costs));
    }
}
