using System.CommandLine;
using Millrace.Bench.SideBySide;
using Millrace.Harness.Running;

namespace Millrace.Bench.Queues;

/// <summary>
/// Compares a local region (one edge, one worker and three brokers) with the embedded service, in alternating rounds on
/// the same cores.
/// </summary>
internal static class RegionCommand
{
    private const int WholeRounds = 8;
    private const int BriefRounds = 3;
    private const int Passes = 10;

    /// <summary>Enough passes for JIT compilation to finish, which takes about ten seconds under load.</summary>
    private const int WarmUpPasses = 60;

    private const int Concurrency = 8;
    private const string Query = "width=300&format=jpeg&quality=80";

    private static readonly Option<int?> Rounds =
        BenchOptions.CreateCountOption("--rounds", "Number of rounds per deployment", WholeRounds, BriefRounds);

    public static Command Create()
    {
        var command = new Command("region", "Compare edge, worker and RabbitMQ with the embedded service.") { Rounds };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var paths = new BenchPaths(BenchOptions.GetRoot(parsed));
        var rounds = BenchOptions.Get(parsed, Rounds, WholeRounds, BriefRounds);
        BenchOptions.PrintTitle("Region", $"region --rounds {rounds}");
        await using var embedded = await RunningServer.MillraceAsync(paths, Query, cancellationToken);
        var options = new RegionOptions
        {
            Root = paths.Root,
            Folder = Path.Combine(paths.Root, "artifacts", "bench", "region"),
            Program = paths.Service,
            Edges = 1,
            Workers = 1,
        };
        await using var region = await RunningRegion.StartAsync(options, cancellationToken);
        Variant[] ways =
        [
            new("embedded", embedded.Address, [embedded.ProcessId], []),
            new("edge, worker, RabbitMQ", new Uri(region.Edges[0].Start.Address, "/v1/images:convert?" + Query),
                [region.Edges[0].Id, region.Workers[0].Id], [.. region.Brokers.Nodes.Select(node => node.ProcessId)]),
        ];
        using var load = new LoadGenerator(TimeProvider.System);
        var photos = Photo.Jpegs(paths);
        await CompareAsync(ways, load, photos, rounds, cancellationToken);
        Print(ways);
    }

    private static async Task CompareAsync(
        Variant[] ways, LoadGenerator load, IReadOnlyList<Photo> photos, int rounds,
        CancellationToken cancellationToken)
    {
        foreach (var way in ways) await way.RunAsync(load, photos, WarmUpPasses, Concurrency, cancellationToken);
        foreach (var way in ways) way.Reset();
        for (var round = 0; round < rounds; round++)
        {
            foreach (var way in ways)
            {
                await way.RunAsync(load, photos, passes: 2, concurrency: 1, cancellationToken);
                await way.RunAsync(load, photos, Passes, Concurrency, cancellationToken);
            }
        }
    }

    private static void Print(Variant[] ways)
    {
        var table = new Table(
            "deployment", "requests/s", "vs. embedded", "p50 ms", "p99 ms", "sequential p50 ms", "added ms",
            "CPU ms/request", "broker CPU ms/request");
        foreach (var way in ways)
        {
            table.Add(
                way.Name, Statistics.Median(way.PerSecond), Statistics.Ratio(way.PerSecond, ways[0].PerSecond),
                Statistics.Median(way.Median), Statistics.Median(way.P99), Statistics.Median(way.SequentialMedian),
                Statistics.Median(way.SequentialMedian) - Statistics.Median(ways[0].SequentialMedian),
                Statistics.Median(way.Cpu),
                Statistics.Median(way.EngineCpu));
        }
        table.Print();
    }

    /// <summary>One deployment under test, with its measurements.</summary>
    private sealed class Variant(string name, Uri address, int[] processes, int[] engines)
    {
        public string Name { get; } = name;

        public List<double> PerSecond { get; } = [];

        public List<double> Median { get; } = [];

        public List<double> P99 { get; } = [];

        /// <summary>Median latency of sequential requests.</summary>
        public List<double> SequentialMedian { get; } = [];

        public List<double> Cpu { get; } = [];

        public List<double> EngineCpu { get; } = [];

        public async Task RunAsync(
            LoadGenerator load, IReadOnlyList<Photo> photos, int passes, int concurrency,
            CancellationToken cancellationToken)
        {
            var requests = photos.Count * passes;
            var (own, engine) = (GetCpuTime(processes), GetCpuTime(engines));
            var run = await load.RunAsync(
                index => (address, photos[index % photos.Count]), requests, concurrency, cancellationToken);
            if (concurrency == 1)
            {
                SequentialMedian.Add(run.MedianMilliseconds);
                return;
            }
            PerSecond.Add(run.PerSecond);
            Median.Add(run.MedianMilliseconds);
            P99.Add(run.P99Milliseconds);
            Cpu.Add((GetCpuTime(processes) - own).TotalMilliseconds / requests);
            EngineCpu.Add((GetCpuTime(engines) - engine).TotalMilliseconds / requests);
        }

        /// <summary>Discards the warm-up rounds.</summary>
        public void Reset()
        {
            foreach (var figures in new[] { PerSecond, Median, P99, SequentialMedian, Cpu, EngineCpu }) figures.Clear();
        }

        private static TimeSpan GetCpuTime(int[] roots) =>
            roots.Aggregate(TimeSpan.Zero, (sum, root) => sum + ProcessStats.GetCpuTime(root));
    }
}
