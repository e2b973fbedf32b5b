using System.ComponentModel.DataAnnotations;

namespace Millrace.Management.Serving;

/// <summary>
/// HTTP server settings for the management service. Configuration section: <c>Management:Serving</c>.
/// </summary>
public sealed record ServingOptions : HttpServerOptions
{
    public const string Section = "Management:Serving";

    /// <summary>
    /// Maximum number of open connections. Each edge uses two or three. Additional connections are closed immediately.
    /// Range: 1 to 100,000. Default: 2,000.
    /// </summary>
    [Range(1, 100_000)]
    public override int ConnectionsMax { get; init; } = 2_000;

    /// <summary>
    /// Time allowed for in-flight requests to finish after the drain delay. Range: 0 to 5 min. Default: 10 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:05:00")]
    public TimeSpan StopTimeout { get; init; } = TimeSpan.FromSeconds(10);

    public override DrainTimes GetDrainTimes() => new(DrainDelay, StopTimeout);
}
