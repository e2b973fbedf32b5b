using Millrace.Billing.Raw;
using Millrace.Core.Objects;

namespace Millrace.Billing.Sealing;

/// <summary>An hour to be sealed, with its new segments and earlier seals.</summary>
/// <param name="Hour">The start of the hour.</param>
/// <param name="Seals">The hour's earlier seals. Empty if the hour has not been sealed before.</param>
/// <param name="Earlier">The inputs of the earlier seals.</param>
/// <param name="Found">The segments that are not part of any seal yet.</param>
internal sealed record HourWork(
    DateTimeOffset Hour, IReadOnlyList<Seal> Seals, IReadOnlyList<SealInputs> Earlier,
    IReadOnlyList<FoundSegment> Found)
{
    /// <summary>
    /// Returns the objects to download: all segments of the hour and the totals files of its earlier seals.
    /// </summary>
    public IReadOnlyList<(ObjectKey Key, string Hash)> GetRequiredObjects() =>
    [
        .. Earlier.SelectMany(inputs => inputs.Segments).Select(segment => (segment.ToKey(), segment.Hash)),
        .. Found.Select(found => (found.Segment.Key, found.Manifest!.Hash)),
        .. GetEarlierSumHashes().Select(hash => (BillingKeys.Sums(hash), hash)),
    ];

    public IEnumerable<RawSegment> GetSegments() =>
        Earlier.SelectMany(inputs => inputs.Segments).Select(segment => RawSegment.TryParse(segment.ToKey())!)
            .Concat(Found.Select(found => found.Segment));

    /// <summary>
    /// Returns the hashes of the usage totals files that were written when this hour was sealed earlier.
    /// </summary>
    public IEnumerable<string> GetEarlierSumHashes() => Seals.Select(seal => seal.Sums).OfType<string>();

    /// <summary>Builds the record that lists the inputs from which the new seal log entry was computed.</summary>
    public SealInputs ToInputs(SummedHour summed, IReadOnlyList<PlanBoundary> cuts, IReadOnlyList<LostRecords> lost) =>
        new()
        {
            Hour = Hour,
            Segments =
        [
            .. Found.OrderBy(found => found.Segment.Key.ToString(), StringComparer.Ordinal)
                .Select(found => new SealedSegment(
                    found.Segment.Key.ToString(), found.Manifest!.Hash, found.Manifest.Records)),
        ],
            Epochs = summed.Epochs,
            Cuts = cuts,
            Lost = [.. lost.Where(each => each.Epoch < Hour.AddHours(1).ToUnixTimeMilliseconds())],
        };

    /// <summary>Computes the cumulative record count of each epoch, including the new seal.</summary>
    /// <param name="before">The cumulative counts before the new seal.</param>
    /// <param name="now">The counts for the entire hour, including its earlier seals.</param>
    /// <param name="isDone">Selects the epochs whose counts no longer need to be carried forward.</param>
    public IReadOnlyList<EpochCount> ComputeCumulativeCounts(
        IReadOnlyList<EpochCount> before, IReadOnlyList<EpochCount> now, Func<EpochId, bool> isDone)
    {
        var counts = new SortedDictionary<EpochId, long>();
        Add(counts, before, 1);
        Add(counts, now, 1);
        if (Earlier.Count > 0) Add(counts, Earlier[^1].Epochs, -1);
        return [.. counts.Where(count => !isDone(count.Key))
            .Select(count => new EpochCount(count.Key.Recorder, count.Key.Epoch, count.Value))];
    }

    private static void Add(SortedDictionary<EpochId, long> counts, IEnumerable<EpochCount> more, int sign)
    {
        foreach (var count in more)
        {
            var id = new EpochId(count.Recorder, count.Epoch);
            counts[id] = counts.GetValueOrDefault(id) + (sign * count.Records);
        }
    }
}
