using System.CommandLine;
using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Comparison;

/// <summary>
/// Compares the speed, the file sizes and the memory of Millrace with those of sharp and imgproxy, at equal perceptual
/// scores.
/// </summary>
internal static class CompareCommand
{
    private const int WholeRounds = 7;
    private const int BriefRounds = 3;
    private const int WholeSeconds = 1;
    private const int BriefSeconds = 1;

    private static readonly Option<int?> Rounds =
        BenchOptions.CreateCountOption("--rounds", "Number of rounds per server", WholeRounds, BriefRounds);

    private static readonly Option<int?> Seconds = BenchOptions.CreateCountOption(
        "--seconds", "Approximate duration of one round for each server", WholeSeconds, BriefSeconds);

    private static readonly Option<string[]> Jobs = new("--job")
    {
        Description = "Run only the workloads whose name contains this text. Default: all.",
        AllowMultipleArgumentsPerToken = true,
    };

    private static readonly Option<FileInfo?> Imgproxy = new("--imgproxy")
    {
        Description = "Path of an executable of imgproxy 4 or later, to compare with too.",
    };

    private static readonly Option<bool> NoSharp = new("--no-sharp")
    {
        Description = "Compare only with imgproxy.",
    };

    public static Command Create()
    {
        const string Text = "Compare speed, file sizes at equal quality, and memory with node + sharp and imgproxy.";
        var command = new Command("compare", Text) { Rounds, Seconds, Jobs, BenchOptions.Baseline, Imgproxy, NoSharp };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        try
        {
            Validate(parsed);
            return await CompareAsync(parsed, cancellationToken) ? 0 : 1;
        }
        catch (ComparisonException exception)
        {
            Console.Error.WriteLine(exception.Message);
            return 1;
        }
    }

    private static void Validate(ParseResult parsed)
    {
        if (parsed.GetValue(NoSharp) && parsed.GetValue(Imgproxy) is null)
            throw new ComparisonException("--no-sharp needs --imgproxy PATH.");
        if (parsed.GetValue(Rounds) < 1 || parsed.GetValue(Seconds) < 1)
            throw new ComparisonException("--rounds and --seconds must be at least 1.");
    }

    private static async Task<bool> CompareAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var paths = new BenchPaths(BenchOptions.GetRoot(parsed));
        var (imgproxy, hasSharp) = (parsed.GetValue(Imgproxy)?.FullName, !parsed.GetValue(NoSharp));
        var versions = await ServerVersions.ReadAsync(paths, hasSharp, imgproxy);
        using var load = new LoadGenerator(TimeProvider.System);
        using var sources = new CompareSources(paths);
        await using var origin = await SourceOrigin.StartAsync(sources.Folder);
        var setup = new CompareSetup(
            paths with { Images = sources.Folder }, load, BenchOptions.Get(parsed, Rounds, WholeRounds, BriefRounds),
            BenchOptions.Get(parsed, Seconds, WholeSeconds, BriefSeconds),
            parsed.GetValue(BenchOptions.Baseline)?.FullName);
        var sharp = hasSharp ? new SharpComparison(setup, sources) : null;
        var other = imgproxy is null ? null : new ImgproxyComparison(setup, new(sources, origin), imgproxy);
        var isWanted = SelectJobs(parsed.GetValue(Jobs) ?? [], sharp, other);

        BenchOptions.PrintTitle("Compare", $"compare --rounds {setup.Rounds} --seconds {setup.Seconds}");
        Console.Out.WriteLine($"Versions: {versions}\n");
        var isComplete = sharp is null || await sharp.RunAsync(isWanted, cancellationToken);
        isComplete &= other is null || await other.RunAsync(isWanted, cancellationToken);
        return isComplete;
    }

    private static Func<CompareJob, bool> SelectJobs(string[] parts, SharpComparison? sharp, ImgproxyComparison? other)
    {
        List<CompareJob> jobs = [.. sharp?.Jobs ?? [], .. other?.Jobs ?? []];
        if (parts.FirstOrDefault(part => !jobs.Exists(job => Matches(job, part))) is { } unknown)
        {
            var names = string.Join("\n  ", jobs.Select(job => job.Name).Distinct());
            throw new ComparisonException($"No workload's name contains '{unknown}'. The names are:\n  {names}");
        }
        return job => parts.Length == 0 || parts.Any(part => Matches(job, part));
    }

    private static bool Matches(CompareJob job, string part) => job.Name.Contains(part, StringComparison.Ordinal);
}
