using System.ComponentModel.DataAnnotations;

namespace Millrace.Edge.Http.Health;

/// <summary>Settings for the health checks. Configuration section: <c>Edge:Health</c>.</summary>
public sealed record HealthOptions
{
    public const string Section = "Edge:Health";

    /// <summary>
    /// Additional path of the liveness check, for example <c>/healthz</c>. Like <c>/health</c>, the path is served with
    /// and without <c>Pictures:Url:PathPrefix</c>. Default: none.
    /// </summary>
    [RegularExpression("(/[^/?#]+)+", ErrorMessage = "{0} must be a path without a trailing slash, such as /healthz")]
    public string Path { get; init; } = "";

    /// <summary>
    /// Maximum time that conversions can be in flight without any finishing before the edge reports that it is not
    /// ready. Range: 1 s to 10 min. Default: 15 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:10:00")]
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Timeout for the test conversion of the readiness check. Range: 10 ms to 1 min. Default: 2 s.</summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:01:00")]
    public TimeSpan TrialTimeout { get; init; } = TimeSpan.FromSeconds(2);
}
