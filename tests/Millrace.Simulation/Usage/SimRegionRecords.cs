using Millrace.Billing.Regions;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.Ports;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Usage;

/// <summary>Management's region records, as one billing process reads them.</summary>
internal sealed class SimRegionRecords(UsageWorld world, SimProcess process) : IBillingRegions
{
    public Task<IReadOnlyList<BillingRegion>> ListAsync(CancellationToken cancellationToken)
    {
        var known = world.Regions.SkipLast(world.Bug == PlantedBug.RegionForgotten ? 1 : 0);
        return Task.FromResult<IReadOnlyList<BillingRegion>>(world.HasRegions ? [.. known.Select(CreateRecord)] : []);
    }

    private BillingRegion CreateRecord(UsageRegion region) => new(
        region.Name, new SimStore(region.Bucket, world.Network, process),
        new SimUsageLedger(region.Ledger, world.Network, process), UsageWorld.Begin,
        world.Bug == PlantedBug.LossAssumed && (region.IsCutOff || region.IsLost) ? UsageWorld.Begin : null);
}
