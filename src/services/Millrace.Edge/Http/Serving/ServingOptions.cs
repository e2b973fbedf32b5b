using System.ComponentModel.DataAnnotations;

namespace Millrace.Edge.Http.Serving;

/// <summary>Settings for client connections. Configuration section: <c>Edge:Serving</c>.</summary>
public sealed record ServingOptions : HttpServerOptions
{
    public const string Section = "Edge:Serving";

    /// <summary>
    /// Maximum number of open connections. Further connections are closed immediately. Range: 1 to 1,000,000. Default:
    /// 10,000.
    /// </summary>
    [Range(1, 1_000_000)]
    public override int ConnectionsMax { get; init; } = 10_000;

    /// <summary>Maximum total size of the request headers, in bytes. Range: 1 KiB to 64 KiB. Default: 64 KiB.</summary>
    [Range(1024, 64 * 1024)]
    public int HeaderBytesMax { get; init; } = 64 * 1024;

    /// <summary>
    /// Maximum time to wait for requests in flight after the drain delay. Range: 0 to 10 min. Default: 30 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:10:00")]
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(30);

    public override DrainTimes GetDrainTimes() => new(DrainDelay, DrainTimeout);
}
