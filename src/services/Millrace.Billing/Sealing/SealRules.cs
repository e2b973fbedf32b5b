using Millrace.Billing.Raw;
using Millrace.Core.Usage;

namespace Millrace.Billing.Sealing;

/// <summary>Determines whether an hour can be sealed.</summary>
internal static class SealRules
{
    /// <summary>
    /// How long after its last checkpoint an ended epoch may still have written records. This happens if the recorder
    /// crashed between two checkpoints.
    /// </summary>
    public static readonly TimeSpan EndedEpochGracePeriod = TimeSpan.FromDays(1);

    /// <summary>
    /// Returns whether the hour that starts at <paramref name="hour"/> ended at least <paramref name="delay"/> ago.
    /// </summary>
    public static bool IsDue(DateTimeOffset hour, DateTimeOffset now, TimeSpan delay) =>
        hour.AddHours(1) + delay <= now;

    /// <summary>Returns whether an epoch may have records in the specified hour.</summary>
    public static bool IsRelevant(DateTimeOffset hour, EpochStatus epoch) =>
        epoch.BeganAt < hour.AddHours(1) && (!epoch.HasEnded || epoch.Reaches + EndedEpochGracePeriod > hour);

    /// <summary>Returns the problems that prevent an hour from being sealed, ordered by epoch.</summary>
    public static IReadOnlyList<Blocker> GetBlockers(DateTimeOffset hour, IEnumerable<EpochStatus> epochs) =>
    [
        .. epochs.Where(epoch => IsRelevant(hour, epoch)).Select(epoch => FindBlocker(hour, epoch)).OfType<Blocker>()
            .OrderBy(blocker => blocker.Epoch),
    ];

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
        var (delivered, told) = (epoch.Raw?.Delivered ?? 0, epoch.Ledger?.Delivered ?? 0);
        return told > delivered
            ? $"; sequences {new SequenceRange(delivered + 1, told)} have reached only the usage ledger"
            : "";
    }

    private static Blocker? FindGap(EpochStatus epoch)
    {
        var count = epoch.Counted + epoch.Lost;
        if (count == epoch.Delivered) return null;
        if (epoch.Missing is null or { Count: 0 })
        {
            // A count above the delivered number means that segments overlap. Only reading the sequence numbers shows
            // whether records are also missing.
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

/// <summary>The delivery state of an epoch, used to decide whether an hour can be sealed.</summary>
internal sealed record EpochStatus
{
    public required EpochId Id { get; init; }

    /// <summary>The epoch's checkpoint in the object store, or null if there is none.</summary>
    public UsageEpoch? Raw { get; init; }

    /// <summary>
    /// The epoch's checkpoint in the usage ledger, or null if there is none or no ledger is configured.
    /// </summary>
    public UsageEpoch? Ledger { get; init; }

    /// <summary>Number of sealed records, plus the records in unsealed segments that the checkpoint covers.</summary>
    public long Counted { get; init; }

    /// <summary>Number of records declared lost.</summary>
    public long Lost { get; init; }

    /// <summary>Whether an operator has abandoned the epoch.</summary>
    public bool IsGivenUp { get; init; }

    /// <summary>The missing sequence numbers, or null if the segments have not been scanned for gaps.</summary>
    public IReadOnlyList<SequenceRange>? Missing { get; init; }

    /// <summary>When the epoch started, according to either checkpoint.</summary>
    public DateTimeOffset BeganAt => (Raw ?? Ledger)!.BeganAt;

    /// <summary>Whether the epoch has ended or was abandoned, so that no more records are expected.</summary>
    public bool HasEnded => IsGivenUp || Raw is { HasEnded: true };

    /// <summary>The time up to which the epoch's records have been delivered.</summary>
    public DateTimeOffset Reaches => (Raw ?? Ledger)!.Reaches;

    /// <summary>
    /// Sequence number of the last record that must be in the object store. For an ended epoch, this includes records
    /// that reached only the usage ledger.
    /// </summary>
    public long Delivered => Math.Max(Raw?.Delivered ?? 0, HasEnded ? Ledger?.Delivered ?? 0 : 0);
}

/// <summary>A problem that prevents an hour from being sealed.</summary>
/// <param name="Epoch">The epoch that has the problem.</param>
/// <param name="Text">A description that is appended to the epoch's name in messages.</param>
internal sealed record Blocker(EpochId Epoch, BlockerKind Kind, string Text)
{
    public override string ToString() => $"{Epoch.Recorder}, epoch {Epoch.Epoch}: {Text}";
}

/// <summary>The types of problems that prevent an hour from being sealed.</summary>
internal enum BlockerKind
{
    /// <summary>The epoch has not delivered its records up to the end of the hour.</summary>
    Behind,

    /// <summary>Some of the epoch's records are missing.</summary>
    Gap,

    /// <summary>The epoch has no checkpoint in the object store.</summary>
    Unknown,

    /// <summary>A segment is missing, corrupt or invalid.</summary>
    Segment,
}
