using Millrace.Core.Tickets;
using Millrace.Edge.Admission.State;

namespace Millrace.Edge.Tests.Admission.State;

public sealed class TenantSlotsResizeTests
{
    [Fact]
    public void Arrive_AfterLimitFellBelowLoad_StillGivesNewTenantASlot()
    {
        var slots = new TenantSlots(new(100, 1_000_000, 2));
        for (var i = 0; i < 100; i++) Arrive(slots, "heavy", 1);

        slots.Resize(new(10, 1_000_000, 2));

        Assert.Equal(AdmissionVerdict.RequestsFull, Arrive(slots, "heavy", 1).Verdict);
        var step = Arrive(slots, "light", 1);
        Assert.Equal((AdmissionVerdict.Admitted, 1), (step.Verdict, step.Shed?.Count));
        Assert.Equal(100, slots.State.InFlight);
    }

    [Fact]
    public void Resize_ChangesWhichTenantIsFurthestAboveItsShare()
    {
        var slots = new TenantSlots(new(1_000, 1_000, 2));
        for (var i = 0; i < 2; i++) Arrive(slots, "large", 100);
        var newest = Enumerable.Range(0, 8).Select(_ => Arrive(slots, "many", 1).Place).ToList()[^1];

        slots.Resize(new(10, 1_000, 2));

        Assert.Same(newest, Assert.Single(Arrive(slots, "light", 1).Shed!));
    }

    private static SlotStep Arrive(TenantSlots slots, string tenant, long bytes) =>
        slots.Arrive(new(tenant, 1, Lane.Interactive, null, bytes, TimeSpan.FromSeconds(30)), TimeSpan.Zero);
}
