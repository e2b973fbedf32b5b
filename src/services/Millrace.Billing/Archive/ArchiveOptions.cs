using System.ComponentModel.DataAnnotations;

namespace Millrace.Billing.Archive;

/// <summary>Settings for archiving raw usage to the cold store. Configuration section: <c>Archive</c>.</summary>
public sealed record ArchiveOptions
{
    public const string Section = "Archive";

    /// <summary>
    /// Number of days after which a day's segments are archived, provided that the month has been billed. Range: 1 to
    /// 3,650. Default: 62, which is longer than the period in which late records are accepted.
    /// </summary>
    [Range(1, 3650)] public int HotDays { get; init; } = 62;

    /// <summary>
    /// Maximum size of an archive volume, in MiB. Larger days are split into several volumes. The work directory needs
    /// this much free space. Range: 1 to 5,000 (the S3 limit for a single upload). Default: 4,096.
    /// </summary>
    [Range(1, 5000)] public int VolumeMebibytes { get; init; } = 4096;

    /// <summary>
    /// Retention period of a volume, in days. The value is only recorded in the manifest; Millrace never deletes
    /// volumes. Range: 1 to 36,500. Default: 3,653 (ten years).
    /// </summary>
    [Range(1, 36_500)] public int RetentionDays { get; init; } = 3653;

    /// <summary>
    /// How long restored segments remain in the hot store. Range: 1 hour to 400 days. Default: 7 days.
    /// </summary>
    [Range(typeof(TimeSpan), "01:00:00", "400.00:00:00")]
    public TimeSpan RestoredFor { get; init; } = TimeSpan.FromDays(7);
}
