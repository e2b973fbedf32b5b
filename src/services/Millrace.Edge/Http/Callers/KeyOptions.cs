using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;

namespace Millrace.Edge.Http.Callers;

/// <summary>How keys are taken. Configuration section <c>Edge:Keys</c>.</summary>
public sealed record KeyOptions
{
    /// <summary>
    /// Wrong keys a minute from one address that get 401; further ones get 429. Known keys from that address are still
    /// served. 1 to 100,000; default 30.
    /// </summary>
    [Range(1.0, 100_000)] public double WrongPerMinute { get; init; } = 30;

    /// <summary>Burst size of that limit. 1 to 100,000; default 20.</summary>
    [Range(1, 100_000)] public int WrongAtOnce { get; init; } = 20;
}

/// <summary>Checks <see cref="KeyOptions"/> before the host serves.</summary>
[OptionsValidator]
internal sealed partial class KeyOptionsValidator : IValidateOptions<KeyOptions>;
