using Millrace.Billing.Plans;
using Millrace.Billing.Raw;
using Millrace.Billing.Regions;
using Millrace.Core.Objects;
using Millrace.Core.Usage;

namespace Millrace.Billing.Sealing;

/// <summary>
/// Seals hours and adds late usage to sealed hours. Each step is stored before the next one starts, so any process can
/// resume an interrupted run. Not thread-safe.
/// </summary>
internal sealed class Sealer : IDisposable
{
    private readonly IObjectStore _store;
    private readonly IPlanHistory _plans;
    private readonly BillingOptions _options;
    private readonly TimeProvider _time;
    private readonly ISealStorage _storage;

    // Caches the missing sequence numbers of each epoch during a run, so that they are not recomputed for every hour
    // that is waiting for them.
    private readonly Dictionary<EpochId, List<SequenceRange>> _missing = [];

    /// <summary>Creates a sealer that aggregates with an embedded DuckDB instance.</summary>
    public Sealer(
        IObjectStore store, IUsageLedger? ledger, IPlanHistory plans, BillingOptions options, TimeProvider time,
        RegionSurvey? regions = null)
        : this(store, ledger, plans, options, time, new SealStorage(regions?.Store ?? store, options), regions)
    {
    }

    /// <summary>Creates a sealer that uses, and takes ownership of, the specified storage.</summary>
    /// <param name="regions">The regions, or null to read only <paramref name="store"/>.</param>
    /// <param name="storage">The storage, which must download from the combined store of the regions.</param>
    public Sealer(
        IObjectStore store, IUsageLedger? ledger, IPlanHistory plans, BillingOptions options, TimeProvider time,
        ISealStorage storage, RegionSurvey? regions = null)
    {
        (_store, _plans, _options, _time, _storage) = (regions?.Store ?? store, plans, options, time, storage);
        Regions = regions;
        Log = new SealLog(store, options);
        Inventory = new InventoryReader(_store, ledger, regions, Log, options, time);
    }

    /// <summary>The seal log entries that have been loaded so far.</summary>
    public SealLog Log { get; }

    /// <summary>The regions, or null if the sealer reads only one store.</summary>
    public RegionSurvey? Regions { get; }

    /// <summary>Reads the current segments, epochs and declared losses.</summary>
    public InventoryReader Inventory { get; }

    /// <summary>
    /// Seals every hour that is due and complete, and adds late segments to hours that are already sealed.
    /// </summary>
    /// <param name="progress">Optional receiver of the segment download progress for each hour.</param>
    /// <exception cref="ObjectStoreException">An object store request failed.</exception>
    /// <exception cref="UsageLedgerException">A usage ledger request failed.</exception>
    /// <exception cref="InvalidDataException">Stored data is missing or malformed.</exception>
    public async Task<SealReport> RunAsync(
        IProgress<SealProgress>? progress, CancellationToken cancellationToken)
    {
        await Log.ReadAsync(cancellationToken);
        var inventory = await Inventory.ReadAsync(cancellationToken);
        var report = new SealReport(inventory);
        _missing.Clear();
        foreach (var hour in GetDueHours(inventory))
        {
            cancellationToken.ThrowIfCancellationRequested();

            // Hours before the first seal count as complete, so the log must not start after a blocked hour.
            if (Log.First is null && inventory.Regions.Count > 0 && report.OpenHours.Count > 0) break;
            await TrySealHourAsync(hour, inventory, report, progress, cancellationToken);
        }
        if (Log.First is not null) await RecordSealedBacklogsAsync(inventory, report, cancellationToken);
        return report;
    }

    /// <summary>
    /// Scans the unarchived segments of a process run (epoch) and returns the missing sequence numbers. If some of its
    /// records are already sealed, numbers below the first one found are not reported, because their segments may have
    /// been archived.
    /// </summary>
    public async Task<List<SequenceRange>> FindMissingAsync(
        EpochStatus epoch, Inventory inventory, CancellationToken cancellationToken)
    {
        var delivered = epoch.Delivered;
        var segments = inventory.GetSegments(epoch.Id).Where(segment => segment.First <= delivered).ToList();
        var downloads = new List<(ObjectKey, string)>();
        foreach (var found in await new RawSegmentCatalog(_store, _options).ReadAsync(segments, cancellationToken))
        {
            if (found.Manifest is { } manifest) downloads.Add((found.Segment.Key, manifest.Hash));
        }
        var staged = await _storage.DownloadAsync(downloads, null, cancellationToken);
        var runs = _storage.GetSequenceRanges([.. staged.Select(each => each.Path).OfType<string>().Distinct()]);
        _storage.Remove(staged.Select(each => each.Hash));
        return SequenceRange.FindMissing(AddLostAndArchivedRanges(epoch, runs, inventory), delivered);
    }

    public void Dispose() => _storage.Dispose();

    private List<SequenceRange> AddLostAndArchivedRanges(
        EpochStatus epoch, List<SequenceRange> runs, Inventory inventory)
    {
        var lost = inventory.Lost.Where(each => each.Recorder == epoch.Id.Recorder && each.Epoch == epoch.Id.Epoch)
            .SelectMany(each => each.Ranges);
        var isArchived = Log.Counts.Any(count =>
            count.Recorder == epoch.Id.Recorder && count.Epoch == epoch.Id.Epoch && count.Records > 0)
            && !inventory.Sealed.SelectMany(hour => hour).Any(
                segment => segment.EpochId == epoch.Id && segment.First == 1);
        IEnumerable<SequenceRange> archived =
            isArchived && runs is [{ First: > 1 } first, ..] ? [new(1, first.First - 1)] : [];
        return [.. runs.Concat(lost).Concat(archived).OrderBy(range => range.First)];
    }

    private List<DateTimeOffset> GetDueHours(Inventory inventory)
    {
        if ((Log.First ?? inventory.GetFirstHour()) is not { } first) return [];
        var now = _time.GetUtcNow();
        var hours = new SortedSet<DateTimeOffset>(inventory.Open.Select(hour => hour.Key));
        for (var hour = Log.GetNextUnsealedHour(first); SealRules.IsDue(
            hour, now, _options.SealDelay); hour = hour.AddHours(1))
        {
            if (!Log.IsSealed(hour)) hours.Add(hour);
        }
        return [.. hours.Where(hour => SealRules.IsDue(hour, now, _options.SealDelay))];
    }

    private async Task TrySealHourAsync(
        DateTimeOffset hour, Inventory inventory, SealReport report, IProgress<SealProgress>? progress,
        CancellationToken cancellationToken)
    {
        var isLate = IsLate(hour, inventory);
        var blockers = isLate ? [] : await GetBlockersAsync(hour, inventory, cancellationToken);
        var awaited = inventory.Open[hour].Where(found => !inventory.Regions.IsLostIn(found.Segment.Source, hour));
        blockers = [.. blockers, .. GetSegmentBlockers(awaited)];
        if (blockers.Count > 0)
        {
            report.AddBlockedHour(hour, blockers);
            return;
        }
        var seals = Log.GetSeals(hour);
        var earlier = new List<SealInputs>();
        foreach (var seal in seals) earlier.Add(await Inventory.GetInputsAsync(seal, cancellationToken));
        var hourProgress = new Progress(progress, hour);
        var work = await new LostSegmentFilter(_storage, inventory, report).ApplyAsync(
            new HourWork(hour, seals, earlier, [.. inventory.Open[hour]]), cancellationToken);
        if (isLate && work.Found.Count == 0) return;
        var staged = await _storage.DownloadAsync(work.GetRequiredObjects(), hourProgress, cancellationToken);
        var faults = staged.Where(each => each.Fault is not null).Select(
            each => CreateSegmentBlocker(each.Key, each.Fault!)).ToList();
        if (faults.Count > 0)
        {
            report.AddBlockedHour(hour, faults);
            return;
        }
        await SealAsync(work, staged, inventory, report, cancellationToken);
        _storage.Remove(staged.Select(each => each.Hash));
    }

    // A new region's usage must not move the start of the log back. The hours in between would need the record counts
    // of ended epochs, which the log no longer carries.
    private bool IsLate(DateTimeOffset hour, Inventory inventory) => Log.IsSealed(hour)
        || (hour < Log.First && inventory.Open[hour].Any(found => found.Segment.Source != UsageSource.Own));

    private async Task RecordSealedBacklogsAsync(
        Inventory inventory, SealReport report, CancellationToken cancellationToken)
    {
        var blocked = report.OpenHours.Keys.SelectMany(hour => inventory.Open[hour])
            .Select(found => found.Segment.Source).ToHashSet();
        foreach (var region in inventory.Regions)
        {
            if (region is { Source: { } source, Problem: null } && source == region.KnownSource
                && inventory.Regions.HasBacklog(source) && !blocked.Contains(source))
            {
                await Regions!.RecordBacklogSealedAsync(region, cancellationToken);
            }
        }
    }

    private async Task<IReadOnlyList<Blocker>> GetBlockersAsync(
        DateTimeOffset hour, Inventory inventory, CancellationToken cancellationToken)
    {
        var epochs = inventory.GetAwaitedEpochs(hour).ToList();
        var gaps = SealRules.GetBlockers(hour, epochs).Where(blocker => blocker.Kind == BlockerKind.Gap)
            .Select(blocker => blocker.Epoch).ToHashSet();
        for (var i = 0; i < epochs.Count; i++)
        {
            if (!gaps.Contains(epochs[i].Id)) continue;
            if (!_missing.TryGetValue(epochs[i].Id, out var missing))
                _missing[epochs[i].Id] = missing = await FindMissingAsync(epochs[i], inventory, cancellationToken);
            epochs[i] = epochs[i] with { Missing = missing };
        }
        return [.. inventory.GetRegionBlockers(hour), .. SealRules.GetBlockers(hour, epochs)];
    }

    private static IEnumerable<Blocker> GetSegmentBlockers(IEnumerable<FoundSegment> segments) =>
        segments.Where(found => found.Fault is not null).Select(
            found => CreateSegmentBlocker(found.Segment.Key, found.Fault!));

    private static Blocker CreateSegmentBlocker(ObjectKey key, string fault) => new(
        RawSegment.TryParse(key) is { } segment ? segment.EpochId : new EpochId("billing", 0), BlockerKind.Segment,
        fault);

    private async Task SealAsync(
        HourWork work, IReadOnlyList<StagedObject> staged, Inventory inventory, SealReport report,
        CancellationToken cancellationToken)
    {
        var paths = staged.DistinctBy(each => each.Key).ToDictionary(each => each.Key, each => each.Path!);
        var cuts = work.Earlier is [var first, ..]
            ? first.Cuts
            : await ReadPlanBoundariesAsync(work.Hour, cancellationToken);
        var summed = Sum(work, cuts, paths);
        var inputs = work.ToInputs(summed, cuts, inventory);
        var hash = await StoreAsync(inputs, cancellationToken);
        var sums = summed.Path is { } path ? await StoreAsync(path, cancellationToken) : null;
        var counts = work.ComputeCumulativeCounts(Log.Counts, summed.Epochs, epoch => IsDone(epoch, inventory));
        var isMine = await Log.AppendAsync(
            (number, previous) => new Seal
            {
                Number = number,
                Previous = previous,
                Hour = work.Hour,
                IsLate = IsLate(work.Hour, inventory),
                Inputs = hash,
                Sums = sums,
                Answers = summed.Answers,
                Epochs = counts,
            },
            cancellationToken);
        if (!isMine) throw new SealRaceException(work.Hour);
        report.AddSeal(Log.Seals[^1]);
    }

    // Late usage is aggregated only with the earlier segments from the same stores, because another region may be lost.
    private SummedHour Sum(HourWork work, IReadOnlyList<PlanBoundary> cuts, Dictionary<ObjectKey, string> paths)
    {
        List<(RawSegment, string)> Locate(IEnumerable<RawSegment> segments) =>
            [.. segments.Select(segment => (segment, paths[segment.Key]))];

        var before = work.GetEarlierSumHashes().Select(hash => paths[BillingKeys.Sums(hash)]).ToList();
        if (work.IsPartial && _storage.Sum(work.Hour, Locate(work.GetEarlierSegments()), cuts, []).Path is { } path)
            before.Add(path);
        var summed = _storage.Sum(work.Hour, Locate(work.GetSegments()), cuts, before);
        return summed with { Epochs = work.AddUnaffectedCounts(summed.Epochs) };
    }

    // Returns true if a process run (epoch) can no longer affect an unsealed hour. Later seal log entries then omit its
    // record count.
    private bool IsDone(EpochId id, Inventory inventory)
    {
        var frontier = Log.First is { } first ? Log.GetNextUnsealedHour(first) : DateTimeOffset.MinValue;
        return inventory.Epochs.FirstOrDefault(epoch => epoch.Id == id) is { } epoch
            && epoch.HasEnded && epoch.Reaches + SealRules.EndedEpochGracePeriod < frontier;
    }

    private async Task<IReadOnlyList<PlanBoundary>> ReadPlanBoundariesAsync(
        DateTimeOffset hour, CancellationToken cancellationToken)
    {
        var cuts = new List<PlanBoundary>();
        await foreach (var planPeriod in _plans.ReadAsync(hour, hour.AddHours(1), cancellationToken))
        {
            if (planPeriod.From > hour) cuts.Add(new(planPeriod.Tenant, planPeriod.From));
            if (planPeriod.Until is { } end && end < hour.AddHours(1)) cuts.Add(new(planPeriod.Tenant, end));
        }
        return [.. cuts.Distinct().OrderBy(cut => cut.Tenant, StringComparer.Ordinal).ThenBy(cut => cut.At)];
    }

    private async Task<string> StoreAsync(SealInputs inputs, CancellationToken cancellationToken)
    {
        var bytes = SealSerializer.Write(inputs);
        var hash = SmallObjects.Hash(bytes);
        await _store.PutAsync(BillingKeys.Inputs(hash), bytes, PutMode.Create, cancellationToken);
        return hash;
    }

    private async Task<string> StoreAsync(string path, CancellationToken cancellationToken)
    {
        var bytes = await _storage.ReadAsync(path, cancellationToken);
        var hash = SmallObjects.Hash(bytes);
        await _store.PutAsync(BillingKeys.Sums(hash), bytes, PutMode.Create, cancellationToken);
        return hash;
    }

    private sealed class Progress(IProgress<SealProgress>? outer, DateTimeOffset hour) : IProgress<StagingProgress>
    {
        public void Report(StagingProgress value) => outer?.Report(new(hour, value));
    }
}

/// <summary>The progress of a sealing run.</summary>
/// <param name="Hour">The hour being sealed.</param>
/// <param name="Staging">The download progress of the hour's segments.</param>
public readonly record struct SealProgress(DateTimeOffset Hour, StagingProgress Staging);

/// <summary>Thrown when another process appended to the seal log first. The operation can be retried.</summary>
internal sealed class SealRaceException(DateTimeOffset hour) : IOException(
    $"Another process has appended to the seal log while the hour {hour.UtcDateTime:yyyy-MM-dd'T'HH} was being "
    + "aggregated. Run the command again.");
