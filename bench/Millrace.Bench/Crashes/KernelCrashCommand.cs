using System.CommandLine;
using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Crashes;

/// <summary>Measures how much a kernel crash delays conversions.</summary>
internal static class KernelCrashCommand
{
    private const int WholeDeaths = 60;
    private const int BriefDeaths = 15;

    private static readonly Option<int?> Deaths =
        BenchOptions.CreateCountOption(
            "--deaths", "Number of kernels to kill at each concurrency level", WholeDeaths, BriefDeaths);

    public static Command Create()
    {
        const string Text = "Measure the extra latency caused by killing a busy kernel with SIGKILL.";
        var command = new Command("death", Text) { Deaths };
        command.SetAction(RunAsync);
        return command;
    }

    /// <returns>1 if any request failed, which a kill must never cause; otherwise 0.</returns>
    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var deaths = BenchOptions.Get(parsed, Deaths, WholeDeaths, BriefDeaths);
        var paths = new BenchPaths(BenchOptions.GetRoot(parsed));
        BenchOptions.PrintTitle("Kernel crashes", $"death --deaths {deaths}");
        Console.Out.WriteLine(
            "Each kill sends SIGKILL to a kernel that is converting an image. \"Own\" is the time from the kill to the "
            + "response for that image, without a client retry. \"Next\" is the same for an image sent right after "
            + "the kill. The photo's normal median latency at that concurrency is subtracted from both (minimum 0). "
            + "The kernel pool recovers fully between kills. \"Baseline\" is the same measurement without kills, "
            + "which shows the background noise.\n");
        var table = new Table(
            "concurrency", "kills", "next p50 ms", "next p99", "next max", "own p50 ms", "own p99", "own max",
            "baseline p50", "baseline p99", "responses", "failed");
        var failed = 0;
        foreach (var concurrency in (int[])[1, 2])
        {
            var results = await DrillAsync(paths, concurrency, deaths, cancellationToken);
            List<double> next = [.. results.SelectMany(result => result.Next)];
            List<double> own = [.. results.SelectMany(result => result.Own)];
            List<double> noise = [.. results.SelectMany(result => result.Noise)];
            table.Add(
                concurrency, own.Count, Statistics.Median(next), Statistics.Quantile(next, 0.99), next.Max(),
                Statistics.Median(own), Statistics.Quantile(own, 0.99), own.Max(), Statistics.Median(noise),
                Statistics.Quantile(noise, 0.99), results.Sum(result => result.Answers),
                results.Sum(result => result.Failed));
            failed += results.Sum(result => result.Failed);
        }
        table.Print();
        return failed == 0 ? 0 : 1;
    }

    private static async Task<IReadOnlyList<DrillResult>> DrillAsync(
        BenchPaths paths, int concurrency, int deaths, CancellationToken cancellationToken)
    {
        var results = new List<DrillResult>();
        for (var left = deaths; left > 0; left -= KernelCrashDrill.DeathsMax)
        {
            await using var server = await RunningServer.MillraceAsync(
                paths, "width=300&format=jpeg&quality=80", cancellationToken);
            var drill = new KernelCrashDrill(server, Photo.Jpegs(paths), concurrency, TimeProvider.System);
            results.Add(await drill.RunAsync(Math.Min(left, KernelCrashDrill.DeathsMax), cancellationToken));
        }
        return results;
    }
}
