using System.Globalization;
using Millrace.Simulation;
using Millrace.Simulation.Bugs;

if (Requested.Read(args) is not { } requested)
{
    await Console.Error.WriteLineAsync(Requested.Usage);
    return 2;
}
if (requested.Seed is { } seed)
{
    await Console.Out.WriteLineAsync(SeedReport.Of(seed, requested.Bug, int.MaxValue));
    return SeedRun.Of(seed, requested.Bug).Broken is null ? 0 : 1;
}
var start = TimeProvider.System.GetTimestamp();
var result = Sweep.Run(requested.First, requested.Seeds, requested.Bug, CancellationToken.None);
var took = TimeProvider.System.GetElapsedTime(start);
await Console.Out.WriteLineAsync(result.Tell(requested.First, took));
if (result.Failed is not { } failed) return 0;
await Console.Out.WriteLineAsync(SeedReport.Of(failed.Seed, requested.Bug));
return 1;

/// <summary>What the command line asks for.</summary>
internal sealed record Requested
{
    /// <summary>How to ask.</summary>
    public static string Usage { get; } = """
        ./dev simulate                       10,000 seeds from 1
        ./dev simulate --seed N              one seed, with its whole trace
        ./dev simulate --first N --seeds N   other seeds, or more of them
          --bug NAME                         with a planted bug:
        """ + " " + string.Join(", ", Enum.GetNames<PlantedBug>().Skip(1));

    public int? Seed { get; init; }

    public int First { get; init; } = Sweep.FirstSeed;

    public int Seeds { get; init; } = Sweep.Seeds;

    public PlantedBug Bug { get; init; }

    /// <returns>Null when it asks for something else.</returns>
    public static Requested? Read(string[] words)
    {
        var requested = new Requested();
        foreach (var pair in words.Chunk(2))
        {
            if (pair.Length < 2 || requested.With(pair[0], pair[1]) is not { } next) return null;
            requested = next;
        }
        return requested;
    }

    private Requested? With(string option, string value)
    {
        if (option == "--bug")
            return Enum.TryParse<PlantedBug>(value, ignoreCase: true, out var bug) ? this with { Bug = bug } : null;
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
