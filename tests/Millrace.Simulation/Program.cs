using System.Globalization;
using Millrace.Simulation;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.Load;

if (SimulationArguments.Parse(args) is not { } requested)
{
    await Console.Error.WriteLineAsync(SimulationArguments.Usage);
    return 2;
}
if (requested.Load is { } load) return LoadReport.Run(load, Console.Out) ? 0 : 1;
if (requested.Seed is { } seed)
{
    await Console.Out.WriteLineAsync(SeedReport.Create(seed, requested.Bug, int.MaxValue));
    return SeedRun.Run(seed, requested.Bug).Broken is null ? 0 : 1;
}
var start = TimeProvider.System.GetTimestamp();
var result = Sweep.Run(requested.First, requested.Seeds, requested.Bug, CancellationToken.None);
var took = TimeProvider.System.GetElapsedTime(start);
await Console.Out.WriteLineAsync(result.FormatSummary(requested.First, took));
if (result.Failed is not { } failed) return 0;
await Console.Out.WriteLineAsync(SeedReport.Create(failed.Seed, requested.Bug));
return 1;

/// <summary>The parsed command line.</summary>
internal sealed record SimulationArguments
{
    /// <summary>The usage text.</summary>
    public static string Usage { get; } = """
        ./dev simulate --load target         Run a region at 10,000 requests per second, with three faults.
        ./dev simulate --load cost           Compare the CPU time per request at 100 and 10,000 requests per second.
        ./dev simulate --load mechanisms     Switch off each mechanism for late tickets and slow workers.
        ./dev simulate                       Run seeds 1 to 10,000.
        ./dev simulate --seed N              Run one seed and print its full trace.
        ./dev simulate --first N --seeds N   Run a different range of seeds.
          --bug NAME                         Plant one of these bugs:
        """ + " " + string.Join(", ", Enum.GetNames<PlantedBug>().Skip(1));

    public int? Seed { get; init; }

    public int First { get; init; } = Sweep.FirstSeed;

    public int Seeds { get; init; } = Sweep.Seeds;

    public PlantedBug Bug { get; init; }

    public LoadKind? Load { get; init; }

    /// <summary>Parses the arguments, or returns null if they are invalid.</summary>
    public static SimulationArguments? Parse(string[] words)
    {
        var requested = new SimulationArguments();
        foreach (var pair in words.Chunk(2))
        {
            if (pair.Length < 2 || requested.With(pair[0], pair[1]) is not { } next) return null;
            requested = next;
        }
        return requested;
    }

    private static T? ParseName<T>(string name)
        where T : struct, Enum =>
        Enum.TryParse<T>(name, ignoreCase: true, out var value) && Enum.IsDefined(value) ? value : null;

    private SimulationArguments? With(string option, string value) => option switch
    {
        "--bug" => ParseName<PlantedBug>(value) is { } bug ? this with { Bug = bug } : null,
        "--load" => ParseName<LoadKind>(value) is { } load ? this with { Load = load } : null,
        _ => WithNumber(option, value),
    };

    private SimulationArguments? WithNumber(string option, string value)
    {
        if (!int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var number)) return null;
        return option switch
        {
            "--seed" => this with { Seed = number },
            "--first" => this with { First = number },
            "--seeds" => this with { Seeds = number },
            _ => null,
        };
    }
}
