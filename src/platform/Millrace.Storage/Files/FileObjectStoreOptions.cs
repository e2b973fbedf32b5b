using System.ComponentModel.DataAnnotations;

namespace Millrace.Storage.Files;

/// <summary>Settings for the local file-based object store. Configuration section: <c>Storage:Files</c>.</summary>
public sealed record FileObjectStoreOptions
{
    public const string Section = "Storage:Files";

    /// <summary>
    /// Directory in which objects are stored, created if necessary. Multiple processes running as the same user can
    /// share it. Required, except with <c>millrace serve</c>, which ignores this setting and always uses <c>objects</c>
    /// in its data directory.
    /// </summary>
    [Required] public string Folder { get; init; } = "";

    /// <summary>Minimum free disk space in bytes. A write that would leave less is rejected. Default: 64 MiB.</summary>
    [Range(0L, 1L << 50)] public long FreeBytesMin { get; init; } = 64L << 20;

    /// <summary>
    /// Maximum size of an object that is stored inline in the database. Larger objects are stored as files. Range: 0 to
    /// 1 MiB. Default: 64 KiB.
    /// </summary>
    [Range(0, 1 << 20)] public int RowBytesMax { get; init; } = 64 << 10;

    /// <summary>
    /// Number of disk I/O threads, which is also the number of writes that can share one disk flush. Range: 1 to 256.
    /// Default: 16.
    /// </summary>
    [Range(1, 256)] public int Threads { get; init; } = 16;

    /// <summary>
    /// Maximum number of queued disk operations. Additional operations fail. Range: 1 to 100,000. Default: 4,096.
    /// </summary>
    [Range(1, 100_000)] public int WaitingMax { get; init; } = 4_096;

    /// <summary>
    /// Timeout for a disk operation, including time in the queue. Range: 0.1 s to 10 min. Default: 30 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:10:00")]
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Minimum age at which the file of a failed write is deleted. Any other file that the database does not list is
    /// moved to <c>set-aside</c>. Range: 1 min to 7 days. Default: 1 h.
    /// </summary>
    [Range(typeof(TimeSpan), "00:01:00", "7.00:00:00")]
    public TimeSpan OrphanAge { get; init; } = TimeSpan.FromHours(1);

    /// <summary>
    /// Interval between sweeps for orphaned files. A sweep also runs at startup. Range: 1 min to 1 day. Default: 1 h.
    /// </summary>
    [Range(typeof(TimeSpan), "00:01:00", "1.00:00:00")]
    public TimeSpan SweepInterval { get; init; } = TimeSpan.FromHours(1);
}
