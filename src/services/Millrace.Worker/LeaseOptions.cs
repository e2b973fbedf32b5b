using System.ComponentModel.DataAnnotations;

namespace Millrace.Worker;

/// <summary>A worker's settings for leased tickets, from the configuration section <c>Worker:Leases</c>.</summary>
public sealed record LeaseOptions
{
    public const string Section = "Worker:Leases";

    /// <summary>
    /// Display name of the worker. The <c>--name</c> option of <c>millrace worker</c> overrides this setting. Length: 1
    /// to 64 characters. Default: the machine name.
    /// </summary>
    [Required, StringLength(64, MinimumLength = 1)] public string Name { get; init; } = Environment.MachineName;

    /// <summary>
    /// Number of deliveries after which a ticket is no longer requeued. The ticket is then dropped if its edge is
    /// unreachable, or rejected if the quarantine queue is full. Range: 1 to 100. Default: 5.
    /// </summary>
    [Range(1, 100)] public int DeliveriesMax { get; init; } = 5;

    /// <summary>
    /// Redelivery delay for a ticket whose edge is recording a crash or prefers another worker, with ±50% jitter.
    /// Range: 10 ms to 1 minute. Default: 300 ms.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:01:00")]
    public TimeSpan LaterDelay { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// Redelivery delay for a ticket when its edge is unresponsive or the quarantine queue is full, with ±50% jitter.
    /// Range: 10 ms to 1 minute. Default: 1 second.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:01:00")]
    public TimeSpan UnreachableDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Redelivery delay for a ticket in a lane that this worker does not process, with ±50% jitter. Range: 1 second to
    /// 1 hour. Default: 30 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "01:00:00")]
    public TimeSpan ForeignDelay { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Maximum time that a ticket waits for a kernel on this worker before it is requeued, excluding the time to fetch
    /// the source image. This prevents a worker with stalled kernels from holding a ticket past its deadline. Range: 10
    /// ms to 1 minute. Default: 2 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:01:00")]
    public TimeSpan TurnPatience { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Maximum time that a response is delayed while a kernel crash is written to the poison ledger. Range: 10 ms to 1
    /// minute. Default: 5 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:01:00")]
    public TimeSpan StrikeTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Maximum number of crash records buffered in memory while the poison ledger is unavailable. Range: 1 to 100,000.
    /// Default: 1,000.
    /// </summary>
    [Range(1, 100_000)] public int PendingStrikesMax { get; init; } = 1_000;

    /// <summary>
    /// Time after which a worker that holds tickets but makes no progress is reported as not ready. Range: 1 second to
    /// 1 hour. Default: 1 minute.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "01:00:00")]
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromMinutes(1);
}
