using System.ComponentModel.DataAnnotations;

namespace Millrace.Edge.Http.Serving;

/// <summary>Settings for client connections. Configuration section: <c>Edge:Serving</c>.</summary>
public sealed record ServingOptions : IServerLimits
{
    public const string Section = "Edge:Serving";

    /// <summary>
    /// Maximum number of open connections. Further connections are closed immediately. Range: 1 to 1,000,000. Default:
    /// 10,000.
    /// </summary>
    [Range(1, 1_000_000)]
    public int ConnectionsMax { get; init; } = 10_000;

    /// <summary>
    /// How long an idle connection stays open. Set this higher than the idle timeout of any proxy. Range: 1 s to 1 day.
    /// Default: 130 s, or 65 min if <c>Proxies:Trusted</c> is set.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(130);

    /// <summary>Timeout for receiving the request headers. Range: 1 s to 5 min. Default: 10 s.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:05:00")]
    public TimeSpan HeadersTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Maximum total size of the request headers, in bytes. Range: 1 KiB to 64 KiB. Default: 16 KiB.</summary>
    [Range(1024, 64 * 1024)]
    public int HeaderBytesMax { get; init; } = 16 * 1024;

    /// <summary>
    /// Minimum transfer rate of request and response bodies after the grace period, in bytes per second. Range: 1 to
    /// 1,000,000. Default: 1,000. At that rate, an average 256 KB image would take four minutes, which also exceeds
    /// <c>BodyTimeout</c>.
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
    /// Maximum time to wait for requests in flight after the drain delay. Range: 0 to 10 min. Default: 30 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:10:00")]
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(30);
}
