using System.ComponentModel.DataAnnotations;

namespace Millrace.Edge.Internal;

/// <summary>
/// Settings for the internal listener, which serves workers and operators separately from the public API. Configuration
/// section: <c>Edge:Internal</c>.
/// </summary>
public sealed record InternalOptions
{
    public const string Section = "Edge:Internal";

    /// <summary>
    /// Semicolon-separated URLs of the internal listener. HTTPS requires a certificate. A configured value is ignored:
    /// <c>millrace edge</c> always sets it from <c>--internal-urls</c> (default: <c>http://127.0.0.1:9000</c>), and
    /// <c>millrace serve</c> always listens on a random loopback port.
    /// </summary>
    public string Urls { get; init; } = "";

    /// <summary>
    /// URL that workers use to reach this edge, which is included in every ticket. The <c>--advertise</c> option of
    /// <c>millrace edge</c> overrides this setting. Default: the bound address of the first entry in
    /// <see cref="Urls"/>. Required if that entry is a wildcard address. An IPv6 address needs no brackets if a port
    /// follows it.
    /// </summary>
    public string Advertised { get; init; } = "";

    /// <summary>
    /// Path of the file that contains the cluster secret, which all edges and workers share. The first line is the
    /// secret and must have at least 16 characters. During rotation, a second secret on the next line is also accepted.
    /// A configured value is ignored: <c>millrace edge</c> always sets it from <c>--secret-file</c>, and <c>millrace
    /// serve</c> always uses a file that it generates in its data directory.
    /// </summary>
    public string SecretFile { get; init; } = "";

    /// <summary>
    /// Path of the PEM file that contains the server certificate for HTTPS. Set the private key in
    /// <see cref="CertificateKey"/>.
    /// </summary>
    public string Certificate { get; init; } = "";

    /// <summary>Path of the PEM file that contains the private key of the server certificate.</summary>
    public string CertificateKey { get; init; } = "";

    /// <summary>
    /// Path of the PEM file of the certificate authority that signs worker certificates. If set, every HTTPS client
    /// must present a certificate signed by this authority.
    /// </summary>
    public string ClientAuthority { get; init; } = "";

    /// <summary>Interval between pings on an idle worker session. Range: 50 ms to 1 min. Default: 1 s.</summary>
    [Range(typeof(TimeSpan), "00:00:00.050", "00:01:00")]
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Time to wait for a ping response before the worker is considered lost. Range: 50 ms to 1 min. Default: 3 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.050", "00:01:00")]
    public TimeSpan PingTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Time to wait for a worker's hello message on a new session. Range: 100 ms to 1 min. Default: 5 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:01:00")]
    public TimeSpan HelloTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Interval at which each worker is sent its speed relative to other workers, if the value has changed. Range: 100
    /// ms to 10 min. Default: 2 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:10:00")]
    public TimeSpan PaceInterval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Maximum size of a result image, in bytes. Range: 1 KiB to 1 GiB. Default: 256 MiB, which matches the kernel's
    /// limit.
    /// </summary>
    [Range(1L << 10, 1L << 30)]
    public long ResultBytesMax { get; init; } = 256L << 20;

    /// <summary>
    /// Maximum number of concurrent connections from workers and operators. Range: 1 to 100,000. Default: 5,000.
    /// </summary>
    [Range(1, 100_000)]
    public int ConnectionsMax { get; init; } = 5_000;
}
