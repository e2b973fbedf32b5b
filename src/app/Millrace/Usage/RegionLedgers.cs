using Millrace.Billing.Regions;
using Millrace.Core.Usage;
using Millrace.Management;

namespace Millrace.Usage;

/// <summary>A usage ledger and the region to which it belongs.</summary>
/// <param name="Region">The region's name, or the names of all regions that share the ledger.</param>
/// <param name="Ledger">The ledger, or null if the region's record names none.</param>
internal sealed record RegionLedger(string Region, IUsageLedger? Ledger, IUsageRows? Rows)
{
    /// <summary>The error message for a region without a ledger.</summary>
    public const string Missing = "The region's record names no usage ledger.";
}

/// <summary>Finds the usage ledgers of all regions.</summary>
internal static class RegionLedgers
{
    /// <summary>
    /// Returns the ledgers in the records of the regions that had not been removed by a given time. If the installation
    /// has no region records, returns the ledger in the settings.
    /// </summary>
    /// <exception cref="InvalidDataException">There are no region records, and no ledger is configured.</exception>
    public static async Task<List<RegionLedger>> ListAsync(
        IServiceProvider services, DateTimeOffset from, CancellationToken cancellationToken)
    {
        var regions = await ListRegionsAsync(services, cancellationToken);
        if (regions.Count > 0)
        {
            return [.. regions.Where(region => region.RemovedAt is null || region.RemovedAt > from)
                .GroupBy(region => (object?)region.Ledger ?? region.Name).Select(Combine)];
        }
        var ledger = services.GetService<IUsageLedger>() ?? throw new InvalidDataException(
            "No usage ledger is configured. See Ledger:Kind in docs/reference/settings.md.");
        var name = services.GetRequiredService<IConfiguration>()["Metering:Region"] ?? "local";
        return [new(name, ledger, services.GetRequiredService<IUsageRows>())];
    }

    private static RegionLedger Combine(IEnumerable<BillingRegion> sharing)
    {
        var regions = sharing.ToList();
        return new(
            string.Join('+', regions.Select(region => region.Name)), regions[0].Ledger, (IUsageRows?)regions[0].Ledger);
    }

    private static async Task<IReadOnlyList<BillingRegion>> ListRegionsAsync(
        IServiceProvider services, CancellationToken cancellationToken)
    {
        if (services.GetService<IBillingRegions>() is not { } regions) return [];
        await services.OpenManagementStoreAsync(cancellationToken);
        return await regions.ListAsync(cancellationToken);
    }
}
