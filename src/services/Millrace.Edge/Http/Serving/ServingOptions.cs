using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;

namespace Millrace.Edge.Http.Serving;

/// <summary>How connections are treated. Configuration section <c>Edge:Serving</c>.</summary>
public sealed record ServingOptions : IServerLimits
{
    /// <summary>Open connections. 1 to 1,000,000; default 10,000. What comes beyond is closed at once.</summary>
    [Range(1, 1_000_000)]
    public int ConnectionsMax { get; init; } = 10_000;

    /// <summary>
    /// How long an idle connection is kept: longer than a proxy keeps it. 1 s to a day; default 130 s, and 65 min where
    /// <c>Proxies:Trusted</c> names proxies.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(130);

    /// <summary>How long a client may take to send its headers. 1 s to 5 min; default 10 s.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:05:00")]
    public TimeSpan HeadersTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Bytes of all request headers together. 1 to 64 KiB; default 16 KiB.</summary>
    [Range(1024, 64 * 1024)]
    public int HeaderBytesMax { get; init; } = 16 * 1024;

    /// <summary>
    /// Slowest rate of a body or an answer, bytes a second, once the grace is over. 1 to 1,000,000; default 1,000: the
    /// mean image of 256 KB would take four minutes, which <c>BodyTimeout</c> does not allow either.
    /// </summary>
    [Range(1, 1_000_000)]
    public int BytesPerSecondMin { get; init; } = 1_000;

    /// <summary>
    /// How long a slow start is tolerated. 1.1 s (Kestrel looks once a second) to 1 min; default 5 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01.1", "00:01:00")]
    public TimeSpan RateGrace { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long requests are still served after the signal to stop, while readiness says no: longer than balancers take
    /// to notice, which is the time between two of their checks, times the failures that they want to see. 0 to 1 min;
    /// default 5 s. Ctrl-C ends it.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:01:00")]
    public TimeSpan DrainDelay { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long requests in flight may take to end after that. 0 to 10 min; default 30 s.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:10:00")]
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(30);
}

/// <summary>Checks <see cref="ServingOptions"/> before the host serves.</summary>
[OptionsValidator]
internal sealed partial class ServingOptionsValidator : IValidateOptions<ServingOptions>;
