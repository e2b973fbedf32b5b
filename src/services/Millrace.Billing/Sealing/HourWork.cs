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
    private readonly HashSet<UsageSource> _affected = [.. Found.Select(found => found.Segment.Source)];

    /// <summary>Whether the hour's earlier seals include a store that has no new segments.</summary>
    public bool IsPartial => Earlier.SelectMany(inputs => inputs.Segments).Any(segment => !IsAffected(segment));

    /// <summary>
    /// Returns the objects to download: the hour's segments in the stores that have new segments, and the totals files
    /// of its earlier seals.
    /// </summary>
    public IReadOnlyList<(ObjectKey Key, string Hash)> GetRequiredObjects() =>
    [
        .. Earlier.SelectMany(inputs => inputs.Segments).Where(IsAffected)
            .Select(segment => (segment.ToKey(), segment.Hash)),
        .. Found.Select(found => (found.Segment.Key, found.Manifest!.Hash)),
        .. GetEarlierSumHashes().Select(hash => (BillingKeys.Sums(hash), hash)),
    ];

    /// <summary>Returns the sealed segments of the stores that have new segments.</summary>
    public IEnumerable<RawSegment> GetEarlierSegments() => Earlier.SelectMany(inputs => inputs.Segments)
        .Where(IsAffected).Select(segment => RawSegment.TryParse(segment.ToKey())!);

    public IEnumerable<RawSegment> GetSegments() => GetEarlierSegments().Concat(Found.Select(found => found.Segment));

    /// <summary>
    /// Returns the hashes of the totals files of the hour's earlier seals. Returns none if <see cref="IsPartial"/> is
    /// true, because the files then include usage that is not aggregated again.
    /// </summary>
    public IEnumerable<string> GetEarlierSumHashes() =>
        IsPartial ? [] : Seals.Select(seal => seal.Sums).OfType<string>();

    /// <summary>Adds the hour's record counts from the stores that have no new segments.</summary>
    public IReadOnlyList<EpochCount> AddUnaffectedCounts(IReadOnlyList<EpochCount> counts) => IsPartial
        ? [.. Earlier[^1].Epochs.Where(count => !_affected.Contains(UsageSource.FromRecorder(count.Recorder)))
            .Concat(counts).OrderBy(count => new EpochId(count.Recorder, count.Epoch))]
        : counts;

    /// <summary>Builds the record that lists the inputs from which the new seal log entry was computed.</summary>
    public SealInputs ToInputs(SummedHour summed, IReadOnlyList<PlanBoundary> cuts, Inventory inventory) =>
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
            Lost = [.. inventory.Lost.Where(each => each.Epoch < Hour.AddHours(1).ToUnixTimeMilliseconds())],
            LostRegions = inventory.Regions.Count == 0
                ? null
                : [.. inventory.Regions.SelectMany(region => region.GetLosses(Hour, Hour.AddHours(1)))],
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

    private bool IsAffected(SealedSegment segment) => _affected.Contains(UsageSource.FromKey(segment.Key));

    private static void Add(SortedDictionary<EpochId, long> counts, IEnumerable<EpochCount> more, int sign)
    {
        foreach (var count in more)
        {
            var id = new EpochId(count.Recorder, count.Epoch);
            counts[id] = counts.GetValueOrDefault(id) + (sign * count.Records);
        }
    }
}
