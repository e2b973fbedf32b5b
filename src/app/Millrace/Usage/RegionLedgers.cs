using Millrace.Billing.Regions;
using Millrace.Core.Usage;
using Millrace.Hosting;
using Millrace.Management;

namespace Millrace.Usage;

/// <summary>Finds the usage ledgers of all regions.</summary>
internal static class RegionLedgers
{
    /// <summary>
    /// Returns the ledgers in the records of the regions that had not been removed by a given time. If the installation
    /// has no region records, returns the ledger in the settings.
    /// </summary>
    /// <exception cref="UsageException">There are no region records, and no ledger is configured.</exception>
    public static async Task<List<NamedLedger>> ListAsync(
        IServiceProvider services, DateTimeOffset from, CancellationToken cancellationToken)
    {
        var regions = await ListRegionsAsync(services, cancellationToken);
        if (regions.Count > 0) return NamedLedger.FromRegions(regions, from);
        var ledger = services.GetService<IUsageLedger>() ?? throw new UsageException(
            "No usage ledger is configured. See Ledger:Kind in docs/reference/settings.md.");
        var name = services.GetRequiredService<IConfiguration>()["Metering:Region"] ?? "local";
        return [new(name, ledger, services.GetRequiredService<IUsageRows>())];
    }

    private static async Task<IReadOnlyList<BillingRegion>> ListRegionsAsync(
        IServiceProvider services, CancellationToken cancellationToken)
    {
        if (services.GetService<IBillingRegions>() is not { } regions) return [];
        await services.OpenManagementStoreAsync(cancellationToken);
        return await regions.ListAsync(cancellationToken);
    }
}
