using Millrace.Core.Tickets;
using Millrace.Imaging.Formats;

namespace Millrace.Core.Usage;

/// <summary>The usage of one conversion request or one finished durable job, whether billable or not.</summary>
/// <remarks>
/// The usage record of a durable job depends only on the job record and outcome, so every worker produces the same
/// usage record for the same job.
/// </remarks>
public sealed record UsageRecord
{
    /// <summary>The request ID or job ID.</summary>
    public required Guid Id { get; init; }

    public required string Tenant { get; init; }

    /// <summary>
    /// When the response was sent according to the recorder's clock, or when the job finished. Has millisecond
    /// precision.
    /// </summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>The lane in which the work was processed: interactive, heavy or bulk.</summary>
    public required Lane Lane { get; init; }

    /// <summary>
    /// The pricing class. For a job with results of several classes, this is the most expensive class.
    /// </summary>
    public required UsageClass Class { get; init; }

    /// <summary>The source image format, or null if the input was not a recognized image.</summary>
    public ImageFormat? Source { get; init; }

    /// <summary>The format of the first result, or null if there is no result.</summary>
    public ImageFormat? Result { get; init; }

    /// <summary>Size of the source image and any watermark, in bytes.</summary>
    public required long BytesIn { get; init; }

    /// <summary>Total size of the results, in bytes. Zero for a job that only fills the image cache.</summary>
    public required long BytesOut { get; init; }

    /// <summary>Number of source image pixels in all frames used.</summary>
    public required long Pixels { get; init; }

    /// <summary>Number of results: 0 or 1 for a request, or the number of successful transforms for a job.</summary>
    public required int Results { get; init; }

    /// <summary>The number of results per class, or null if all results belong to <see cref="Class"/>.</summary>
    public ResultCounts? Counts { get; init; }

    /// <summary>
    /// The HTTP status code of the response. For a job, 200 if there is at least one result and 422 otherwise.
    /// </summary>
    public required int Status { get; init; }

    /// <summary>
    /// Time from request arrival to response, or from job acceptance to outcome. Truncated to milliseconds, which saves
    /// one byte per stored record.
    /// </summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>
    /// Whether the record is billable, which is the case if results were produced and returned. Rejected requests and
    /// server errors are never billable.
    /// </summary>
    public required bool IsBillable { get; init; }

    /// <summary>Converts the record to per-minute totals, one for each result class.</summary>
    public IEnumerable<UsageSum> ToSums() => Counts is { } counts ? ToSum().Split(counts) : [ToSum()];

    /// <summary>Converts the record to a single per-minute total with the record's own class.</summary>
    public UsageSum ToSum() => new()
    {
        Tenant = Tenant,
        Minute = UsagePeriods.Floor(At, UsageGranularity.Minute.Length()),
        Lane = Lane,
        Class = Class,
        Answers = 1,
        Billable = IsBillable ? Results : 0,
        BytesIn = BytesIn,
        BytesOut = BytesOut,
        Pixels = Pixels,
    };
}

/// <summary>The number of a job's results in each <see cref="UsageClass"/>.</summary>
public readonly record struct ResultCounts(int Standard, int Avif, int Animation)
{
    /// <summary>Returns the number of results in the specified class.</summary>
    public int GetCount(UsageClass kind) => kind switch
    {
        UsageClass.Standard => Standard,
        UsageClass.Avif => Avif,
        UsageClass.Animation => Animation,
        _ => 0,
    };
}

/// <summary>
/// The classes of work that can be priced separately. The numeric values are stored and must not change.
/// </summary>
public enum UsageClass
{
    /// <summary>A single-frame conversion to any format except AVIF.</summary>
    Standard = 0,

    /// <summary>A conversion to AVIF.</summary>
    Avif = 1,

    /// <summary>A conversion of more than one frame.</summary>
    Animation = 2,

    /// <summary>An image served from the cache. A cache hit counts as a response but not as a result.</summary>
    Hit = 3,
}

/// <summary>Uniquely identifies a usage record by recorder, epoch and sequence number.</summary>
/// <param name="Recorder">Name of the edge or worker: 1 to 64 lowercase letters, digits or hyphens.</param>
/// <param name="Epoch">
/// The recorder's startup time in Unix milliseconds. Always greater than the recorder's earlier epochs.
/// </param>
/// <param name="Sequence">The record's position in the epoch. Starts at 1 and has no gaps.</param>
public readonly record struct UsageMark(string Recorder, long Epoch, long Sequence);

/// <summary>A usage record together with its unique identifier.</summary>
public readonly record struct MarkedUsage(UsageMark Mark, UsageRecord Record);
