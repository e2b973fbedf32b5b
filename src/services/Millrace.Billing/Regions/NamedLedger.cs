using Millrace.Core.Usage;

namespace Millrace.Billing.Regions;

/// <summary>A usage ledger and the region to which it belongs.</summary>
/// <param name="Region">The region's name, or the names of all regions that share the ledger.</param>
/// <param name="Ledger">The ledger, or null if the region has none.</param>
public sealed record NamedLedger(string Region, IUsageLedger? Ledger, IUsageRows? Rows)
{
    /// <summary>The error message for a region without a ledger.</summary>
    public const string Missing = "The region's record names no usage ledger.";

    /// <summary>Returns the ledgers of the regions that had not been removed by a given time, once each.</summary>
    public static List<NamedLedger> FromRegions(IEnumerable<BillingRegion> regions, DateTimeOffset from) =>
    [
        .. regions.Where(region => region.RemovedAt is null || region.RemovedAt > from)
            .GroupBy(region => (object?)region.Ledger ?? region.Name)
            .Select(sharing => new NamedLedger(
                string.Join('+', sharing.Select(region => region.Name)), sharing.Key as IUsageLedger,
                sharing.Key as IUsageRows)),
    ];
}
