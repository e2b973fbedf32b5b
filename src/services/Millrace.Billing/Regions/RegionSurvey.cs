using Millrace.Core.Objects;
using Millrace.Core.Usage;

namespace Millrace.Billing.Regions;

/// <summary>
/// Determines which regions exist and which of their stores can be read, and stores each region's history. Writes
/// nothing if the installation has no regions. Not thread-safe.
/// </summary>
/// <param name="directory">The region records, or null if billing has no access to management's database.</param>
internal sealed class RegionSurvey(IObjectStore own, IBillingRegions? directory, TimeProvider time)
{
    private const string Unclaimed = "billing has not read its usage store yet. Run 'millrace bill seal', and check "
        + "that management has the same Storage section as billing.";

    /// <summary>Billing's own store combined with the stores that the latest survey could read.</summary>
    public RegionalStore Store { get; } = new(own);

    /// <summary>
    /// Whether the survey leaves all stores unchanged. A store that has no claim yet is then reported as a problem.
    /// </summary>
    public bool IsReadOnly { get; init; }

    /// <summary>Returns the state of every region, ordered by name. Checkpoints are not read.</summary>
    /// <exception cref="InvalidDataException">Another seal log bills one of the stores.</exception>
    /// <exception cref="IOException">Billing's own store or the region records could not be read.</exception>
    public async Task<List<RegionState>> ReadAsync(CancellationToken cancellationToken)
    {
        var claim = await StoreClaims.ReadOwnAsync(own, cancellationToken);
        var records = directory is null ? [] : await directory.ListAsync(cancellationToken);
        if (claim is null && records.Count == 0) return [];
        if (claim is null && IsReadOnly) return [.. records.Select(CreateUnclaimed)];
        claim ??= await StoreClaims.ClaimOwnAsync(own, records, cancellationToken);
        var history = await ReadHistoryAsync(cancellationToken);
        var names = records.Select(record => record.Name).Union(history.Select(entries => entries.Key));
        var known = names.Order(StringComparer.Ordinal).Select(name => new RegionState
        {
            Name = name,
            Record = records.FirstOrDefault(record => record.Name == name),
            Events = [.. history[name]],
        }).ToList();
        var probed = await Task.WhenAll(known.Select(
            region => ProbeAsync(region, claim.Log, ChooseSourceName(region, known), cancellationToken)));
        Store.Routes = probed.Where(region => region.Source is not null).DistinctBy(region => region.Source)
            .ToDictionary(region => region.Source!.Value, region => region.Record!.Store);
        var regions = new List<RegionState>();
        foreach (var region in probed)
            regions.Add(await JoinAsync(await CheckSharingAsync(region, probed, cancellationToken), cancellationToken));
        return regions;
    }

    /// <summary>Returns the names of the regions that are declared lost. No region is contacted.</summary>
    public async Task<HashSet<string>> ReadLostAsync(CancellationToken cancellationToken) =>
    [
        .. (await ReadHistoryAsync(cancellationToken))
            .Select(events => new RegionState { Name = events.Key, Record = null, Events = [.. events] })
            .Where(region => region.Lost is not null).Select(region => region.Name),
    ];

    /// <summary>Records that a region is lost.</summary>
    public Task<RegionState> RecordLossAsync(
        RegionState region, RegionLoss loss, CancellationToken cancellationToken) =>
        AppendAsync(region, RegionEventKind.Lost, loss, cancellationToken);

    /// <summary>Ends a region's loss if the region has delivered a checkpoint since it was declared lost.</summary>
    public async Task<RegionState> RecordReturnAsync(RegionState region, CancellationToken cancellationToken) =>
        region.Problem is null && region.Reaches > region.Lost?.At
            ? await AppendAsync(region, RegionEventKind.Returned, null, cancellationToken)
            : region;

    /// <summary>Records that the usage from before a region joined has been sealed.</summary>
    public Task RecordBacklogSealedAsync(RegionState region, CancellationToken cancellationToken) =>
        AppendAsync(region, RegionEventKind.BacklogSealed, null, cancellationToken);

    /// <summary>Returns a copy of a region's state that reports a failed request to its store.</summary>
    public static RegionState MarkUnreadable(RegionState region, ObjectStoreException failure) => region with
    {
        Source = null,
        Problem = $"its usage store cannot be read ({failure.Message.TrimEnd('.')}). Restore access to the store.",
    };

    private static RegionState CreateUnclaimed(BillingRegion record) =>
        new() { Name = record.Name, Record = record, Events = [], Problem = Unclaimed };

    // A wrong record may have caused another region's store to be claimed under this region's name.
    private static string ChooseSourceName(RegionState region, List<RegionState> all)
    {
        var name = region.Name;
        while (all.Exists(other => other.Name != region.Name && other.KnownSource?.Name == name)) name += "_";
        return name;
    }

    private async Task<RegionState> ProbeAsync(
        RegionState region, string log, string sourceName, CancellationToken cancellationToken)
    {
        if (region.Record is not { } record)
        {
            return region with
            {
                Problem = "it has been billed before but has no record. Set Management:Store to the installation's "
                    + "management database.",
            };
        }
        try
        {
            return await IdentifyAsync(region, record, log, IsReadOnly ? null : sourceName, cancellationToken);
        }
        catch (ObjectStoreException exception)
        {
            return MarkUnreadable(region, exception);
        }
    }

    private static async Task<RegionState> IdentifyAsync(
        RegionState region, BillingRegion record, string log, string? claimAs, CancellationToken cancellationToken)
    {
        var expected = region.Lost is null ? region.KnownSource : null;

        // An unused store is not claimed, because the record may name the wrong bucket.
        var isNew = expected is null
            && await record.Store.ListAsync(UsageKeys.Epochs, null, cancellationToken).AnyAsync(cancellationToken);
        var source = await StoreClaims.IdentifyAsync(record, log, isNew ? claimAs : null, cancellationToken);
        if (isNew && source is null) return region with { Problem = Unclaimed };
        if (expected is null) return region with { Source = source, IsStoreUsed = isNew };
        return source == expected
            ? region with { Source = source, IsStoreUsed = true }
            : region with
            {
                Problem = $"its usage store was emptied or replaced ('{BillingKeys.Claim}' is missing or different). "
                    + "Restore the store from a backup.",
            };
    }

    // Checkpoints do not name their region. If a record names the store of an older region by mistake, that region's
    // checkpoints would hide the fact that the usage is being written elsewhere.
    private static async Task<RegionState> CheckSharingAsync(
        RegionState region, RegionState[] all, CancellationToken cancellationToken)
    {
        if (region is not { Source: not null, Record: { RemovedAt: null } record }) return region;
        var first = all.Where(other => other.Source == region.Source && other.Record!.RemovedAt is null)
            .MinBy(other => other.Record!.CreatedAt)!;
        if (first.Name == region.Name) return region;
        try
        {
            var usage = record.Store.ListAsync($"{UsageKeys.Raw}region={region.Name}/", null, cancellationToken);
            return await usage.AnyAsync(cancellationToken) ? region : region with
            {
                Problem = $"its record names the usage store of region {first.Name}, which contains no usage with "
                    + $"Metering:Region set to {region.Name}. Correct the region's settings or its record.",
            };
        }
        catch (ObjectStoreException exception)
        {
            return MarkUnreadable(region, exception);
        }
    }

    private async Task<RegionState> JoinAsync(RegionState region, CancellationToken cancellationToken) =>
        region is { Source: not null, KnownSource: null, Problem: null, IsStoreUsed: true }
            ? await AppendAsync(region, RegionEventKind.Joined, null, cancellationToken)
            : region;

    private async Task<RegionState> AppendAsync(
        RegionState region, RegionEventKind kind, RegionLoss? loss, CancellationToken cancellationToken)
    {
        var entry = new RegionEvent
        {
            Region = region.Name,
            Kind = kind,
            At = time.GetUtcNow(),
            Source = loss is null ? region.Source?.Name : null,
            Loss = loss,
        };
        if (IsReadOnly) return region with { Events = [.. region.Events, entry] };
        var key = BillingKeys.RegionEvent(region.Name, region.Events.Count + 1);
        await own.PutAsync(key, RegionSerializer.Write(entry), PutMode.Create, cancellationToken);
        var stored = await RegionSerializer.ReadEventAsync(own, key, cancellationToken);
        return stored?.Kind == kind
            ? region with { Events = [.. region.Events, stored] }
            : throw new IOException($"Another process has updated region {region.Name}. Run the command again.");
    }

    private async Task<ILookup<string, RegionEvent>> ReadHistoryAsync(CancellationToken cancellationToken)
    {
        var entries = new List<RegionEvent>();
        await foreach (var head in own.ListAsync(BillingKeys.Regions, null, cancellationToken))
        {
            if (await RegionSerializer.ReadEventAsync(own, head.Key, cancellationToken) is { } entry)
                entries.Add(entry);
        }
        return entries.ToLookup(entry => entry.Region, StringComparer.Ordinal);
    }
}
