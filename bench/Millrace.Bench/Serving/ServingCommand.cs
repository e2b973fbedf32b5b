using System.CommandLine;

namespace Millrace.Bench.Serving;

/// <summary>Measures what the service costs around a conversion, beside another build and nginx.</summary>
internal static class ServingCommand
{
    private const int WholeRounds = 5;
    private const int BriefRounds = 1;

    private static readonly Option<int?> Rounds =
        BenchOptions.CreateCountOption("--rounds", "Number of rounds after the warm-up", WholeRounds, BriefRounds);

    private static readonly Option<bool> OnlyCeiling = new("--only-ceiling")
    {
        Description = "Measure only the sections that requests pass one at a time.",
    };

    public static Command Create()
    {
        const string Text = "Measure the CPU time without the kernels, the memory, the startup and the ceiling.";
        var command = new Command("serving", Text) { Rounds, OnlyCeiling, BenchOptions.Baseline };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var paths = new BenchPaths(BenchOptions.GetRoot(parsed));
        var rounds = BenchOptions.Get(parsed, Rounds, WholeRounds, BriefRounds);
        string[] programs = parsed.GetValue(BenchOptions.Baseline) is { } baseline
            ? [paths.Service, baseline.FullName]
            : [paths.Service];
        BenchOptions.PrintTitle("Cost around a conversion", $"serving --rounds {rounds}");
        using var requests = new ServingRequests(paths);
        if (!parsed.GetValue(OnlyCeiling))
        {
            CostTable.PrintHeader();
            // PSS divides shared pages among processes, so no region may be running during this part.
            await new SingleServerCosts(paths, requests, rounds).PrintAsync(programs, cancellationToken);
            await new RegionCosts(paths, requests, rounds).PrintAsync(programs, cancellationToken);
        }
        var isComplete = await new RegionCeiling(paths, requests, rounds).PrintAsync(cancellationToken);
        return isComplete ? 0 : 1;
    }
}
