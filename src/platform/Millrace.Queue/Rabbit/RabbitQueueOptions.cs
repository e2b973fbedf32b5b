using System.ComponentModel.DataAnnotations;
using Millrace.Core.Cells;

namespace Millrace.Queue.Rabbit;

/// <summary>
/// RabbitMQ connection and queue settings, from the configuration section <c>Queue:Rabbit</c>. All edges and workers in
/// a region must use the same <see cref="Cells"/>, <see cref="QueuePrefix"/>, queue length limits and
/// <see cref="DeliveryLimit"/>.
/// </summary>
public sealed record RabbitQueueOptions : IValidatableObject
{
    public const string Section = "Queue:Rabbit";

    /// <summary>The environment variable that provides the user name if <see cref="UserFile"/> is not set.</summary>
    public const string UserVariable = "MILLRACE_RABBIT_USER";

    /// <summary>The environment variable that provides the password if <see cref="PasswordFile"/> is not set.</summary>
    public const string PasswordVariable = "MILLRACE_RABBIT_PASSWORD";

    internal const int NodesMax = 16;

    /// <summary>
    /// URLs of all RabbitMQ nodes, without credentials: <c>amqp://host:5672</c>, or <c>amqps://host:5671</c> for TLS.
    /// Specify 1 to 16 nodes.
    /// </summary>
    [MinLength(1), MaxLength(NodesMax)] public IReadOnlyList<Uri> Nodes { get; init; } = [];

    /// <summary>
    /// Path of a file that contains the user name. The file is read on every connection attempt. If not set, the
    /// environment variable <c>MILLRACE_RABBIT_USER</c> is used.
    /// </summary>
    public string? UserFile { get; init; }

    /// <summary>
    /// Path of a file that contains the password. The file is read on every connection attempt. If not set, the
    /// environment variable <c>MILLRACE_RABBIT_PASSWORD</c> is used.
    /// </summary>
    public string? PasswordFile { get; init; }

    /// <summary>RabbitMQ virtual host. Default: <c>/</c>.</summary>
    [Required, StringLength(255)] public string VirtualHost { get; init; } = "/";

    /// <summary>
    /// Path of a PEM file with the CA certificates used to verify the nodes. If not set, the system trust store is
    /// used.
    /// </summary>
    public string? CaFile { get; init; }

    /// <summary>Path of the client certificate in PEM format. If not set, no client certificate is sent.</summary>
    public string? ClientCertificateFile { get; init; }

    /// <summary>
    /// Path of the client certificate's private key in PEM format. Required if a client certificate is set.
    /// </summary>
    public string? ClientKeyFile { get; init; }

    /// <summary>
    /// Server name expected in the nodes' TLS certificates. If not set, each node's host name is used.
    /// </summary>
    public string? ServerName { get; init; }

    /// <summary>Number of cells (queue partitions) in the region. Range: 1 to 256. Default: 4.</summary>
    [Range(1, CellSelector.CellsMax)] public int Cells { get; init; } = 4;

    /// <summary>Prefix of all queue names. The cell and lane are appended to it. Default: <c>millrace.v1</c>.</summary>
    [Required, RegularExpression("[A-Za-z0-9._-]{1,100}")] public string QueuePrefix { get; init; } = "millrace.v1";

    /// <summary>Maximum length of each cell's interactive queue. Range: 1 to 10,000,000. Default: 20,000.</summary>
    [Range(1, 10_000_000)] public int InteractiveMax { get; init; } = 20_000;

    /// <summary>Maximum length of each cell's heavy queue. Range: 1 to 10,000,000. Default: 5,000.</summary>
    [Range(1, 10_000_000)] public int HeavyMax { get; init; } = 5_000;

    /// <summary>Maximum length of each cell's bulk queue. Range: 1 to 10,000,000. Default: 1,000,000.</summary>
    [Range(1, 10_000_000)] public int BulkMax { get; init; } = 1_000_000;

    /// <summary>Maximum length of each cell's webhook queue. Range: 1 to 10,000,000. Default: 100,000.</summary>
    [Range(1, 10_000_000)] public int WebhookMax { get; init; } = 100_000;

    /// <summary>
    /// Maximum length of the dead-letter queue. When it is full, workers requeue messages instead of dead-lettering
    /// them. Range: 1 to 10,000,000. Default: 100,000.
    /// </summary>
    [Range(1, 10_000_000)] public int DeadMax { get; init; } = 100_000;

    /// <summary>
    /// Number of deliveries after which a worker moves a ticket to the dead-letter queue. The broker's own delivery
    /// limit is set to twice this value. This is only a safety net, because the poison ledger handles poison images.
    /// Range: 5 to 1,000. Default: 20.
    /// </summary>
    [Range(5, 1_000)] public int DeliveryLimit { get; init; } = 20;

    /// <summary>
    /// Timeout for establishing a connection, including the AMQP handshake. Range: 0.5 to 60 seconds. Default: 5
    /// seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.500", "00:01:00")]
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Maximum backoff between attempts to reconnect to a node. Range: 0.1 seconds to 5 minutes. Default: 2 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:05:00")]
    public TimeSpan ReconnectMax { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// AMQP heartbeat timeout to request. The connections to a node that does not respond for this long are closed. The
    /// RabbitMQ documentation warns that values below 5 seconds cause false positives. Range: 1 to 60 seconds. Default:
    /// 5 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:01:00")]
    public TimeSpan Heartbeat { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Time to wait for a publisher confirm before the ticket is republished through another node. The wait is longer
    /// while confirms are late on every node. Range: 0.1 to 30 seconds. Default: 1.5 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:00:30")]
    public TimeSpan ConfirmTimeout { get; init; } = TimeSpan.FromSeconds(1.5);

    /// <summary>Timeout for all other AMQP operations. Range: 0.5 to 60 seconds. Default: 5 seconds.</summary>
    [Range(typeof(TimeSpan), "00:00:00.500", "00:01:00")]
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Maximum number of unsent or unconfirmed tickets per queue and node. Further tickets are rejected as if the queue
    /// were full. Range: 1 to 65,536. Default: 2,048.
    /// </summary>
    [Range(1, 65_536)] public int InFlightMax { get; init; } = 2_048;

    /// <summary>
    /// Interval at which queue depths are polled. Idle queues, except interactive ones, are polled every fourth time.
    /// Range: 0.1 to 60 seconds. Default: 1 second.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:01:00")]
    public TimeSpan HealthInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Time without deliveries after which a consumer switches to another node. This recovers messages from a node
    /// whose queue replica is down, because such a node drops deliveries until the consumer disconnects. Range: 2
    /// seconds to 1 hour. Default: 20 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:02", "01:00:00")]
    public TimeSpan SilenceMax { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// A shorter <c>SilenceMax</c> for a consumer of interactive conversions that has received one within that time.
    /// It lets dropped conversions reach a worker before their deadline. Range: 2 seconds to 1 hour. Default: 3
    /// seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:02", "01:00:00")]
    public TimeSpan ActiveSilenceMax { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Maximum time that a busy worker keeps a prefetched ticket before it requeues the ticket. Keep this well below
    /// the broker's <c>consumer_timeout</c>. Range: 100 ms to 1 h. Default: 10 min.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "01:00:00")]
    public TimeSpan BufferMax { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Retention time of the poison ledger stream. Range: 1 hour to 30 days. Default: 25 hours, which is longer than
    /// the 24 hours for which a crash counts against an image.
    /// </summary>
    [Range(typeof(TimeSpan), "01:00:00", "30.00:00:00")]
    public TimeSpan PoisonAge { get; init; } = TimeSpan.FromHours(25);

    /// <summary>
    /// Maximum size of the poison ledger stream, in bytes. The oldest entries are discarded first. Range: 1 MiB to 1
    /// TiB. Default: 64 MiB (about 150,000 recorded crashes).
    /// </summary>
    [Range(1L << 20, 1L << 40)] public long PoisonBytesMax { get; init; } = 64L << 20;

    /// <summary>
    /// Time for which the poison ledger stream must be unreadable, while all nodes are connected, before a process
    /// checks whether the stream is damaged and replaces it. Range: 1 second to 30 days. Default: 30 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "30.00:00:00")]
    public TimeSpan PoisonRepairAfter { get; init; } = TimeSpan.FromSeconds(30);

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        foreach (var node in Nodes)
        {
            if (!node.IsAbsoluteUri || node.Scheme is not ("amqp" or "amqps") || node.AbsolutePath.Length > 1)
            {
                yield return new(
                    $"Nodes: '{FormatWithoutCredentials(node)}' must have the form amqp://host:port or "
                        + $"amqps://host:port.");
            }
            else if (node.UserInfo.Length > 0)
            {
                yield return new(
                    $"Nodes: '{FormatWithoutCredentials(node)}' contains credentials. Use UserFile and PasswordFile.");
            }
        }
        if ((ClientCertificateFile is null) != (ClientKeyFile is null))
            yield return new("ClientCertificateFile and ClientKeyFile must be set together.");
    }

    private static string FormatWithoutCredentials(Uri node) =>
        node.IsAbsoluteUri ? $"{node.Scheme}://{node.Authority}" : "relative";
}
