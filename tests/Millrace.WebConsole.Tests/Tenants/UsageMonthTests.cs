using Millrace.Core.Reports;
using Millrace.WebConsole.Usage;

namespace Millrace.WebConsole.Tests.Tenants;

public sealed class UsageMonthTests
{
    private static readonly DateOnly Start = new(2026, 2, 1);

    private static readonly DailyUsage[] Rows =
    [
        new(Start, "eu", "standard", 12, 10, 0, 0, 100, 0), new(Start, "us", "hit", 30, 0, 30, 0, 300, 0),
        new(Start.AddDays(27), "eu", "hit", 10, 0, 10, 0, 100, 0),
    ];

    [Fact]
    public void Columns_CoverEveryDayOfTheMonth()
    {
        var month = new UsageMonth(Start, Rows, UsageTotal.Sum(Rows), null);

        var columns = month.GetColumns(month.Group(isByRegion: true));

        Assert.Equal(28, columns.Count);
        Assert.Equal([[12, 30], [0, 0], [10, 0]], [columns[0].Values, columns[1].Values, columns[27].Values]);
        Assert.Equal(0.8, month.Total!.GetHitRate());
    }

    [Fact]
    public void Stats_WhenARegionAndTheStoreAreDown_AreUnknownAndTheCausesAreShown()
    {
        var month = new UsageMonth(Start, Rows, null, null)
        {
            Regions = [new("eu", "included", null, null), new("asia", "unavailable", "ledger timeout", null)],
            Storage = new("unavailable", "store timeout", null, null, []),
        };

        Assert.All(month.GetStats(), stat => Assert.Equal(UsageMonth.Unknown, stat.Value), throwIfEmpty: true);
        Assert.Collection(
            month.GetWarnings(), text => Assert.Contains("asia", text), text => Assert.Contains("store timeout", text));
    }
}
