using Millrace.Simulation.Bugs;
using Millrace.Simulation.Load;

namespace Millrace.Simulation.Tests;

/// <summary>Short forms of <c>./dev simulate --load</c>.</summary>
public sealed class DesignTargetTests
{
    [Fact]
    public void Region_WhenEdgeAndQueueLeaderAreKilled_ServesAndMetersExactly()
    {
        var result = new DesignTarget(PerSecond: 1_000, Tenants: 5_000, Seconds: 6).RunWithFaults();

        Assert.Null(result.Broken);
        Assert.InRange(result.Requests.Converted, 5_500, 6_500);

        // Each fault has taken effect.
        Assert.InRange(result.Requests.LostWithEdge, 1, 100);
        Assert.True(result.Requests.CountSlowerThan(TimeSpan.FromSeconds(1)) > 0);
        Assert.InRange(result.Crashes, 2, 4);
        Assert.Contains("Quarantined", result.Poison.Outcomes.Keys);
    }

    [Theory]
    [InlineData(PlantedBug.RemovedUnconfirmed, "usage")]
    [InlineData(PlantedBug.GateOpen, "poison")]
    public void Region_WithPlantedBug_IsReported(PlantedBug bug, string invariant) => Assert.Equal(
        invariant, new DesignTarget(PerSecond: 100, Tenants: 100, Seconds: 6).RunWithFaults(bug).Broken?.Invariant);

    [Fact]
    public void Request_InARegionForTwentyTimesTheRate_NeedsNoMoreEventsOrMemory()
    {
        var low = new DesignTarget(PerSecond: 100, Tenants: 100, Seconds: 30).MeasureCost();

        var high = new DesignTarget(PerSecond: 2_000, Tenants: 100, Seconds: 2).MeasureCost();

        Assert.False(high.HasGrownFrom(low), $"{low} has grown to {high}");
    }
}
