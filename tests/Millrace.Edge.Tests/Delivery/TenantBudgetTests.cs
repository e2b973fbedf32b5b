using Millrace.Edge.Delivery;

namespace Millrace.Edge.Tests.Delivery;

public sealed class TenantBudgetTests
{
    [Fact]
    public void TryReserve_AfterTwoTenantsTookTheirShare_LeavesRoomForThird()
    {
        var budget = new TenantBudget(1_000);

        using var first = budget.TryReserve("anna", 500);
        using var second = budget.TryReserve("bob", 250);

        Assert.True(first is not null && second is not null);
        Assert.Null(budget.TryReserve("anna", 1));
        Assert.Null(budget.TryReserve("bob", 1));
        Assert.NotNull(budget.TryReserve("carl", 125));
    }

    [Fact]
    public void TryReserve_AfterRelease_Succeeds()
    {
        var budget = new TenantBudget(1_000);
        budget.TryReserve("anna", 500)!.Dispose();

        Assert.NotNull(budget.TryReserve("anna", 500));
    }
}
