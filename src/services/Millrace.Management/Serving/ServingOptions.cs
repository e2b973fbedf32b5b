using System.ComponentModel.DataAnnotations;

namespace Millrace.Management.Serving;

/// <summary>
/// HTTP server settings for the management service. Configuration section: <c>Management:Serving</c>.
/// </summary>
public sealed record ServingOptions : IServerLimits
{
    public const string Section = "Management:Serving";

    /// <summary>
    /// Maximum number of open connections. Each edge uses two or three. Additional connections are closed immediately.
    /// Range: 1 to 100,000. Default: 2,000.
    /// </summary>
    [Range(1, 100_000)]
    public int ConnectionsMax { get; init; } = 2_000;

    /// <summary>
    /// Timeout for idle connections. Must be longer than the idle timeout of any reverse proxy. Range: 1 s to 1 day.
    /// Default: 130 s, or 65 min if <c>Proxies:Trusted</c> is set.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(130);

    /// <summary>Timeout for receiving the request headers. Range: 1 s to 5 min. Default: 10 s.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:05:00")]
    public TimeSpan HeadersTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Minimum transfer rate for request and response bodies, in bytes per second. Range: 1 to 1,000,000. Default:
    /// 1,000.
    /// </summary>
    [Range(1, 1_000_000)]
    public int BytesPerSecondMin { get; init; } = 1_000;

    /// <summary>
    /// Grace period before the minimum transfer rate is enforced. Range: 1.1 s to 1 min. Default: 5 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01.1", "00:01:00")]
    public TimeSpan RateGrace { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long the server continues to accept requests after a shutdown signal while reporting that it is not ready.
    /// Must be longer than load balancers need to detect the change. Range: 0 to 1 min. Default: 5 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:01:00")]
    public TimeSpan DrainDelay { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Time allowed for in-flight requests to finish after the drain delay. Range: 0 to 5 min. Default: 10 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:05:00")]
    public TimeSpan StopTimeout { get; init; } = TimeSpan.FromSeconds(10);
}
