using Millrace.Billing.Regions;
using Millrace.Core.Objects;

namespace Millrace.Billing.Sealing;

/// <summary>
/// An entry in the seal log. A seal finalizes an hour's usage, or adds late usage to an hour that is already sealed.
/// Entries are numbered without gaps and each contains the hash of its predecessor, so modification or removal can be
/// detected.
/// </summary>
internal sealed record Seal
{
    /// <summary>Placeholder for the previous hash in the first entry.</summary>
    public const string NoHash = "0000000000000000000000000000000000000000000000000000000000000000";

    /// <summary>Position in the seal log, starting at 1.</summary>
    public required long Number { get; init; }

    /// <summary>SHA-256 hash of the previous entry.</summary>
    public required string Previous { get; init; }

    /// <summary>Start of the hour, in UTC.</summary>
    public required DateTimeOffset Hour { get; init; }

    /// <summary>Whether this entry adds late usage to a sealed hour or to an hour before the log starts.</summary>
    public required bool IsLate { get; init; }

    /// <summary>SHA-256 hash of the seal's inputs. The hash is also part of their object key.</summary>
    public required string Inputs { get; init; }

    /// <summary>
    /// SHA-256 hash of the totals file, or null if there is no usage. The hash is also part of the file's object key.
    /// </summary>
    public string? Sums { get; init; }

    /// <summary>Number of responses in the totals file.</summary>
    public required long Answers { get; init; }

    /// <summary>
    /// The total number of records that have been sealed for each process run (epoch), up to and including this entry.
    /// Lists only epochs that can still affect unsealed hours, ordered by recorder name (ordinal comparison) and epoch.
    /// </summary>
    public required IReadOnlyList<EpochCount> Epochs { get; init; }
}

/// <summary>The number of distinct usage records from one run (epoch) of an edge or worker.</summary>
internal sealed record EpochCount(string Recorder, long Epoch, long Records);

/// <summary>The inputs from which a seal was computed.</summary>
internal sealed record SealInputs
{
    /// <summary>Start of the hour, in UTC.</summary>
    public required DateTimeOffset Hour { get; init; }

    /// <summary>The segments that were not part of an earlier seal, ordered by key.</summary>
    public required IReadOnlyList<SealedSegment> Segments { get; init; }

    /// <summary>
    /// Number of usage records in this hour for each process run (epoch), including records that were sealed earlier.
    /// </summary>
    public required IReadOnlyList<EpochCount> Epochs { get; init; }

    /// <summary>
    /// The plan changes within the hour. When late usage is added, the list from the hour's first seal is reused.
    /// </summary>
    public required IReadOnlyList<PlanBoundary> Cuts { get; init; }

    /// <summary>
    /// Usage records that were declared lost, for edge and worker processes that started before the end of the hour.
    /// </summary>
    public required IReadOnlyList<LostRecords> Lost { get; init; }

    /// <summary>The lost regions for which the hour did not wait. Null if the installation has no regions.</summary>
    public IReadOnlyList<RegionLoss>? LostRegions { get; init; }
}

/// <summary>The key, hash and record count of a segment at the time it was sealed.</summary>
internal sealed record SealedSegment(string Key, string Hash, long Records)
{
    public ObjectKey ToKey() => ObjectKey.Parse(Key);
}

/// <summary>A time within an hour at which a tenant's plan or prices changed.</summary>
internal sealed record PlanBoundary(string Tenant, DateTimeOffset At);

/// <summary>Usage records that an operator has declared lost.</summary>
internal sealed record LostRecords
{
    /// <summary>Name of the edge or worker that recorded the usage.</summary>
    public required string Recorder { get; init; }

    /// <summary>
    /// The startup time of the edge or worker in Unix milliseconds, which identifies the process run.
    /// </summary>
    public required long Epoch { get; init; }

    /// <summary>The lost sequence numbers, in ascending order.</summary>
    public required IReadOnlyList<SequenceRange> Ranges { get; init; }

    /// <summary>Whether billing has stopped waiting for further records from this process run.</summary>
    public required bool IsGivenUp { get; init; }

    /// <summary>The reason given by the operator.</summary>
    public required string Reason { get; init; }

    /// <summary>Name of the operator who declared the loss.</summary>
    public required string Operator { get; init; }

    /// <summary>When the loss was declared.</summary>
    public required DateTimeOffset At { get; init; }
}
