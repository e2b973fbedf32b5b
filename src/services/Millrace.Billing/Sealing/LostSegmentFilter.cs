using Millrace.Billing.Raw;
using Millrace.Billing.Regions;
using Millrace.Core.Objects;

namespace Millrace.Billing.Sealing;

/// <summary>Omits the unusable segments of lost regions, so that a partly destroyed store blocks no hour.</summary>
internal sealed class LostSegmentFilter(ISealStorage storage, Inventory inventory, SealReport report)
{
    /// <summary>Returns the work without the unusable segments of lost regions, and reports those segments.</summary>
    public async Task<HourWork> ApplyAsync(HourWork work, CancellationToken cancellationToken)
    {
        var kept = new List<FoundSegment>();
        foreach (var ofSource in work.Found.GroupBy(found => found.Segment.Source))
        {
            if (inventory.Regions.IsLostIn(ofSource.Key, work.Hour))
                kept.AddRange(await SelectUsableAsync(work, ofSource, cancellationToken));
            else
                kept.AddRange(ofSource);
        }
        return new HourWork(work.Hour, work.Seals, work.Earlier, kept);
    }

    private async Task<List<FoundSegment>> SelectUsableAsync(
        HourWork work, IGrouping<UsageSource, FoundSegment> segments, CancellationToken cancellationToken)
    {
        var valid = segments.Where(found => found.Fault is null);
        var staged = await storage.DownloadAsync(
            [.. valid.Select(found => (found.Segment.Key, found.Manifest!.Hash))], null, cancellationToken);
        var faults = staged.ToDictionary(each => each.Key, each => each.Fault);
        var usable = new List<FoundSegment>();
        foreach (var found in segments)
        {
            if ((found.Fault ?? faults[found.Segment.Key]) is { } fault) report.AddOmission(work.Hour, fault);
            else usable.Add(found);
        }
        if (usable.Count == 0) return usable;

        // Late segments cannot be deduplicated without the sealed segments from the same store.
        List<(ObjectKey, string)> downloads = [.. work.Earlier.SelectMany(inputs => inputs.Segments)
            .Where(each => UsageSource.FromKey(each.Key) == segments.Key).Select(each => (each.ToKey(), each.Hash))];
        var earlier = await storage.DownloadAsync(downloads, null, cancellationToken);
        if (earlier.FirstOrDefault(each => each.Fault is not null) is not { } broken) return usable;
        foreach (var found in usable)
            report.AddOmission(work.Hour, $"'{found.Segment.Key}' requires a sealed segment. {broken.Fault}");
        storage.Remove(staged.Concat(earlier).Select(each => each.Hash));
        return [];
    }
}
