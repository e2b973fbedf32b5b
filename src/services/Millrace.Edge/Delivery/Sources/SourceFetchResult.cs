using Microsoft.AspNetCore.Http;
using Millrace.Edge.Http.Uploads;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// What came of asking for a source: its bytes, a problem, or neither when it is as it was known.
/// </summary>
/// <param name="Upload">The bytes; the receiver disposes them.</param>
/// <param name="Version">Which bytes they are, as the source reports.</param>
/// <param name="Problem">Why there are none.</param>
internal readonly record struct SourceFetchResult(Upload? Upload, SourceVersion Version, Problem? Problem)
{
    /// <summary>There is no picture.</summary>
    public static SourceFetchResult FromProblem(Problem problem) => new(null, SourceVersion.None, problem);

    /// <summary>Whether its server did answer, that there is no picture.</summary>
    public bool IsFinal { get; init; }

    /// <summary>Whether it could not be asked, so that what was known of it may still hold.</summary>
    public bool IsUnavailable => !IsFinal
        && Problem?.Kind.Status is StatusCodes.Status502BadGateway or StatusCodes.Status504GatewayTimeout;

    /// <summary>Whether it has no picture any more that could be shown.</summary>
    public bool IsGone => IsFinal || Problem?.Kind.Status < StatusCodes.Status500InternalServerError;

    /// <summary>It is as it was.</summary>
    public static SourceFetchResult Unchanged(SourceVersion version) => new(null, version, null);
}

/// <summary>What a source says of itself beside its bytes.</summary>
internal sealed record SourceVersion
{
    /// <summary>Nothing.</summary>
    public static SourceVersion None { get; } = new();

    /// <summary>Its validator, as the source writes it; null: it has none.</summary>
    public string? Tag { get; init; }

    /// <summary>When it was changed last; null: it does not say.</summary>
    public DateTimeOffset? ModifiedAt { get; init; }

    /// <summary>Its own Cache-Control; null: it has none.</summary>
    public string? CacheControl { get; init; }

    /// <summary>When it said this, by our clock; null: it has not.</summary>
    public DateTimeOffset? SaidAt { get; init; }

    /// <summary>Its media type, as the source says; null: it does not.</summary>
    public string? MediaType { get; init; }

    /// <summary>Whether it can be asked whether this still holds.</summary>
    public bool CanBeAskedFor => Tag is not null || ModifiedAt is not null;
}
