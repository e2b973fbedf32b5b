using System.ComponentModel.DataAnnotations;

namespace Millrace.Edge.Http.Callers;

/// <summary>Settings for API key authentication. Configuration section: <c>Edge:Keys</c>.</summary>
public sealed record KeyOptions
{
    public const string Section = "Edge:Keys";

    /// <summary>
    /// Number of invalid API keys per minute from one IP address that are rejected with 401. Further invalid keys are
    /// rejected with 429. Valid keys from the same address still work. Range: 1 to 100,000. Default: 30.
    /// </summary>
    [Range(1.0, 100_000)] public double WrongPerMinute { get; init; } = 30;

    /// <summary>Burst size of the limit on invalid API keys. Range: 1 to 100,000. Default: 20.</summary>
    [Range(1, 100_000)] public int WrongAtOnce { get; init; } = 20;
}
