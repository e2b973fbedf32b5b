using System.CommandLine;
using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Comparison;

/// <summary>
/// Looks for slow kinds of request, by comparing the CPU time of Millrace and sharp on generated requests. Both servers
/// use an equal effort and their default quality. Unlike a request rate, CPU time is usable on a busy machine.
/// </summary>
internal static class SweepCommand
{
    private const int WholeRequests = 100;
    private const int BriefRequests = 10;

    // The warm-up covers JIT compilation with the cheapest conversion.
    private const int WarmUpPasses = 1_500;

    // Linux reports CPU time in steps of 10 ms.
    private const double TickMilliseconds = 10;
    private const double SampleMillisecondsMin = 25 * TickMilliseconds;
    private const double Margin = 1.6;

    private static readonly Option<int?> Requests =
        BenchOptions.CreateCountOption("--requests", "Number of generated requests", WholeRequests, BriefRequests);

    private static readonly Option<int> Seed = new("--seed")
    {
        Description = "Seed of the generator.",
        DefaultValueFactory = _ => 1,
    };

    public static Command Create()
    {
        const string Text = "Compare the CPU time of generated requests with node + sharp, slowest first.";
        var command = new Command("sweep", Text) { Requests, Seed };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var paths = new BenchPaths(BenchOptions.GetRoot(parsed));
        var (count, seed) = (BenchOptions.Get(parsed, Requests, WholeRequests, BriefRequests), parsed.GetValue(Seed));
        BenchOptions.PrintTitle("Sweep", $"sweep --requests {count} --seed {seed}");
        using var load = new LoadGenerator(TimeProvider.System);
        using var sources = new CompareSources(paths);
        var generator = new RequestGenerator(sources, new Random(seed));
        paths = paths with { Images = sources.Folder };
        await using var millrace = await RunningServer.MillraceAsync(paths, "", cancellationToken);
        await using var sharp = await RunningServer.SharpAsync(paths, cancellationToken);
        foreach (var contender in CreateContenders(new("Warm-up", [generator.Logo], 16, "jpeg")))
            await contender.RunAsync(WarmUpPasses, cancellationToken);
        var rows = new List<(string Name, double Speedup, object[] Cells)>();
        foreach (var job in Enumerable.Range(0, count).Select(generator.Create))
        {
            var contenders = CreateContenders(job);
            var (ours, size) = await MeasureAsync(contenders[0], cancellationToken);
            var (theirs, theirSize) = await MeasureAsync(contenders[1], cancellationToken);
            var request = $"w:{job.Width}/f:{job.Format}{job.Options.Millrace.Split("/wmu:")[0]}";
            if (size != theirSize) size += $" (sharp: {theirSize})";
            rows.Add((job.Name, theirs / ours, [theirs / ours, ours, theirs, job.Name, request, size]));
        }
        new Table("Speed vs. sharp", "CPU time, ms", "sharp's, ms", "Source", "Request", "Result").PrintHeader();
        foreach (var (_, _, cells) in rows.OrderBy(row => row.Speedup)) Table.PrintRow(cells);
        ComparisonTable.PrintSummary("sharp", rows.ConvertAll(row => (row.Name, row.Speedup)));

        Contender[] CreateContenders(CompareJob job) =>
            [new(millrace, job, load), new(sharp, job, load) { IsSharp = true, Effort = job.SharpEffort }];
    }

    // The first request is a warm-up. A sample that is too short shows how many requests the next one needs.
    private static async Task<(double Milliseconds, string Size)> MeasureAsync(
        Contender contender, CancellationToken cancellationToken)
    {
        var size = PixelSize.From(await contender.ConvertAsync(0, 0, format: null, cancellationToken));
        for (var passes = 1; ;)
        {
            await contender.RunAsync(passes, cancellationToken);
            var total = contender.Cpu[^1] * passes;
            if (total >= SampleMillisecondsMin) return (contender.Cpu[^1], $"{size.Width} × {size.Height}");
            passes = (int)Math.Ceiling(Margin * passes * SampleMillisecondsMin / (total + (TickMilliseconds / 2)));
        }
    }
}
