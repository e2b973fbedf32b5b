using Millrace.Region.Watch;

namespace Millrace.Cluster.Tests.Checks;

/// <summary>Verifies that the order check detects reordered tickets and accepts valid histories.</summary>
public sealed class TicketOrderCheckerTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.FromUnixTimeSeconds(1_790_000_000);

    [Fact]
    public void Check_WhenTicketsAreInOrder_FindsNoViolation()
    {
        var found = TicketOrderChecker.Check(
            [.. Timeline(1, 0, 10, 500), .. Timeline(2, 20, 30, 600), .. Timeline(3, 40, 50, 700)]);

        Assert.Equal(new OrderCheckResult(3, 3, 0, 0), found);
    }

    [Fact]
    public void Check_WhenTicketIsOvertaken_FindsViolation() =>
        Assert.Equal(1, TicketOrderChecker.Check([.. Timeline(1, 0, 10, 900), .. Timeline(2, 20, 30, 600)]).Violations);

    [Fact]
    public void Check_WhenEnqueuesOverlap_ComparesNoPair() =>
        Assert.Equal(0, TicketOrderChecker.Check([.. Timeline(1, 0, 30, 900), .. Timeline(2, 20, 40, 600)]).Pairs);

    [Fact]
    public void Check_WhenDeliveriesAreWithinTolerance_FindsNoViolation() =>
        Assert.Equal(0, TicketOrderChecker.Check([.. Timeline(1, 0, 10, 640), .. Timeline(2, 20, 30, 600)]).Violations);

    [Theory]
    [InlineData("other", "interactive/0")]
    [InlineData("tenant", "heavy/0")]
    [InlineData("tenant", "interactive/1")]
    public void Check_WhenTenantLaneOrCellDiffers_ComparesNoPair(string tenant, string lane) =>
        Assert.Equal(
            0, TicketOrderChecker.Check([.. Timeline(1, 0, 10, 900), .. Timeline(2, 20, 30, 600, tenant, lane)]).Pairs);

    [Fact]
    public void Check_WhenTicketIsRedelivered_CountsItSeparately()
    {
        var again = new TicketTrace(TicketStep.Leased, Job(1), "tenant", "interactive/0", At(950), 2);

        var found = TicketOrderChecker.Check([.. Timeline(1, 0, 10, 900), again, .. Timeline(2, 20, 30, 600)]);

        Assert.Equal(new OrderCheckResult(2, 0, 0, 1), found);
    }

    [Fact]
    public void Check_WhenTicketWasNeverLeased_IgnoresIt() =>
        Assert.Equal(0, TicketOrderChecker.Check(Timeline(1, 0, 10, 900).Take(2)).Tickets);

    private static IEnumerable<TicketTrace> Timeline(
        int job, int enqueueing, int stored, int leased, string tenant = "tenant", string lane = "interactive/0") =>
    [
        new(TicketStep.Enqueueing, Job(job), tenant, lane, At(enqueueing), 0),
        new(TicketStep.Stored, Job(job), tenant, lane, At(stored), 0),
        new(TicketStep.Leased, Job(job), tenant, lane, At(leased), 1),
    ];

    private static Guid Job(int number) => new(number, 0, 0, new byte[8]);

    private static DateTimeOffset At(int milliseconds) => Start + TimeSpan.FromMilliseconds(milliseconds);
}
