namespace Millrace.Core.Usage;

/// <summary>The column names of a raw usage segment (Parquet with zstd compression), in file order.</summary>
public static class UsageColumns
{
    /// <summary>UUID of the request or job (string).</summary>
    public const string Id = "id";

    /// <summary>The tenant ID (string).</summary>
    public const string Tenant = "tenant";

    /// <summary>Timestamp in Unix milliseconds (64-bit integer).</summary>
    public const string At = "at_ms";

    /// <summary>Numeric value of <see cref="Tickets.Lane"/> (32-bit integer).</summary>
    public const string Lane = "lane";

    /// <summary>Numeric value of <see cref="UsageClass"/> (32-bit integer).</summary>
    public const string Class = "class";

    /// <summary>Name of the source image format, or empty if there is none (string).</summary>
    public const string Source = "source";

    /// <summary>Name of the result format, or empty if there is none (string).</summary>
    public const string Result = "result";

    /// <summary>Size of the source image and watermark, in bytes (64-bit integer).</summary>
    public const string BytesIn = "bytes_in";

    /// <summary>Total size of the results, in bytes (64-bit integer).</summary>
    public const string BytesOut = "bytes_out";

    /// <summary>Number of source image pixels in all frames used (64-bit integer).</summary>
    public const string Pixels = "pixels";

    /// <summary>Number of results (32-bit integer).</summary>
    public const string Results = "results";

    /// <summary>
    /// Number of <see cref="UsageClass.Avif"/> results of a job with several result classes (nullable 32-bit integer).
    /// Null if all results belong to <see cref="Class"/>. A stored segment can lack this column.
    /// </summary>
    public const string AvifResults = "avif_results";

    /// <summary>
    /// Like <see cref="AvifResults"/>, but for <see cref="UsageClass.Animation"/>. The remaining results belong to the
    /// standard class.
    /// </summary>
    public const string AnimationResults = "animation_results";

    /// <summary>HTTP status code (32-bit integer).</summary>
    public const string Status = "status";

    /// <summary>Duration in microseconds (64-bit integer).</summary>
    public const string Duration = "duration_us";

    /// <summary>Whether the record is billable (Boolean).</summary>
    public const string IsBillable = "billable";

    /// <summary>Name of the edge or worker that wrote the record (string).</summary>
    public const string Recorder = "recorder";

    /// <summary>The recorder's epoch (64-bit integer).</summary>
    public const string Epoch = "epoch";

    /// <summary>Sequence number within the epoch (64-bit integer).</summary>
    public const string Sequence = "sequence";

    /// <summary>
    /// Milliseconds added to the recorder's clock reading to obtain <see cref="At"/> (64-bit integer). Timestamps never
    /// decrease within an epoch, so this value is 0 unless the clock was set back.
    /// </summary>
    public const string Shift = "shift_ms";

    /// <summary>The schema version. Adding a column does not require a new version.</summary>
    public const int Version = 1;
}
