using Millrace.Billing.Raw;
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

    /// <summary>Returns all segments of an epoch that are in the hot store.</summary>
    public IEnumerable<RawSegment> GetSegments(EpochId epoch) =>
        Open.SelectMany(hour => hour).Select(found => found.Segment).Concat(Sealed.SelectMany(hour => hour))
            .Where(segment => segment.EpochId == epoch);

    /// <summary>
    /// Returns the earliest hour that has unsealed usage or in which an edge or worker started, or null if there is
    /// none.
    /// </summary>
    public DateTimeOffset? GetFirstHour()
    {
        var hours = Open.Select(hour => hour.Key).Concat(
            Epochs.Select(epoch => TruncateToHour(epoch.BeganAt))).ToList();
        return hours.Count == 0 ? null : hours.Min();
    }

    public static DateTimeOffset TruncateToHour(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeSeconds(time.ToUnixTimeSeconds() / 3600 * 3600);
}

/// <summary>Builds an <see cref="Inventory"/> from the object store and the usage ledger.</summary>
internal sealed class InventoryReader(
    IObjectStore store, IUsageLedger? ledger, SealLog log, BillingOptions options, TimeProvider time)
{
    private readonly RawSegmentCatalog _listing = new(store, options);
    private readonly EpochStatusReader _epochReader = new(store, ledger, options);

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

        // Read the checkpoints first, so that every segment they report as delivered exists when the segments are
        // listed.
        var epochs = await _epochReader.ReadAsync(from - SealRules.EndedEpochGracePeriod, cancellationToken);
        var lost = await _epochReader.ReadLossesAsync(cancellationToken);
        var segments = await _listing.ListAsync(from, cancellationToken);
        var sealedKeys = await GetSealedKeysAsync(from, cancellationToken);
        var parts = segments.ToLookup(segment => sealedKeys.Contains(segment.Key.ToString()));
        var open = await _listing.ReadAsync([.. parts[false]], cancellationToken);
        return new Inventory
        {
            Open = open.ToLookup(found => found.Segment.Hour),
            Sealed = parts[true].ToLookup(segment => segment.Hour),
            Epochs = [.. epochs.Select(epoch => WithRecordCounts(epoch, open, lost))],
            Lost = lost,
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

    private DateTimeOffset GetScanStart()
    {
        if (log.First is not { } first) return DateTimeOffset.UnixEpoch;
        var (late, next) = (time.GetUtcNow() - options.LateWindow, log.GetNextUnsealedHour(first));
        return late < next ? late : next;
    }

    private async Task<HashSet<string>> GetSealedKeysAsync(DateTimeOffset from, CancellationToken cancellationToken)
    {
        var seals = log.Seals.Where(seal => seal.Hour >= from.AddDays(-1)).ToList();
        var wanted = seals.Select(seal => seal.Inputs).ToHashSet();
        foreach (var hash in _inputs.Keys.Where(hash => !wanted.Contains(hash)).ToList()) _inputs.Remove(hash);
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
