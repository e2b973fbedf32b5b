using Millrace.Billing.Raw;
using Millrace.Billing.Regions;
using Millrace.Billing.Sealing;
using Millrace.Core.Usage;

namespace Millrace.Billing.Reconciling;

/// <summary>The ledgers with which a month is reconciled, and the hours that those ledgers do not cover.</summary>
/// <param name="Excluded">The hours that contain sealed usage from a store without a readable ledger.</param>
/// <param name="Failures">One message for each store that caused hours to be excluded.</param>
internal sealed record LedgerCoverage(
    IReadOnlyList<IUsageLedger> Ledgers, IReadOnlySet<DateTimeOffset> Excluded, IReadOnlyList<string> Failures)
{
    /// <summary>Selects the ledgers of the stores that contributed to a month or belong to an active region.</summary>
    /// <param name="own">The ledger in billing's settings.</param>
    public static async Task<LedgerCoverage> ReadAsync(
        Period period, Sealer sealer, IReadOnlyList<RegionState> regions, IUsageLedger? own,
        CancellationToken cancellationToken)
    {
        if (regions.Count == 0) return new(own is null ? [] : [own], new HashSet<DateTimeOffset>(), []);
        var hours = await ReadHoursBySourceAsync(period, sealer, cancellationToken);
        var active = regions.Where(region => region.IsActive).Select(region => region.KnownSource);
        var (ledgers, excluded, failures) =
            (new List<IUsageLedger>(), new HashSet<DateTimeOffset>(), new List<string>());
        foreach (var source in hours.Select(each => each.Key).Union(active.OfType<UsageSource>()))
        {
            var found = regions.GetLedgers(source, own);
            if (await FindProblemAsync(found, period, cancellationToken) is not { } problem)
            {
                ledgers.AddRange(found);
            }
            else if (hours.Contains(source))
            {
                excluded.UnionWith(hours[source]);
                var name = regions.FirstOrDefault(region => region.KnownSource == source)?.Name ?? "without a record";
                failures.Add($"{hours[source].Count()} hours with usage of region {name} were not compared: {problem}");
            }
        }
        return new([.. ledgers.Distinct()], excluded, failures);
    }

    private static async Task<ILookup<UsageSource, DateTimeOffset>> ReadHoursBySourceAsync(
        Period period, Sealer sealer, CancellationToken cancellationToken)
    {
        await sealer.Log.ReadAsync(cancellationToken);
        var found = new HashSet<(UsageSource Source, DateTimeOffset Hour)>();
        foreach (var seal in sealer.Log.Seals.Where(seal => seal.Hour >= period.From && seal.Hour < period.Until))
        {
            var inputs = await sealer.Inventory.GetInputsAsync(seal, cancellationToken);
            found.UnionWith(inputs.Segments.Select(segment => (UsageSource.FromKey(segment.Key), seal.Hour)));
        }
        return found.ToLookup(each => each.Source, each => each.Hour);
    }

    private static async Task<string?> FindProblemAsync(
        List<IUsageLedger> ledgers, Period period, CancellationToken cancellationToken)
    {
        if (ledgers.Count == 0) return "the region's record names no usage ledger.";
        try
        {
            foreach (var ledger in ledgers)
                _ = await ledger.ListEpochsAsync(period.From, cancellationToken).AnyAsync(cancellationToken);
            return null;
        }
        catch (UsageLedgerException exception)
        {
            return $"its usage ledger cannot be read. {exception.Message}";
        }
    }
}
