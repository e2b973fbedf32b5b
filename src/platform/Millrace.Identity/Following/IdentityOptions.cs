using System.ComponentModel.DataAnnotations;

namespace Millrace.Identity.Following;

/// <summary>
/// Settings for replicating tenants and keys from the management service. Configuration section: <c>Identity</c>.
/// </summary>
public sealed record IdentityOptions
{
    public const string Section = "Identity";

    /// <summary>
    /// Directory for the snapshot file, which lets this process start while the management service is down. The
    /// directory is created if necessary. The file contains secrets and has mode 0600. Default: empty (no snapshot
    /// file). Can also be set with <c>--identity</c>.
    /// </summary>
    public string Folder { get; init; } = "";

    /// <summary>
    /// Time without contact with the management service after which all requests are rejected with 503. Range: 1 s to
    /// 365 days. Default: no limit.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "365.00:00:00")]
    public TimeSpan? MaxStaleness { get; init; }

    /// <summary>
    /// Time without contact with the management service after which an error is logged. The error is logged again each
    /// time the outage doubles in length. Range: 1 s to 1 day. Default: 30 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan AlarmAge { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long each request waits for a change (long polling). A shorter wait detects an unresponsive management
    /// service sooner. Range: 10 ms to 30 s. Default: 5 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:00:30")]
    public TimeSpan Wait { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Request timeout, in addition to the long-poll wait. Range: 100 ms to 5 min. Default: 10 s.</summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:05:00")]
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Timeout for loading a complete snapshot. Range: 1 s to 1 h. Default: 5 min.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "01:00:00")]
    public TimeSpan SnapshotTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Minimum size of a new snapshot, as a fraction of the local entry count. Smaller snapshots are rejected, so that
    /// a management service started with an empty or wrong database does not lock out all tenants. Applies only when
    /// there are at least 20 local plans, tenants and keys. Range: 0 to 1, where 0 accepts any snapshot. Default: 0.5.
    /// </summary>
    [Range(0.0, 1.0)] public double SnapshotShareMin { get; init; } = 0.5;

    /// <summary>
    /// Minimum delay between requests for changes. Changes made during the delay are batched. Range: 0 to 1 s. Default:
    /// 50 ms.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:00:01")]
    public TimeSpan Pause { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Maximum retry delay after a failed request. The delay starts at 100 ms and doubles each time, with 50% jitter. A
    /// key that is revoked during a management outage can still be accepted for this long after the outage ends. Range:
    /// 100 ms to 5 min. Default: 1 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:05:00")]
    public TimeSpan BackoffMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Interval between digest comparisons with the management service. Range: 100 ms to 1 h. Default: 1 min.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "01:00:00")]
    public TimeSpan DigestInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Interval at which the snapshot file is rewritten if it is out of date. Range: 100 ms to 1 h. Default: 15 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "01:00:00")]
    public TimeSpan SaveInterval { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Maximum number of tombstones for removed entries, at 200 bytes each. Above this limit, a new snapshot is loaded,
    /// which clears the tombstones. Range: 1 to 10,000,000. Default: 100,000.
    /// </summary>
    [Range(1, 10_000_000)] public int RemovedMax { get; init; } = 100_000;

    /// <summary>
    /// Timeout for looking up an unknown key in the management service. Range: 10 ms to 10 s. Default: 300 ms.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:00:10")]
    public TimeSpan AskTimeout { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>Maximum sustained rate of unknown-key lookups per second. Range: 0.1 to 10,000. Default: 20.</summary>
    [Range(0.1, 10_000)] public double AsksPerSecond { get; init; } = 20;

    /// <summary>Burst size and maximum concurrency of unknown-key lookups. Range: 1 to 10,000. Default: 40.</summary>
    [Range(1, 10_000)] public int AsksAtOnce { get; init; } = 40;

    /// <summary>How long an unsuccessful key lookup is cached. Range: 10 ms to 5 min. Default: 2 s.</summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:05:00")]
    public TimeSpan UnknownKeep { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Maximum number of cached unsuccessful key lookups. Range: 1 to 1,000,000. Default: 10,000 (about 1 MB).
    /// </summary>
    [Range(1, 1_000_000)] public int UnknownMax { get; init; } = 10_000;
}
