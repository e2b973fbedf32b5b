using Millrace.Billing.Raw;
using Millrace.Billing.Regions;
using Millrace.Core.Objects;
using Millrace.Core.Usage;

namespace Millrace.Billing.Sealing;

/// <summary>
/// A snapshot of the data needed to finalize hourly usage: the usage files (segments), the process runs that wrote them
/// (epochs), and the records declared lost.
/// </summary>
internal sealed class Inventory
{
    /// <summary>The unsealed segments, by hour.</summary>
    public required ILookup<DateTimeOffset, FoundSegment> Open { get; init; }

    /// <summary>The usage segments that have been finalized but not yet archived, by hour.</summary>
    public required ILookup<DateTimeOffset, RawSegment> Sealed { get; init; }

    /// <summary>All epochs, with their record counts.</summary>
    public required IReadOnlyList<EpochStatus> Epochs { get; init; }

    /// <summary>All loss declarations.</summary>
    public required IReadOnlyList<LostRecords> Lost { get; init; }

    /// <summary>All regions. Empty if the installation has no region records.</summary>
    public required IReadOnlyList<RegionState> Regions { get; init; }

    /// <summary>Returns the epochs for which an hour waits, which excludes those of lost regions.</summary>
    public IEnumerable<EpochStatus> GetAwaitedEpochs(DateTimeOffset hour) =>
        Epochs.Where(epoch => SealRules.IsRelevant(hour, epoch) && !IsInLostRegion(epoch.Id, hour));

    /// <summary>Returns whether billing has stopped waiting for an epoch's region.</summary>
    public bool IsInLostRegion(EpochId epoch, DateTimeOffset hour) =>
        Regions.IsLostIn(UsageSource.FromRecorder(epoch.Recorder), hour);

    /// <summary>Returns one blocker for each region for which an hour must wait.</summary>
    public IEnumerable<Blocker> GetRegionBlockers(DateTimeOffset hour) => Regions
        .Select(region => region.GetWaitReason(hour) is { } reason
            ? new Blocker(new EpochId(region.Name, 0), BlockerKind.Region, reason)
            : null)
        .OfType<Blocker>();

    /// <summary>Returns all segments of an epoch that are in the hot store.</summary>
    public IEnumerable<RawSegment> GetSegments(EpochId epoch) =>
        Open.SelectMany(hour => hour).Select(found => found.Segment).Concat(Sealed.SelectMany(hour => hour))
            .Where(segment => segment.EpochId == epoch);

    /// <summary>
    /// Returns the earliest hour that has unsealed usage or in which an edge or worker started or a region was created,
    /// or null if there is none.
    /// </summary>
    public DateTimeOffset? GetFirstHour()
    {
        var created = Regions.Select(region => region.Record?.CreatedAt).OfType<DateTimeOffset>();
        var hours = Open.Select(hour => hour.Key).Concat(
            Epochs.Select(epoch => epoch.BeganAt).Concat(created).Select(TruncateToHour)).ToList();
        return hours.Count == 0 ? null : hours.Min();
    }

    public static DateTimeOffset TruncateToHour(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeSeconds(time.ToUnixTimeSeconds() / 3600 * 3600);
}

/// <summary>Builds an <see cref="Inventory"/> from the object store and the usage ledger.</summary>
internal sealed class InventoryReader(
    IObjectStore store, IUsageLedger? ledger, RegionSurvey? survey, SealLog log, BillingOptions options,
    TimeProvider time)
{
    private readonly RawSegmentCatalog _listing = new(store, options);
    private readonly EpochStatusReader _epochReader = new(store, options);
    private readonly SourceScanner _scanner = new(store, ledger, survey, options);

    // The inputs of a seal never change, so they are cached. An entry is evicted when its hour is too old to be
    // scanned.
    private readonly Dictionary<string, SealInputs> _inputs = [];

    /// <summary>Reads the current checkpoints, declared losses and segments.</summary>
    /// <exception cref="ObjectStoreException">An object store request failed.</exception>
    /// <exception cref="UsageLedgerException">A usage ledger request failed.</exception>
    /// <exception cref="InvalidDataException">Stored data is missing or malformed.</exception>
    public async Task<Inventory> ReadAsync(CancellationToken cancellationToken)
    {
        var from = GetScanStart();
        var (regions, epochs, segments) = await _scanner.ScanAsync(from, cancellationToken);
        var lost = await _epochReader.ReadLossesAsync(cancellationToken);
        var sealedKeys = await GetSealedKeysAsync(from, segments, cancellationToken);
        var parts = segments.ToLookup(segment => sealedKeys.Contains(segment.Key.ToString()));
        var open = RejectCopies(await _listing.ReadAsync([.. parts[false]], cancellationToken), segments);
        return new Inventory
        {
            Open = open.ToLookup(found => found.Segment.Hour),
            Sealed = parts[true].ToLookup(segment => segment.Hour),
            Epochs = [.. epochs.Select(epoch => WithRecordCounts(epoch, open, lost))],
            Lost = lost,
            Regions = regions,
        };
    }

    /// <summary>Reads a seal's inputs and verifies their hash.</summary>
    public async Task<SealInputs> GetInputsAsync(Seal seal, CancellationToken cancellationToken)
    {
        if (_inputs.TryGetValue(seal.Inputs, out var known)) return known;
        var key = BillingKeys.Inputs(seal.Inputs);
        var (inputs, hash) = await SealSerializer.ReadInputsAsync(store, key, cancellationToken)
            ?? throw new InvalidDataException(
                $"'{key}', which lists the usage files finalized by billing seal {seal.Number}, is missing.");
        if (hash != seal.Inputs) throw new InvalidDataException($"'{key}' was altered: its SHA-256 hash is {hash}.");
        return _inputs[seal.Inputs] = inputs;
    }

    // Records are deduplicated within each store, so a segment that was copied to another store would count twice.
    private static List<FoundSegment> RejectCopies(List<FoundSegment> open, List<RawSegment> all)
    {
        var copied = all.CountBy(segment => segment.UnqualifiedKey).Where(count => count.Value > 1)
            .Select(count => count.Key).ToHashSet();
        return open.ConvertAll(found => copied.Contains(found.Segment.UnqualifiedKey)
            ? found with
            {
                Fault = $"'{found.Segment.UnqualifiedKey}' is in the usage stores of several regions. Stop copying "
                    + "usage between the stores, and delete the copy that is not sealed.",
            }
            : found);
    }

    private DateTimeOffset GetScanStart()
    {
        if (log.First is not { } first) return DateTimeOffset.UnixEpoch;
        var (late, next) = (time.GetUtcNow() - options.LateWindow, log.GetNextUnsealedHour(first));
        return late < next ? late : next;
    }

    private async Task<HashSet<string>> GetSealedKeysAsync(
        DateTimeOffset from, List<RawSegment> segments, CancellationToken cancellationToken)
    {
        // The backlog of a new region can be older than the start of the scan.
        var listed = segments.Select(segment => segment.Hour).ToHashSet();
        var seals = log.Seals.Where(seal => seal.Hour >= from.AddDays(-1) || listed.Contains(seal.Hour)).ToList();
        var current = seals.Select(seal => seal.Inputs).ToHashSet();
        foreach (var hash in _inputs.Keys.Where(hash => !current.Contains(hash)).ToList()) _inputs.Remove(hash);
        var keys = new HashSet<string>(StringComparer.Ordinal);
        foreach (var seal in seals)
        {
            foreach (var segment in (await GetInputsAsync(seal, cancellationToken)).Segments) keys.Add(segment.Key);
        }
        return keys;
    }

    // Count only the segments that the process has reported as uploaded in its checkpoint. Newer segments are counted
    // after a later checkpoint includes them.
    private EpochStatus WithRecordCounts(EpochStatus epoch, List<FoundSegment> open, IReadOnlyList<LostRecords> lost)
    {
        var ofEpoch = lost.Where(each => each.Recorder == epoch.Id.Recorder && each.Epoch == epoch.Id.Epoch).ToList();
        var sealedCount = log.Counts.SingleOrDefault(
            count => count.Recorder == epoch.Id.Recorder && count.Epoch == epoch.Id.Epoch)?.Records ?? 0;
        var delivered = epoch.Raw?.Delivered ?? 0;
        return epoch with
        {
            Counted = sealedCount
                + open.Where(found => found.Segment.EpochId == epoch.Id && found.Segment.Last <= delivered)
                .Sum(found => found.Manifest?.Records ?? 0),
            Lost = ofEpoch.SelectMany(each => each.Ranges).Sum(range => range.Count),
            IsGivenUp = ofEpoch.Exists(each => each.IsGivenUp),
        };
    }
}
