namespace Millrace.Bench.Comparison;

/// <summary>Prints the rows of a comparison with one rival as they are measured, and then their summary.</summary>
internal sealed class ComparisonTable(string rival)
{
    private readonly List<(string Row, double Speedup)> _speedups = [];
    private int _failures;

    /// <summary>Whether every row has been measured.</summary>
    public bool IsComplete => _failures == 0;

    public static void PrintSummary(string rival, List<(string Row, double Speedup)> rows)
    {
        if (rows.Count == 0) return;
        var mean = Statistics.GeometricMean(rows.Select(row => row.Speedup));
        var (name, worst) = rows.MinBy(row => row.Speedup);
        Console.Out.WriteLine(FormattableString.Invariant(
            $"\nSpeed vs. {rival} in {rows.Count} rows: geometric mean {mean:0.00}, worst row {worst:0.00} ({name})"));
    }

    /// <param name="measure">Runs the comparison, and returns the cells that follow the name and the width.</param>
    public async Task AddAsync(JobComparison comparison, Func<Task<object[]>> measure)
    {
        var job = comparison.Job;
        try
        {
            var cells = await measure();
            Table.PrintRow([job.Name, job.Width, .. cells, .. comparison.BaselineCells]);
            if (comparison.Speedup is { } speedup) _speedups.Add(($"{job.Name}, width {job.Width}", speedup));
        }
        catch (Exception exception) when (exception is HttpRequestException or ComparisonException)
        {
            // The other rows of a long run are still worth having.
            Table.PrintRow([job.Name, job.Width, $"Failed: {exception.Message}"]);
            _failures++;
        }
    }

    /// <summary>Prints no figures if a row failed, because the remaining rows could flatter either server.</summary>
    public void PrintSummary()
    {
        if (IsComplete) PrintSummary(rival, _speedups);
        else Console.Out.WriteLine($"\nThe comparison with {rival} has no summary. Failed rows: {_failures}");
        Console.Out.WriteLine();
    }
}
