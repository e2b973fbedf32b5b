using System.CommandLine;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Loggers;
using BenchmarkDotNet.Running;
using BenchmarkDotNet.Toolchains.InProcess.Emit;

namespace Millrace.Bench.Micro;

/// <summary>Runs the BenchmarkDotNet microbenchmarks.</summary>
internal static class MicroCommand
{
    private static readonly Type[] BenchmarkTypes =
    [
        typeof(HeaderProbeBenchmarks), typeof(TransformBenchmarks), typeof(PictureUrlBenchmarks),
        typeof(FrameHeaderBenchmarks),
    ];

    private static readonly Option<string> Only = new("--only")
    {
        Description = "Run only the benchmarks whose class name contains this text. Default: all.",
        DefaultValueFactory = _ => "",
    };

    public static Command Create()
    {
        var command = new Command("micro", "Measure header probing, transform parsing, image URLs and frame headers.")
        {
            Only,
        };
        command.SetAction(Run);
        return command;
    }

    private static int Run(ParseResult parsed)
    {
        BenchOptions.PrintTitle("Microbenchmarks", "micro");
        var config = ManualConfig.CreateEmpty()
            .AddJob(Job.ShortRun.WithToolchain(InProcessEmitToolchain.Instance))
            .AddColumnProvider(BenchmarkDotNet.Columns.DefaultColumnProviders.Instance)
            .AddLogger(NullLogger.Instance)
            .AddDiagnoser(BenchmarkDotNet.Diagnosers.MemoryDiagnoser.Default)
            .WithArtifactsPath(Path.Combine(BenchOptions.GetRoot(parsed), "artifacts", "bench", "micro"))
            .WithOptions(ConfigOptions.DisableLogFile | ConfigOptions.JoinSummary);
        var only = parsed.GetRequiredValue(Only);
        var pieces = BenchmarkTypes.Where(piece => piece.Name.Contains(only, StringComparison.OrdinalIgnoreCase));
        var summaries = BenchmarkRunner.Run([.. pieces], config);
        foreach (var summary in summaries)
        {
            BenchmarkDotNet.Exporters.MarkdownExporter.GitHub.ExportToLog(summary, ConsoleLogger.Unicode);
        }
        var reports = summaries.SelectMany(summary => summary.Reports).ToList();
        return reports.Count > 0 && reports.All(report => report.Success) ? 0 : 1;
    }
}
