namespace Millrace.Core.Usage;

/// <summary>
/// Describes a segment (a Parquet file of raw usage records). The manifest is stored after the segment and makes it
/// visible to billing. Billing detects missing records by comparing the record counts in the manifests with the number
/// that the edge or worker reported as delivered.
/// </summary>
public sealed record UsageManifest
{
    /// <summary>Name of the edge or worker that recorded the usage.</summary>
    public required string Recorder { get; init; }

    /// <summary>The recorder's epoch (startup time in Unix milliseconds).</summary>
    public required long Epoch { get; init; }

    /// <summary>Sequence number of the first record.</summary>
    public required long First { get; init; }

    /// <summary>Sequence number of the last record.</summary>
    public required long Last { get; init; }

    /// <summary>
    /// Number of records. Less than the length of the sequence range if some records in the range belong to other
    /// hours.
    /// </summary>
    public required long Records { get; init; }

    /// <summary>Size of the segment, in bytes.</summary>
    public required long Bytes { get; init; }

    /// <summary>SHA-256 hash of the segment, as 64 lowercase hexadecimal digits.</summary>
    public required string Hash { get; init; }

    /// <summary>Timestamp of the earliest record.</summary>
    public required DateTimeOffset EarliestAt { get; init; }

    /// <summary>Timestamp of the latest record.</summary>
    public required DateTimeOffset LatestAt { get; init; }

    /// <summary>The segment's schema version. See <see cref="UsageColumns.Version"/>.</summary>
    public required int Schema { get; init; }

    /// <summary>
    /// How far the object store's clock was ahead of the recorder's clock when the segment was shipped, or null if it
    /// was not measured.
    /// </summary>
    public TimeSpan? ClockOffset { get; init; }
}
