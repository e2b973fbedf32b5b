using Millrace.Billing.Raw;
using Millrace.Core.Usage;

namespace Millrace.Billing.Sealing;

/// <summary>Determines whether an hour can be sealed.</summary>
internal static class SealRules
{
    /// <summary>
    /// How long after its last checkpoint a process that has exited is assumed to have possibly written usage records.
    /// Such records exist if the process crashed between two checkpoints.
    /// </summary>
    public static readonly TimeSpan EndedEpochGracePeriod = TimeSpan.FromDays(1);

    /// <summary>
    /// Returns whether the hour that starts at <paramref name="hour"/> ended at least <paramref name="delay"/> ago.
    /// </summary>
    public static bool IsDue(DateTimeOffset hour, DateTimeOffset now, TimeSpan delay) =>
        hour.AddHours(1) + delay <= now;

    /// <summary>Returns whether a process run (epoch) may have recorded usage in the specified hour.</summary>
    public static bool IsRelevant(DateTimeOffset hour, EpochStatus epoch) =>
        epoch.BeganAt < hour.AddHours(1) && (!epoch.HasEnded || epoch.Reaches + EndedEpochGracePeriod > hour);

    /// <summary>Returns the problems that prevent an hour from being sealed, ordered by epoch.</summary>
    public static IReadOnlyList<Blocker> GetBlockers(DateTimeOffset hour, IEnumerable<EpochStatus> epochs) =>
    [
        .. epochs.Where(epoch => IsRelevant(hour, epoch)).Select(epoch => FindBlocker(hour, epoch)).OfType<Blocker>()
            .OrderBy(blocker => blocker.Epoch),
    ];

    /// <summary>
    /// Returns the problems that will block an hour from the given one onward, however long billing waits. A store that
    /// was restored from a backup has them, because it lacks the latest segments and checkpoints.
    /// </summary>
    public static IEnumerable<Blocker> GetLastingBlockers(DateTimeOffset from, IReadOnlyList<EpochStatus> epochs)
    {
        var byRecorder = epochs.ToLookup(epoch => epoch.Id.Recorder);
        foreach (var epoch in epochs.Where(epoch => !epoch.HasEnded || epoch.Reaches + EndedEpochGracePeriod > from))
        {
            var hasSuccessor = byRecorder[epoch.Id.Recorder].Any(other => other.Id.Epoch > epoch.Id.Epoch);
            if (!epoch.HasEnded && (hasSuccessor || epoch.Ledger is { HasEnded: true }))
                yield return new(epoch.Id, BlockerKind.Behind, "it is over, but its end is not in the object store");
            else if (epoch.Counted + epoch.Lost < epoch.Delivered) yield return FindGap(epoch)!;
        }
    }

    private static Blocker? FindBlocker(DateTimeOffset hour, EpochStatus epoch)
    {
        if (epoch.Raw is null && !epoch.IsGivenUp)
            return new(epoch.Id, BlockerKind.Unknown, "the epoch is in the usage ledger but not in the object store");
        if (!epoch.HasEnded && epoch.Reaches < hour.AddHours(1))
        {
            return new(epoch.Id, BlockerKind.Behind, FormattableString.Invariant(
                $"it has delivered up to {epoch.Reaches.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss}Z")
                + DescribeLedgerOnlyRecords(epoch));
        }
        return FindGap(epoch);
    }

    // Lists the records that reached only the ledger. If the recorder's disk is lost, at least these records are lost.
    private static string DescribeLedgerOnlyRecords(EpochStatus epoch)
    {
        var (delivered, inLedger) = (epoch.Raw?.Delivered ?? 0, epoch.Ledger?.Delivered ?? 0);
        return inLedger > delivered
            ? $"; sequences {new SequenceRange(delivered + 1, inLedger)} have reached only the usage ledger"
            : "";
    }

    private static Blocker? FindGap(EpochStatus epoch)
    {
        var count = epoch.Counted + epoch.Lost;
        if (count == epoch.Delivered) return null;
        if (epoch.Missing is null or { Count: 0 })
        {
            // If more records were counted than the process reported as delivered, some segments overlap. The count
            // then cannot show whether records are missing, so the sequence numbers must be checked.
            return count > epoch.Delivered && epoch.Missing is not null
                ? null
                : new(epoch.Id, BlockerKind.Gap, FormattableString.Invariant(
                    $"found {epoch.Counted} of {epoch.Delivered} records, and {epoch.Lost} are declared lost"));
        }
        return new(epoch.Id, BlockerKind.Gap,
            $"sequences {string.Join(", ", epoch.Missing.Take(RangesNamedMax))} are missing");
    }

    private const int RangesNamedMax = 20;
}

/// <summary>
/// The upload progress of one run (epoch) of an edge or worker, used to decide whether an hour's usage is complete.
/// </summary>
internal sealed record EpochStatus
{
    public required EpochId Id { get; init; }

    /// <summary>The epoch's checkpoint in the object store, or null if there is none.</summary>
    public UsageEpoch? Raw { get; init; }

    /// <summary>
    /// The epoch's checkpoint in the usage ledger, or null if there is none or no ledger is configured.
    /// </summary>
    public UsageEpoch? Ledger { get; init; }

    /// <summary>
    /// Number of records found so far: those already sealed, plus unsealed records that the checkpoint reports as
    /// uploaded.
    /// </summary>
    public long Counted { get; init; }

    /// <summary>Number of records declared lost.</summary>
    public long Lost { get; init; }

    /// <summary>Whether an operator has declared that no more records will arrive from this process run.</summary>
    public bool IsGivenUp { get; init; }

    /// <summary>The missing sequence numbers, or null if the segments have not been scanned for gaps.</summary>
    public IReadOnlyList<SequenceRange>? Missing { get; init; }

    /// <summary>When the epoch started, according to either checkpoint.</summary>
    public DateTimeOffset BeganAt => (Raw ?? Ledger)!.BeganAt;

    /// <summary>
    /// Whether no more records are expected, because the process has exited or an operator has declared its remaining
    /// records lost.
    /// </summary>
    public bool HasEnded => IsGivenUp || Raw is { HasEnded: true };

    /// <summary>The time up to which the epoch's records have been delivered.</summary>
    public DateTimeOffset Reaches => (Raw ?? Ledger)!.Reaches;

    /// <summary>
    /// Sequence number of the last record that is expected in the object store. After the process has exited, this
    /// includes records that reached only the usage ledger.
    /// </summary>
    public long Delivered => Math.Max(Raw?.Delivered ?? 0, HasEnded ? Ledger?.Delivered ?? 0 : 0);
}

/// <summary>A problem that prevents an hour from being sealed.</summary>
/// <param name="Epoch">The epoch that has the problem. For a region's problem, the recorder is the region.</param>
/// <param name="Text">A description that is appended to the epoch's name in messages.</param>
internal sealed record Blocker(EpochId Epoch, BlockerKind Kind, string Text)
{
    public override string ToString() => Kind == BlockerKind.Region
        ? $"region {Epoch.Recorder}: {Text}"
        : $"{Epoch.Recorder}, epoch {Epoch.Epoch}: {Text}";
}

/// <summary>The types of problems that prevent an hour from being sealed.</summary>
internal enum BlockerKind
{
    /// <summary>An edge or worker has not yet uploaded its usage records up to the end of the hour.</summary>
    Behind,

    /// <summary>Some usage records from an edge or worker are missing.</summary>
    Gap,

    /// <summary>A process run appears in the usage ledger but has no checkpoint in the object store.</summary>
    Unknown,

    /// <summary>A segment is missing, corrupt or invalid.</summary>
    Segment,

    /// <summary>
    /// A region is unreachable, or has not shown that it was delivering usage at the end of the hour.
    /// </summary>
    Region,
}
