using Millrace.Billing.Regions;

namespace Millrace.Billing.Sealing;

/// <summary>Stores an operator's declaration that a region is lost. A working region cannot be declared lost.</summary>
internal sealed class RegionLossDeclarer(Sealer sealer, RegionSurvey survey, TimeProvider time)
{
    /// <summary>A region with a checkpoint more recent than this is working. Equals three default uploads.</summary>
    private static readonly TimeSpan SilenceMin = TimeSpan.FromMinutes(15);

    /// <summary>Validates and stores a declaration.</summary>
    /// <returns>The region's new state, or an error message if the declaration was rejected.</returns>
    public async Task<(RegionState? Region, string? Error)> RunAsync(
        string name, string reason, string operatorName, CancellationToken cancellationToken)
    {
        await sealer.Log.ReadAsync(cancellationToken);
        var inventory = await sealer.Inventory.ReadAsync(cancellationToken);
        if (inventory.Regions.FirstOrDefault(each => each.Name == name) is not { } region)
            return (null, $"There is no region '{name}'. Run 'millrace bill status' to list the regions.");
        if (region.Lost is not null) return (null, $"Region {name} has already been declared lost.");
        var now = time.GetUtcNow();
        if (region.Problem is null && region.Reaches > now - SilenceMin)
        {
            return (null,
                $"Region {name} has delivered usage in the last {SilenceMin.TotalMinutes:0} minutes, so it is not "
                + "lost. To declare the records of one edge or worker lost, specify its name and epoch.");
        }
        var first = sealer.Log.First ?? inventory.GetFirstHour() ?? Inventory.TruncateToHour(now);
        var loss = new RegionLoss(name, sealer.Log.GetNextUnsealedHour(first), reason, operatorName);
        return (await survey.RecordLossAsync(region, loss, cancellationToken), null);
    }
}
