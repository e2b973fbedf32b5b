using System.ComponentModel.DataAnnotations;

namespace Millrace.Metering;

/// <summary>Settings for recording and shipping usage. Configuration section: <c>Metering</c>.</summary>
public sealed record MeteringOptions
{
    public const string Section = "Metering";

    /// <summary>
    /// Directory for the usage journals. Must be on persistent storage, because records remain there until the usage
    /// ledger and the object store have both received them. Several processes can share the directory; each uses a
    /// subdirectory named after its <c>Metering:Recorder</c> setting. <c>millrace serve</c> ignores this setting and
    /// always uses <c>usage</c> in its data directory.
    /// </summary>
    [Required(ErrorMessage = "Metering:Folder is required. Set it to a directory on a persistent local disk for the "
        + "usage journal.")]
    public string? Folder { get; init; }

    /// <summary>
    /// Name under which this process records usage: 1 to 64 lowercase letters, digits or hyphens. Must be unique within
    /// the region and stable across restarts. Default: the role name followed by <c>--name</c> or the host name.
    /// </summary>
    [Required]
    [RegularExpression("^[a-z0-9-]{1,64}$",
        ErrorMessage = "Metering:Recorder must consist of 1 to 64 lowercase letters, digits or hyphens.")]
    public string? Recorder { get; init; }

    /// <summary>
    /// Region name used in the object keys of raw usage files: 1 to 32 lowercase letters, digits or hyphens. Default:
    /// <c>local</c>.
    /// </summary>
    [Required]
    [RegularExpression("^[a-z0-9-]{1,32}$",
        ErrorMessage = "Metering:Region must consist of 1 to 32 lowercase letters, digits or hyphens.")]
    public string Region { get; init; } = "local";

    /// <summary>
    /// How often the journal is flushed to disk. A power failure can lose the records of one interval. Range: 10 ms to
    /// 1 second. Default: 500 ms.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:00:01")]
    public TimeSpan FlushInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// How long records can remain unflushed before new work is rejected. Range: 1 second to 10 minutes. Default: 30
    /// seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:10:00")]
    public TimeSpan FlushAgeMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Maximum number of records buffered in memory while the disk is failing. New work is rejected when the buffer is
    /// more than half full. Range: 100 to 1,000,000. Default: 50,000 (about 20 MB).
    /// </summary>
    [Range(100, 1_000_000)] public int HeldMax { get; init; } = 50_000;

    /// <summary>
    /// Size of each journal file, in bytes. Two files are preallocated at startup. Range: 16 KiB to 1 GiB. Default: 16
    /// MiB.
    /// </summary>
    [Range(16 * 1024, 1024 * 1024 * 1024)] public int FileBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>
    /// Total journal size, in bytes, above which new work is rejected. If only the usage ledger is down, its backlog
    /// can use half of this space before its oldest records are dropped (log event 8033). Range: 64 KiB to 1 TiB.
    /// Default: 8 GiB, which is 110 million records, or a six-hour object store outage at 5,000 requests per second.
    /// </summary>
    [Range(64L * 1024, 1L << 40)] public long JournalBytesMax { get; init; } = 8L * 1024 * 1024 * 1024;

    /// <summary>
    /// How often a batch is sent to the usage ledger. If a batch has cache hits of 1,000 tenants or more, hits are sent
    /// once a minute instead. Range: 100 ms to 10 minutes. Default: 10 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:10:00")]
    public TimeSpan BatchInterval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Maximum number of records per ledger batch. A full batch is sent immediately. Range: 1 to 1,000,000. Default:
    /// 50,000.
    /// </summary>
    [Range(1, 1_000_000)] public int BatchRecordsMax { get; init; } = 50_000;

    /// <summary>
    /// How often a segment (a Parquet file of raw usage records) is uploaded to the object store. A shorter interval
    /// reduces billing lag but produces more, smaller files. Range: 100 ms to 1 hour. Default: 5 minutes.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "01:00:00")]
    public TimeSpan SegmentInterval { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Maximum number of records per segment. A full segment is uploaded immediately. Range: 1 to 1,000,000. Default:
    /// 250,000, which produces a file of up to about 6 MB.
    /// </summary>
    [Range(1, 1_000_000)] public int SegmentRecordsMax { get; init; } = 250_000;

    /// <summary>How often to check for a full batch or segment between scheduled shipments.</summary>
    internal TimeSpan Look { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Timeout for one shipment to the usage ledger or object store. Range: 1 second to 10 minutes. Default: 1 minute.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:10:00")]
    public TimeSpan StoreTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Delay before the first retry of a failed shipment. The delay doubles after each failure and has ±50% jitter.
    /// Range: 10 ms to 1 minute. Default: 1 second.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:01:00")]
    public TimeSpan FirstBackoff { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Maximum delay between retries of a failed shipment. Range: 10 ms to 10 minutes. Default: 1 minute.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:10:00")]
    public TimeSpan LastBackoff { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Timeout for the final shipments at shutdown. Any remaining records are shipped after the next startup. Range: 0
    /// to 5 minutes. Default: 5 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:05:00")]
    public TimeSpan StopTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Maximum difference between the local clock and the object store's clock before a warning is logged (event 8020).
    /// Range: 1 second to 1 hour. Default: 30 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "01:00:00")]
    public TimeSpan ClockTolerance { get; init; } = TimeSpan.FromSeconds(30);
}
