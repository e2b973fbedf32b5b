using System.ComponentModel.DataAnnotations;

namespace Millrace.Queue.Sqlite;

/// <summary>
/// Location and size limits of the embedded queue and poison ledger, from the configuration section
/// <c>Queue:Sqlite</c>.
/// </summary>
public sealed record SqliteQueueOptions
{
    public const string Section = "Queue:Sqlite";

    /// <summary>
    /// Directory for <c>queue.db</c> and <c>poison.db</c>. It is created if it does not exist, and only one process can
    /// use it at a time. <c>millrace serve</c> ignores this setting and always uses <c>queue</c> in its data directory.
    /// </summary>
    [Required] public string Folder { get; init; } = "";

    /// <summary>
    /// Maximum number of waiting tickets in each in-memory lane (interactive and heavy). Range: 1 to 100,000. Default:
    /// 20,000, so that the edge's admission limits, which are fair to tenants, apply first.
    /// </summary>
    [Range(1, 100_000)] public int MemoryTicketsMax { get; init; } = 20_000;

    /// <summary>
    /// Maximum number of waiting tickets in each on-disk lane (bulk and webhook). Range: 1 to 10,000,000. Default:
    /// 1,000,000, which uses about 1 GB of disk space and 50 MB of memory.
    /// </summary>
    [Range(1, 10_000_000)] public int DiskTicketsMax { get; init; } = 1_000_000;

    /// <summary>
    /// Maximum size of each database file, in bytes. Files never shrink, but free pages are reused. Range: 1 MiB to 1
    /// TiB. Default: 8 GiB, which is four times the size of both on-disk lanes when full.
    /// </summary>
    [Range(1L << 20, 1L << 40)] public long FileBytesMax { get; init; } = 8L << 30;

    /// <summary>
    /// Delay before a ticket is redelivered when its lease or completion could not be written to disk. Range: 10 ms to
    /// 1 minute. Default: 1 second.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:01:00")]
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(1);
}
