using System.ComponentModel;
using Millrace.Core.Identity;

namespace Millrace.Edge.Preparation;

/// <summary>A request to cache the results of one version of an original.</summary>
/// <param name="Entries">The options of each image URL.</param>
internal sealed record PreparationOrder(Caller Caller, string Path, Guid Version, IReadOnlyList<string> Entries)
{
    /// <summary>How long to wait for the conversions.</summary>
    public TimeSpan Wait { get; init; }

    /// <summary>Whether to only count the conversions.</summary>
    public bool IsDryRun { get; init; }
}

/// <summary>The state of a preparation.</summary>
/// <param name="Conversions">The number of conversions that were submitted, or that a dry run would submit.</param>
internal sealed record PreparationResult(int Conversions, IReadOnlyList<EntryResult> Entries)
{
    /// <summary>The reasons to repeat the preparation. Empty if every entry has its final result.</summary>
    public IEnumerable<Problem> Delays =>
        Entries.SelectMany(entry => entry.Problems).Where(problem => problem.RetryAfter is not null);

    public static PreparationResult Failed(IReadOnlyList<string> entries, Problem problem) =>
        new(0, [.. entries.Select(options => new EntryResult(options, [], [problem]))]);

    public IReadOnlyList<PreparedSizeDto> ToDto() => [.. Entries.Select(entry => entry.ToDto())];
}

/// <param name="Formats">The formats that are cached.</param>
/// <param name="Problems">The errors of the other formats.</param>
internal sealed record EntryResult(string Options, IReadOnlyList<string> Formats, IReadOnlyList<Problem> Problems)
{
    public PreparedSizeDto ToDto() => new(Options, Formats)
    {
        Problem = Problems is [var first, ..] ? new(first.Kind.Type, first.Detail) : null,
    };
}

internal sealed record PreparedSizeDto(
    [property: Description("The entry of prepare.")] string Options,
    [property: Description("The formats that are cached, such as webp.")] IReadOnlyList<string> Formats)
{
    [Description("The error. Included only if at least one format is not cached.")]
    public PreparationProblem? Problem { get; init; }
}

internal sealed record PreparationProblem(
    [property: Description("A stable URI that identifies the error type.")] string Type, string Detail);
