using System.Globalization;
using System.Text.Json.Serialization;
using Millrace.Drills.Checkers;

namespace Millrace.Drills.Running;

/// <summary>The result of a drill run.</summary>
/// <param name="Promise">The guarantee that the drill tests.</param>
/// <param name="EndedAt">Wall-clock time at which the run ended.</param>
/// <param name="State">Whether the guarantee held.</param>
/// <param name="Rulings">The result of each check.</param>
/// <param name="Phases">Conversion statistics before, during and after the faults.</param>
internal sealed record DrillVerdict(
    string Name, string Promise, int Seed, DateTimeOffset EndedAt, CheckState State,
    IReadOnlyList<CheckResult> Rulings, IReadOnlyList<Phase> Phases)
{
    /// <summary>Number of faults that demonstrably took effect.</summary>
    public int FaultEvents { get; init; }

    /// <summary>The requested duration, or 0 if the drill has a fixed sequence of faults.</summary>
    public double Minutes { get; init; }

    /// <summary>The command line that reproduces this run.</summary>
    [JsonIgnore]
    public string ReproCommand => FormatCommand(Name, Seed, Minutes);

    /// <summary>The longest time without a successful conversion, or null if none succeeded.</summary>
    public double? LongestGapSeconds { get; init; }

    /// <summary>The history that was checked.</summary>
    [JsonIgnore]
    public HistoryIndex? Facts { get; init; }

    [JsonIgnore]
    public bool Passed => State is CheckState.Holds;

    /// <summary>Returns the command line that reproduces a run.</summary>
    public static string FormatCommand(string name, int seed, double minutes) => string.Create(
        CultureInfo.InvariantCulture,
        $"./dev drill {name} --seed {seed}{(minutes > 0 ? $" --minutes {minutes:0.#}" : "")}");

    /// <summary>The state as "passed", "failed" or "unknown".</summary>
    [JsonIgnore]
    public string StateText => State switch
    {
        CheckState.Holds => "passed",
        CheckState.Broken => "failed",
        _ => "unknown",
    };
}
