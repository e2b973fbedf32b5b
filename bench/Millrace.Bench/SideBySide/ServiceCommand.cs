using System.CommandLine;

namespace Millrace.Bench.SideBySide;

/// <summary>
/// Compares Millrace with a bare ASP.NET Core server and with Node.js and sharp on the same workload.
/// </summary>
internal static class ServiceCommand
{
    private const int WholeRounds = 14;
    private const int BriefRounds = 3;
    private const int WholePasses = 15;
    private const int BriefPasses = 8;
    private const int Concurrency = 8;

    private static readonly Option<int?> Rounds =
        BenchOptions.CreateCountOption("--rounds", "Number of rounds per server", WholeRounds, BriefRounds);

    private static readonly Option<int?> Passes =
        BenchOptions.CreateCountOption(
            "--passes", "Number of passes over the 24 photos per round", WholePasses, BriefPasses);

    private static readonly Option<bool> Plain = new("--plain")
    {
        Description = "Use standard Huffman tables (effort=0) in all servers instead of optimized tables.",
    };

    private static readonly Option<int> SharpProcesses = new("--sharp-processes")
    {
        Description = "Number of Node.js processes.",
        DefaultValueFactory = _ => 2,
    };

    private static readonly Option<int> SharpThreads = new("--sharp-threads")
    {
        Description = "Threads per image (sharp's concurrency setting).",
        DefaultValueFactory = _ => 1,
    };

    private static readonly Option<bool> SharpExact = new("--sharp-exact")
    {
        Description = "Disable sharp's fastShrinkOnLoad, so that it decodes at the same size as libvips thumbnail.",
    };

    public static Command Create()
    {
        const string Text = "Compare the throughput, latency, CPU and memory of three servers at concurrency 8.";
        var command = new Command("service", Text)
        {
            Rounds, Passes, Plain, SharpProcesses, SharpThreads, SharpExact,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var paths = new BenchPaths(BenchOptions.GetRoot(parsed));
        var rounds = BenchOptions.Get(parsed, Rounds, WholeRounds, BriefRounds);
        var passes = BenchOptions.Get(parsed, Passes, WholePasses, BriefPasses);
        var optimise = !parsed.GetValue(Plain);
        BenchOptions.PrintTitle("Service", $"service --rounds {rounds} --passes {passes}{Switches(parsed)}");
        var query = "width=300&format=jpeg&quality=80" + (optimise ? "" : "&effort=0");
        await using var millrace = await RunningServer.MillraceAsync(paths, query, cancellationToken);
        await using var bare = await RunningServer.BareAsync(paths, optimise, cancellationToken);
        var settings = new SharpSettings(
            parsed.GetValue(SharpProcesses), parsed.GetValue(SharpThreads), Fast: !parsed.GetValue(SharpExact));
        await using var sharp = await RunningServer.SharpAsync(paths, optimise, settings, cancellationToken);
        MeasuredServer[] contestants = [new(millrace), new(bare), new(sharp)];
        await CompareAsync(contestants, Photo.Jpegs(paths), rounds, passes, cancellationToken);
        Console.Out.WriteLine(
            $"{Concurrency} concurrent requests. 24 JPEGs are resized to width 300, auto-rotated, stripped and encoded "
            + $"as JPEG q80 with {(optimise ? "optimized" : "standard")} Huffman tables. "
            + "The load generator runs on the same machine.\n");
        Print(contestants);
    }

    private static string Switches(ParseResult parsed) => string.Concat(
        new[] { Plain, SharpExact }.Where(parsed.GetValue).Select(option => " " + option.Name));

    private static async Task CompareAsync(
        MeasuredServer[] contestants, IReadOnlyList<Photo> photos, int rounds, int passes,
        CancellationToken cancellationToken)
    {
        using var load = new LoadGenerator(TimeProvider.System);
        IReadOnlyList<PixelSize>? sizes = null;
        foreach (var contestant in contestants)
        {
            var found = await contestant.WarmUpAsync(load, photos, Concurrency, cancellationToken);
            sizes ??= found;
            for (var i = 0; i < found.Count; i++)
            {
                found[i].EnsureMatches(sizes[i], $"{contestant.Name}, {photos[i].Name}");
            }
        }
        for (var round = 0; round < rounds; round++)
        {
            foreach (var contestant in contestants)
            {
                await contestant.RunAsync(load, photos, passes, Concurrency, cancellationToken);
            }
        }
    }

    private static void Print(MeasuredServer[] contestants)
    {
        var table = new Table(
            "server", "requests/s", "p50 ms", "p99 ms", "pooled p99 ms", "server CPU ms/request", "RSS MB", "PSS MB",
            "mean KB out");
        foreach (var one in contestants)
        {
            table.Add(
                one.Name, Statistics.Median(one.PerSecond), Statistics.Median(one.Median), Statistics.Median(one.P99),
                one.PooledP99, Statistics.Median(one.Cpu), Statistics.Median(one.ResidentMegabytes),
                Statistics.Median(one.ProportionalMegabytes), one.KilobytesOut);
        }
        table.Print();
        PrintRatios(contestants[0], contestants[1..]);
    }

    private static void PrintRatios(MeasuredServer ours, MeasuredServer[] others)
    {
        var table = new Table("Millrace vs.", "requests/s", "p50", "p99", "CPU/request");
        foreach (var other in others)
        {
            table.Add(
                other.Name, Statistics.Ratio(ours.PerSecond, other.PerSecond),
                Statistics.Ratio(ours.Median, other.Median),
                Statistics.Ratio(ours.P99, other.P99), Statistics.Ratio(ours.Cpu, other.Cpu));
        }
        table.Print();
    }
}
