using System.ComponentModel.DataAnnotations;

namespace Millrace.Worker.Edges;

/// <summary>
/// Settings for a worker's connections to remote edges, from the configuration section <c>Worker:Edges</c>.
/// </summary>
public sealed record EdgeLinkOptions
{
    public const string Section = "Worker:Edges";

    /// <summary>
    /// Path of the file whose first line is the cluster secret. The secret must have at least 16 characters and be the
    /// same on every edge and worker. A configured value is ignored: <c>millrace worker</c> always sets it from the
    /// required option <c>--secret-file</c>.
    /// </summary>
    [Required] public string SecretPath { get; init; } = "";

    /// <summary>
    /// Path of this worker's client certificate in PEM format. If not set, no client certificate is sent.
    /// </summary>
    public string? CertificatePath { get; init; }

    /// <summary>
    /// Path of the client certificate's private key in PEM format. If not set, the key is read from the certificate
    /// file.
    /// </summary>
    public string? KeyPath { get; init; }

    /// <summary>
    /// Path of a PEM file with the CA certificates used to verify edges. If not set, the system trust store is used. If
    /// this setting or a client certificate is configured, the worker connects to edges only over TLS.
    /// </summary>
    public string? AuthorityPath { get; init; }

    /// <summary>Maximum number of edges with which the worker has sessions. Range: 1 to 10,000. Default: 256.</summary>
    [Range(1, 10_000)] public int EdgesMax { get; init; } = 256;

    /// <summary>
    /// Maximum number of connections per edge for fetching source images and delivering results. Range: 1 to 1,000.
    /// Default: 64.
    /// </summary>
    [Range(1, 1_000)] public int ConnectionsMax { get; init; } = 64;

    /// <summary>
    /// Timeout for connecting to an edge. A conversion waits twice this time for a new session. Range: 10 ms to 1
    /// minute. Default: 1 second.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:01:00")]
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Total timeout for fetching a source image or delivering a result. Range: 100 ms to 5 minutes. Default: 10
    /// seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:05:00")]
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Interval between WebSocket pings on a session. Range: 10 ms to 1 minute. Default: 1 second.</summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:01:00")]
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Timeout for a ping response or for sending a message, after which the worker tries to replace the session.
    /// Range: 10 ms to 1 minute. Default: 3 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:01:00")]
    public TimeSpan PingTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Time without tickets from an edge after which its session is closed. Range: 1 second to 1 day. Default: 10
    /// minutes.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromMinutes(10);
}
