using Millrace.Core.Tickets;

namespace Millrace.Core.Usage;

/// <summary>
/// The aggregated usage of consecutive records of one epoch, as shipped to the usage ledger. A batch is immutable, so
/// storing it again overwrites its rows with identical values.
/// </summary>
public sealed record UsageBatch
{
    /// <summary>Name of the edge or worker that recorded the usage.</summary>
    public required string Recorder { get; init; }

    /// <summary>The recorder's epoch (startup time in Unix milliseconds).</summary>
    public required long Epoch { get; init; }

    /// <summary>Sequence number of the first record.</summary>
    public required long First { get; init; }

    /// <summary>Sequence number of the last record. The cache hits of a range can be a batch of their own.</summary>
    public required long Last { get; init; }

    /// <summary>SHA-256 hash of the records, as 64 lowercase hexadecimal digits.</summary>
    public required string Hash { get; init; }

    /// <summary>
    /// The earliest timestamp that any record after this batch can have. Does not apply to records of durable jobs.
    /// </summary>
    public required DateTimeOffset Reaches { get; init; }

    /// <summary>Totals for the interactive and heavy lanes, at most one per tenant, minute, lane and class.</summary>
    public required IReadOnlyList<UsageSum> Sums { get; init; }

    /// <summary>
    /// Records of durable jobs. These are not aggregated, so that a job reported by two recorders can be deduplicated.
    /// </summary>
    public required IReadOnlyList<UsageRecord> Jobs { get; init; }
}

/// <summary>A tenant's usage totals for one minute, lane and class.</summary>
public sealed record UsageSum
{
    public required string Tenant { get; init; }

    /// <summary>Start of the minute, in UTC.</summary>
    public required DateTimeOffset Minute { get; init; }

    /// <summary>The lane in which the work was processed.</summary>
    public required Lane Lane { get; init; }

    /// <summary>The pricing class of the work.</summary>
    public required UsageClass Class { get; init; }

    /// <summary>Number of responses, regardless of status.</summary>
    public required long Answers { get; init; }

    /// <summary>Number of billable results.</summary>
    public required long Billable { get; init; }

    /// <summary>Total size of the source images, in bytes.</summary>
    public required long BytesIn { get; init; }

    /// <summary>Total size of the results, in bytes.</summary>
    public required long BytesOut { get; init; }

    /// <summary>Total number of pixels in the source images.</summary>
    public required long Pixels { get; init; }

    /// <summary>
    /// Splits a job's totals by pricing class. The first item has the job's overall class and includes the response,
    /// byte and pixel counts. The other items include only their result counts.
    /// </summary>
    public IEnumerable<UsageSum> Split(ResultCounts counts)
    {
        yield return this with { Billable = counts.GetCount(Class) };
        foreach (var other in Enum.GetValues<UsageClass>())
        {
            if (other == Class || counts.GetCount(other) == 0) continue;
            yield return this with
            {
                Class = other,
                Answers = 0,
                Billable = counts.GetCount(other),
                BytesIn = 0,
                BytesOut = 0,
                Pixels = 0,
            };
        }
    }
}
