using Millrace.WebConsole.Usage;

namespace Millrace.WebConsole.Tests.Tenants;

public sealed class UsageMonthTests
{
    private static readonly DateOnly Start = new(2026, 2, 1);

    private static readonly UsageRow[] Rows =
    [
        new(Start, "eu", "standard", 12, 10, 0, 100), new(Start, "us", "hit", 30, 0, 30, 300),
        new(Start.AddDays(27), "eu", "hit", 10, 0, 10, 100),
    ];

    [Fact]
    public void Columns_CoverEveryDayOfTheMonth()
    {
        var month = new UsageMonth(Start, new([], Rows, UsageTotal.Sum(Rows), null), null);

        var columns = month.GetColumns(month.Group(isByRegion: true));

        Assert.Equal(28, columns.Count);
        Assert.Equal([[12, 30], [0, 0], [10, 0]], [columns[0].Values, columns[1].Values, columns[27].Values]);
        Assert.Equal(0.8, month.Report.Total!.GetHitRate());
    }

    [Fact]
    public void Stats_WhenARegionAndTheStoreAreDown_AreUnknownAndTheCausesAreShown()
    {
        RegionStatus[] regions = [new("eu", "included", null), new("asia", "unavailable", "ledger timeout")];

        var month = new UsageMonth(Start, new(regions, Rows, null, new("store timeout", null, null)), null);

        Assert.All(month.GetStats(), stat => Assert.Equal(UsageMonth.Unknown, stat.Value));
        Assert.Collection(
            month.GetWarnings(), text => Assert.Contains("asia", text), text => Assert.Contains("store timeout", text));
    }
}
