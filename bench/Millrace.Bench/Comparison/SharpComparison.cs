using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Comparison;

/// <summary>Compares <c>millrace serve</c> with a Node.js server that uses sharp.</summary>
internal sealed class SharpComparison(CompareSetup setup, CompareSources sources)
{
    private const double Megabyte = 1e6;

    private static readonly string[] Columns =
    [
        "Request", "Width", "CPU time, ms", "Speed vs. sharp", "Score", "Bytes at equal score", "Bytes at equal PSNR",
        "Blockiness, and sharp's",
    ];

    public IReadOnlyList<CompareJob> Jobs { get; } = CompareJob.CreateAll(sources);

    /// <returns>Whether every wanted row has been measured.</returns>
    public async Task<bool> RunAsync(Func<CompareJob, bool> isWanted, CancellationToken cancellationToken)
    {
        if (!Jobs.Any(isWanted)) return true;
        await using var millrace = await RunningServer.MillraceAsync(setup.Paths, "", cancellationToken);
        await using var sharp = await RunningServer.SharpAsync(setup.Paths, cancellationToken);
        await using var baseline = setup.Baseline is null
            ? null
            : await RunningServer.MillraceAsync(setup.Paths, "", cancellationToken, setup.Baseline);
        await MeasureMemoryAsync(Compare(Jobs[0]), cancellationToken);
        new Table([.. Columns, .. baseline is null ? [] : JobComparison.BaselineColumns]).PrintHeader();
        var table = new ComparisonTable("sharp");
        foreach (var comparison in Jobs.Where(isWanted).Select(Compare))
            await table.AddAsync(comparison, () => MeasureAsync(comparison, cancellationToken));
        table.PrintSummary();
        return table.IsComplete;

        JobComparison Compare(CompareJob job)
        {
            var rival = new Contender(sharp, job, setup.Load) { IsSharp = true, Effort = job.SharpEffort };
            return new(job, setup, millrace, job.Options.Sharp is null ? null : rival, baseline);
        }
    }

    private static async Task<object[]> MeasureAsync(JobComparison comparison, CancellationToken cancellationToken)
    {
        var quality = await comparison.RunAsync(cancellationToken);
        object?[] cells =
        [
            Statistics.Median(comparison.Ours.Cpu), comparison.Speedup, quality.Score, quality.BytesAtScore,
            quality.BytesAtPsnr, quality.Blockiness,
        ];
        return [.. cells.Select(cell => cell ?? Table.Absent)];
    }

    // The load also serves as the warm-up. Memory is read immediately, before an idle server releases any.
    private static async Task MeasureMemoryAsync(JobComparison comparison, CancellationToken cancellationToken)
    {
        var table = new Table("Server under JPEG load", "Processes", "RSS, MB", "PSS, MB");
        foreach (var contender in comparison.Contenders)
        {
            await contender.WarmUpAsync(cancellationToken);
            var tree = ProcessStats.Tree(contender.Server.ProcessId);
            table.Add(
                contender.Server.Name, tree.Count, tree.Sum(process => process.ResidentBytes) / Megabyte,
                contender.ReadMegabytes());
        }
        table.Print();
    }
}
