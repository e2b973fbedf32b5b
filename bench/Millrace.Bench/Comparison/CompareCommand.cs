using System.CommandLine;
using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Comparison;

/// <summary>
/// Compares the speed, the file sizes and the memory of Millrace and sharp, at equal perceptual scores.
/// </summary>
internal static class CompareCommand
{
    private const int WholeRounds = 5;
    private const int BriefRounds = 1;
    private const int WholeSeconds = 2;
    private const int BriefSeconds = 1;
    private const double Megabyte = 1e6;

    // The warm-up must cover JIT compilation. Later workloads differ only in native code.
    private const int WarmUpPasses = 250;

    private static readonly Option<int?> Rounds =
        BenchOptions.CreateCountOption("--rounds", "Number of rounds per server", WholeRounds, BriefRounds);

    private static readonly Option<int?> Seconds = BenchOptions.CreateCountOption(
        "--seconds", "Approximate duration of one round for Millrace", WholeSeconds, BriefSeconds);

    private static readonly Option<string[]> Jobs = new("--job")
    {
        Description = "Run only the workloads whose name contains this text. Default: all.",
        AllowMultipleArgumentsPerToken = true,
    };

    private static readonly Option<string?> Baseline = new("--baseline")
    {
        Description = "Path of another build of millrace, to compare CPU time, sizes and scores with.",
    };

    public static Command Create()
    {
        const string Text = "Compare speed, file sizes at equal quality, and memory with node + sharp.";
        var command = new Command("compare", Text) { Rounds, Seconds, Jobs, Baseline };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var paths = new BenchPaths(BenchOptions.GetRoot(parsed));
        var rounds = BenchOptions.Get(parsed, Rounds, WholeRounds, BriefRounds);
        var seconds = BenchOptions.Get(parsed, Seconds, WholeSeconds, BriefSeconds);
        var wanted = parsed.GetValue(Jobs) is { Length: > 0 } parts ? parts : [""];
        BenchOptions.PrintTitle("Compare", $"compare --rounds {rounds} --seconds {seconds}");
        using var load = new LoadGenerator(TimeProvider.System);
        var jobs = await CreateJobsAsync(paths, load, cancellationToken);
        await using var millrace = await RunningServer.MillraceAsync(paths, "", cancellationToken);
        var settings = new SharpSettings(Processes: 2, Threads: 1, Fast: true);
        await using var sharp = await RunningServer.SharpAsync(paths, optimise: true, settings, cancellationToken);
        await MeasureMemoryAsync([millrace, sharp], jobs[0], load, cancellationToken);
        await using var baseline = parsed.GetValue(Baseline) is { } program
            ? await RunningServer.MillraceAsync(paths, "", cancellationToken, program: Path.GetFullPath(program))
            : null;
        if (baseline is not null) await MeasureMemoryAsync([baseline], jobs[0], load, cancellationToken);
        var table = new Table([.. JobComparison.Columns, .. baseline is null ? [] : JobComparison.BaselineColumns]);
        table.PrintHeader();
        foreach (var job in jobs.Where(job => wanted.Any(part => job.Name.Contains(part, StringComparison.Ordinal))))
        {
            var comparison = new JobComparison(job, new(millrace, sharp, baseline), load);
            Table.PrintRow(await comparison.RunAsync(rounds, seconds, cancellationToken));
        }
    }

    // A separate server prepares the sources, so that large conversions do not affect the memory measurement.
    private static async Task<IReadOnlyList<CompareJob>> CreateJobsAsync(
        BenchPaths paths, LoadGenerator load, CancellationToken cancellationToken)
    {
        await using var server = await RunningServer.MillraceAsync(paths, "", cancellationToken);
        return await CompareJob.CreateAllAsync(
            paths, (photo, query) => load.SendAsync(new(server.Address, "?" + query), photo, cancellationToken));
    }

    // The load also serves as the warm-up. Memory is read immediately, before an idle server releases any.
    private static async Task MeasureMemoryAsync(
        RunningServer[] servers, CompareJob job, LoadGenerator load, CancellationToken cancellationToken)
    {
        var table = new Table("Server under JPEG load", "Processes", "RSS, MB", "PSS, MB");
        foreach (var server in servers)
        {
            await new Contender(server, job, load).RunAsync(WarmUpPasses, concurrency: 8, cancellationToken);
            var tree = ProcessStats.Tree(server.ProcessId);
            table.Add(
                server.Name, tree.Count, tree.Sum(process => process.ResidentBytes) / Megabyte,
                tree.Sum(process => process.ProportionalBytes()) / Megabyte);
        }
        table.Print();
    }
}
