using Millrace.Core.Identity;

namespace Millrace.Core.Tests.Identity;

public sealed class TenantBudgetTests
{
    private static readonly DateTimeOffset LastSecond = new(2026, 12, 31, 23, 59, 59, TimeSpan.Zero);

    private static readonly TenantBudget UsedUp =
        new TenantBudget(TenantBudget.Tenant, 100, true, []).WithUsage(100, LastSecond);

    [Fact]
    public void Alerts_AreRaisedOncePerMonth_AndEndWithIt()
    {
        var january = LastSecond.AddSeconds(1);

        Assert.Equal([80, 100], UsedUp.Alerts.Select(alert => alert.Percent));
        Assert.Same(UsedUp, UsedUp.WithUsage(500, LastSecond));
        Assert.Equal(0, UsedUp.GetReachedPercent(january));
        Assert.Equal(january, Assert.Single(UsedUp.WithUsage(80, january).Alerts).At);
    }

    [Theory]
    [InlineData(50, 100)]
    [InlineData(100, 100)]
    [InlineData(125, 80)]
    [InlineData(126, 0)]
    public void WithLimit_KeepsOnlyTheAlertsThatRemainTrue(long limit, int percent) =>
        Assert.Equal(percent, UsedUp.WithLimit(limit, true).GetReachedPercent(LastSecond));
}
