using System.CommandLine;
using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Comparison;

/// <summary>
/// Compares the speed, the file sizes and the memory of Millrace and sharp, at equal perceptual scores.
/// </summary>
internal static class CompareCommand
{
    private const int WholeRounds = 11;
    private const int BriefRounds = 3;
    private const int WholeSeconds = 1;
    private const int BriefSeconds = 1;
    private const double Megabyte = 1e6;

    // The warm-up must cover JIT compilation. Later workloads differ only in native code.
    private const int WarmUpPasses = 250;

    private static readonly Option<int?> Rounds =
        BenchOptions.CreateCountOption("--rounds", "Number of rounds per server", WholeRounds, BriefRounds);

    private static readonly Option<int?> Seconds = BenchOptions.CreateCountOption(
        "--seconds", "Approximate duration of one round for each server", WholeSeconds, BriefSeconds);

    private static readonly Option<string[]> Jobs = new("--job")
    {
        Description = "Run only the workloads whose name contains this text. Default: all.",
        AllowMultipleArgumentsPerToken = true,
    };

    public static Command Create()
    {
        const string Text = "Compare speed, file sizes at equal quality, and memory with node + sharp.";
        var command = new Command("compare", Text) { Rounds, Seconds, Jobs, BenchOptions.Baseline };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var paths = new BenchPaths(BenchOptions.GetRoot(parsed));
        var rounds = BenchOptions.Get(parsed, Rounds, WholeRounds, BriefRounds);
        var seconds = BenchOptions.Get(parsed, Seconds, WholeSeconds, BriefSeconds);
        var wanted = parsed.GetValue(Jobs) is { Length: > 0 } parts ? parts : [""];
        BenchOptions.PrintTitle("Compare", $"compare --rounds {rounds} --seconds {seconds}");
        using var load = new LoadGenerator(TimeProvider.System);
        using var sources = new CompareSources(paths);
        var jobs = CompareJob.CreateAll(sources);
        paths = paths with { Images = sources.Folder };
        await using var millrace = await RunningServer.MillraceAsync(paths, "", cancellationToken);
        await using var sharp = await RunningServer.SharpAsync(paths, cancellationToken);
        await using var baseline = parsed.GetValue(BenchOptions.Baseline) is { } program
            ? await RunningServer.MillraceAsync(paths, "", cancellationToken, program.FullName)
            : null;
        var servers = new Servers(millrace, sharp, baseline);
        await MeasureMemoryAsync(servers, jobs[0], load, cancellationToken);
        new Table([.. JobComparison.Columns, .. baseline is null ? [] : JobComparison.BaselineColumns]).PrintHeader();
        var selected = jobs.Where(job => wanted.Any(part => job.Name.Contains(part, StringComparison.Ordinal)));
        var (speedups, failures) = (new List<double>(), 0);
        foreach (var job in selected)
        {
            try
            {
                var comparison = new JobComparison(job, servers, load);
                Table.PrintRow(await comparison.RunAsync(rounds, seconds, cancellationToken));
                if (comparison.Speedup is { } speedup) speedups.Add(speedup);
            }
            catch (HttpRequestException exception)
            {
                // The other rows of a long run are still worth having.
                Table.PrintRow([job.Name, job.Width, $"Failed: {exception.Message}"]);
                failures++;
            }
        }
        PrintSummary(speedups);
        return Math.Sign(failures);
    }

    public static void PrintSummary(List<double> speedups)
    {
        if (speedups.Count == 0) return;
        var (mean, worst) = (Statistics.GeometricMean(speedups), speedups.Min());
        Console.Out.WriteLine(FormattableString.Invariant(
            $"\nSpeed vs. sharp in {speedups.Count} rows: geometric mean {mean:0.00}, worst row {worst:0.00}"));
    }

    // The load also serves as the warm-up. Memory is read immediately, before an idle server releases any.
    private static async Task MeasureMemoryAsync(
        Servers servers, CompareJob job, LoadGenerator load, CancellationToken cancellationToken)
    {
        var table = new Table("Server under JPEG load", "Processes", "RSS, MB", "PSS, MB");
        foreach (var server in new[] { servers.Millrace, servers.Sharp, servers.Baseline }.OfType<RunningServer>())
        {
            var contender = new Contender(server, job, load) { IsSharp = server == servers.Sharp };
            await contender.RunAsync(WarmUpPasses, cancellationToken);
            var tree = ProcessStats.Tree(server.ProcessId);
            table.Add(
                server.Name, tree.Count, tree.Sum(process => process.ResidentBytes) / Megabyte,
                tree.Sum(process => process.ProportionalBytes()) / Megabyte);
        }
        table.Print();
    }
}
