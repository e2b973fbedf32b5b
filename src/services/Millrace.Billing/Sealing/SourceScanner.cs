using Millrace.Billing.Raw;
using Millrace.Billing.Regions;
using Millrace.Core.Objects;
using Millrace.Core.Usage;

namespace Millrace.Billing.Sealing;

/// <summary>
/// Lists the epochs and segments in every usage store. A failure in a region's store or ledger is recorded in the
/// region's state, so that billing can continue if the region is lost.
/// </summary>
internal sealed class SourceScanner(
    IObjectStore store, IUsageLedger? ledger, RegionSurvey? survey, BillingOptions options)
{
    private readonly RawSegmentCatalog _listing = new(store, options);
    private readonly EpochStatusReader _epochs = new(store, options);

    /// <summary>Scans all stores.</summary>
    /// <param name="from">The first day whose segments are listed, except in stores that have a backlog.</param>
    public async Task<SourceScan> ScanAsync(DateTimeOffset from, CancellationToken cancellationToken)
    {
        var scan = new SourceScan(survey is null ? [] : await survey.ReadAsync(cancellationToken), [], []);
        foreach (var source in scan.Regions.GetSources())
        {
            try
            {
                await ScanAsync(scan, source, from, cancellationToken);
            }
            catch (ObjectStoreException exception) when (source != UsageSource.Own)
            {
                Update(scan, source, region => RegionSurvey.MarkUnreadable(region, exception));
            }
        }
        for (var i = 0; i < scan.Regions.Count; i++)
            scan.Regions[i] = await survey!.RecordReturnAsync(scan.Regions[i], cancellationToken);
        return scan;
    }

    private static void Update(SourceScan scan, UsageSource source, Func<RegionState, RegionState> update)
    {
        for (var i = 0; i < scan.Regions.Count; i++)
        {
            if (scan.Regions[i].Source == source) scan.Regions[i] = update(scan.Regions[i]);
        }
    }

    private async Task ScanAsync(
        SourceScan scan, UsageSource source, DateTimeOffset from, CancellationToken cancellationToken)
    {
        // Read the checkpoints first, so that every segment they report as delivered exists when the segments are
        // listed.
        var epochs = await _epochs.ReadAsync(source, cancellationToken);
        var reaches = epochs.Values.Max(epoch => epoch.Raw?.Reaches);
        try
        {
            foreach (var each in SelectLedgers(scan.Regions, source, hasEpochs: epochs.Count > 0))
            {
                await EpochStatusReader.AddLedgerAsync(
                    epochs, source, each, from - SealRules.EndedEpochGracePeriod, cancellationToken);
            }
        }
        catch (UsageLedgerException exception) when (scan.Regions.Exists(region => region.Source == source))
        {
            var problem = $"its usage ledger cannot be read ({exception.Message.TrimEnd('.')}). Restore the ledger.";
            Update(scan, source, region => region.IsActive ? region with { Problem = problem } : region);
        }
        var start = scan.Regions.HasBacklog(source) ? DateTimeOffset.UnixEpoch : from;
        scan.Segments.AddRange(await _listing.ListAsync(source, start, cancellationToken));
        scan.Epochs.AddRange(epochs.Values);
        Update(scan, source, region => region with { Reaches = reaches });
    }

    private List<IUsageLedger> SelectLedgers(List<RegionState> regions, UsageSource source, bool hasEpochs)
    {
        var active = regions.FindAll(region => region.Source == source && region.IsActive);

        // If no region uses billing's own store, the ledger in billing's settings describes some other store.
        var hasNoRecord = regions.Count == 0 || (hasEpochs && !regions.Exists(region => region.KnownSource == source));
        return active.GetLedgers(source, active.Count > 0 || hasNoRecord ? ledger : null);
    }
}

/// <summary>The regions, and the epochs and segments in their stores. Record counts are not filled in.</summary>
internal sealed record SourceScan(List<RegionState> Regions, List<EpochStatus> Epochs, List<RawSegment> Segments);
