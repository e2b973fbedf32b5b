using Millrace.Bench.SideBySide;
using Millrace.Harness.Running;

namespace Millrace.Bench.Scale;

/// <summary>Measures a region with one edge and three brokers as the number of single-kernel workers grows.</summary>
internal static class WorkerScale
{
    private const int Passes = 10;
    private const int WarmUpPasses = 40;

    public static async Task RunAsync(ScaleRun run, CancellationToken cancellationToken)
    {
        int[] sizes = run.IsShort ? [1, 2] : [1, 2, 3, 4];
        var table = new Table(
            "workers", "requests/s", "edge CPU ms/request", "worker", "kernel", "broker", "total vs. first row");
        var first = double.NaN;
        foreach (var workers in sizes)
        {
            var (perSecond, cpu) = await MeasureAsync(run, workers, cancellationToken);
            var all = cpu.Edge + cpu.Workers + cpu.Kernels + cpu.Brokers;
            if (double.IsNaN(first)) first = all;
            table.Add(workers, perSecond, cpu.Edge, cpu.Workers, cpu.Kernels, cpu.Brokers, all / first);
        }
        table.Print();
    }

    private static async Task<(double PerSecond, Cpu Cpu)> MeasureAsync(
        ScaleRun run, int workers, CancellationToken cancellationToken)
    {
        await using var region = await RunningRegion.StartAsync(
            new RegionOptions
            {
                Root = run.Paths.Root,
                Folder = Path.Combine(run.Paths.Root, "artifacts", "bench", "region"),
                Program = run.Paths.Service,
                Edges = 1,
                Workers = workers,
                Kernels = 1,
            },
            cancellationToken);
        using var load = new LoadGenerator(TimeProvider.System);
        var photos = Photo.Jpegs(run.Paths);
        var address = new Uri(region.Edges[0].Start.Address, "/v1/images:convert?" + ScaleRun.Query);
        await LoadAsync(WarmUpPasses);
        var (perSecond, costs) = (new List<double>(), new List<Cpu>());
        for (var round = 0; round < run.Rounds; round++)
        {
            var before = Cpu.Read(region);
            perSecond.Add((await LoadAsync(Passes)).PerSecond);
            costs.Add(Cpu.Read(region).Since(before, photos.Count * Passes));
        }
        return (Statistics.Median(perSecond), Cpu.Median(costs));

        Task<LoadRun> LoadAsync(int passes) => load.RunAsync(
            index => (address, photos[index % photos.Count]), photos.Count * passes, ScaleRun.Concurrency,
            cancellationToken);
    }

    /// <summary>CPU time in milliseconds, by component.</summary>
    private sealed record Cpu(double Edge, double Workers, double Kernels, double Brokers)
    {
        public static Cpu Read(RunningRegion region)
        {
            var workers = region.Workers.Sum(worker => ProcessStats.Read(worker.Id)!.Own.TotalMilliseconds);
            return new Cpu(
                ProcessStats.GetCpuTime(region.Edges[0].Id).TotalMilliseconds, workers,
                region.Workers.Sum(worker => ProcessStats.GetCpuTime(worker.Id).TotalMilliseconds) - workers,
                region.Brokers.Nodes.Sum(node => ProcessStats.GetCpuTime(node.ProcessId).TotalMilliseconds));
        }

        public static Cpu Median(IReadOnlyList<Cpu> all) => new(
            Statistics.Median(all.Select(one => one.Edge)), Statistics.Median(all.Select(one => one.Workers)),
            Statistics.Median(all.Select(one => one.Kernels)), Statistics.Median(all.Select(one => one.Brokers)));

        public Cpu Since(Cpu before, int requests) => new(
            (Edge - before.Edge) / requests, (Workers - before.Workers) / requests,
            (Kernels - before.Kernels) / requests, (Brokers - before.Brokers) / requests);
    }
}
