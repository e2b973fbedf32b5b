using System.CommandLine;

namespace Millrace.Bench.Scale;

/// <summary>Measures whether the cost per request stays constant as the system grows.</summary>
internal static class ScaleCommand
{
    private const int WholeRounds = 5;
    private const int BriefRounds = 2;

    private static readonly (string Name, Func<ScaleRun, CancellationToken, Task> Run)[] Parts =
    [
        ("processors", ProcessorScale.RunAsync), ("workers", WorkerScale.RunAsync),
        ("tenants", TenantScale.RunAsync), ("queue", QueueScale.RunAsync),
    ];

    private static readonly Option<int?> Rounds =
        BenchOptions.CreateCountOption("--rounds", "Number of rounds per size", WholeRounds, BriefRounds);

    private static readonly Option<string[]> Only = new("--part")
    {
        Description = "Run only the named parts. Default: all.",
        AllowMultipleArgumentsPerToken = true,
    };

    public static Command Create()
    {
        const string Text = "Measure CPU time per request as processors, workers, tenants and the backlog increase.";
        Only.AcceptOnlyFromAmong([.. Parts.Select(part => part.Name)]);
        var command = new Command("scale", Text) { Rounds, Only };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var run = new ScaleRun(
            new BenchPaths(BenchOptions.GetRoot(parsed)), BenchOptions.Get(parsed, Rounds, WholeRounds, BriefRounds),
            BenchOptions.IsShort(parsed));
        BenchOptions.PrintTitle("Scale", $"scale --rounds {run.Rounds}{(run.IsShort ? " --short" : "")}");
        var only = parsed.GetValue(Only) ?? [];
        foreach (var (name, part) in Parts)
        {
            if (only.Length == 0 || only.Contains(name)) await part(run, cancellationToken);
        }
    }
}

/// <summary>Settings shared by all parts of the scale benchmark.</summary>
/// <param name="Rounds">Number of rounds per size.</param>
/// <param name="IsShort">Whether to use fewer and smaller sizes.</param>
internal sealed record ScaleRun(BenchPaths Paths, int Rounds, bool IsShort)
{
    public const string Query = "width=300&format=jpeg&quality=80";
    public const int Concurrency = 8;
}
