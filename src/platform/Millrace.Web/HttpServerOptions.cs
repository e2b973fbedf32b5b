using System.ComponentModel.DataAnnotations;

namespace Millrace.Web;

/// <summary>The connection and shutdown settings that the edge and the management service share.</summary>
public abstract record HttpServerOptions
{
    /// <summary>Maximum number of open connections. Each server defines its own range and default.</summary>
    public abstract int ConnectionsMax { get; init; }

    /// <summary>
    /// How long an idle connection stays open. Set this higher than the idle timeout of any proxy. Range: 1 s to 1 day.
    /// Default: 130 s, or 65 min if <c>Proxies:Trusted</c> is set.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(130);

    /// <summary>Timeout for receiving the request headers. Range: 1 s to 5 min. Default: 10 s.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:05:00")]
    public TimeSpan HeadersTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Minimum transfer rate of request and response bodies after the grace period, in bytes per second. Range: 1 to
    /// 1,000,000. Default: 1,000.
    /// </summary>
    [Range(1, 1_000_000)]
    public int BytesPerSecondMin { get; init; } = 1_000;

    /// <summary>
    /// Grace period before the minimum transfer rate is enforced. Kestrel checks the rate once per second. Range: 1.1 s
    /// to 1 min. Default: 5 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01.1", "00:01:00")]
    public TimeSpan RateGrace { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long the server keeps accepting requests after the shutdown signal while the readiness check fails. Set this
    /// higher than the load balancer's check interval multiplied by its failure threshold. Ctrl-C skips the delay.
    /// Range: 0 to 1 min. Default: 5 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:01:00")]
    public TimeSpan DrainDelay { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Returns the durations of a graceful shutdown. The timeout for requests in flight is not declared in this class,
    /// because the setting has a different name in each server.
    /// </summary>
    public abstract DrainTimes GetDrainTimes();
}
