using Millrace.Billing.Raw;
using Millrace.Core.Usage;

namespace Millrace.Billing.Regions;

/// <summary>Maps regions to the usage stores and ledgers that billing reads.</summary>
internal static class RegionSources
{
    /// <summary>Returns billing's own store and each readable store of a region, once.</summary>
    public static List<UsageSource> GetSources(this IEnumerable<RegionState> regions) =>
        [.. regions.Select(region => region.Source).OfType<UsageSource>().Prepend(UsageSource.Own).Distinct()];

    /// <summary>Returns the ledgers in the records of a store's regions, once each.</summary>
    /// <param name="own">The ledger in billing's settings, which applies to billing's own store by default.</param>
    public static List<IUsageLedger> GetLedgers(
        this IEnumerable<RegionState> regions, UsageSource source, IUsageLedger? own)
    {
        var ledgers = regions.Where(region => region.KnownSource == source).Select(region => region.Record?.Ledger)
            .OfType<IUsageLedger>().Distinct().ToList();
        return ledgers.Count == 0 && source == UsageSource.Own && own is not null ? [own] : ledgers;
    }

    /// <summary>Returns whether a store may still contain unsealed usage from before its region joined.</summary>
    public static bool HasBacklog(this IEnumerable<RegionState> regions, UsageSource source) =>
        source != UsageSource.Own && !regions.SelectMany(region => region.Events).Any(
            entry => entry.Kind == RegionEventKind.BacklogSealed && entry.Source == source.Name);

    /// <summary>Returns whether loss declarations cover an hour for every region that still uses a store.</summary>
    public static bool IsLostIn(this IEnumerable<RegionState> regions, UsageSource source, DateTimeOffset hour)
    {
        var members = regions.Where(region => region.Source == source).ToList();
        return members.Exists(region => region.IsLostIn(hour))
            && members.TrueForAll(region => region.IsLostIn(hour) || region.Record!.RemovedAt is not null);
    }
}
