using Millrace.Drills.Checkers;
using Millrace.Drills.Drills;
using Millrace.Drills.History;
using Millrace.Drills.Reporting;
using Millrace.Drills.Running;
using Millrace.Drills.Tests.Checkers;

namespace Millrace.Drills.Tests.Reporting;

public sealed class ReportTests
{
    [Fact]
    public void Markdown_WhenADrillNeverRan_ShowsNotVerified()
    {
        var table = Report.Markdown(AllDrills.List, []);

        Assert.Equal(AllDrills.List.Count, table.Split("Not verified").Length - 1);
    }

    [Fact]
    public void Markdown_WhenADrillPassed_HasOneRowWithItsGuaranteeAndResult()
    {
        var drill = AllDrills.Find("leader-kill")!;

        var table = Report.Markdown([drill], [Verdict(CheckState.Holds)]);

        var row = Assert.Single(table.TrimEnd().Split('\n').Skip(2));
        Assert.Equal($"| `leader-kill` | {drill.Promise} | Passed | 0 of 3 | 1.5 s |", row);
    }

    [Fact]
    public void Markdown_WhenADrillFailed_ShowsTheFailure()
    {
        var drill = AllDrills.Find("leader-kill")!;

        var table = Report.Markdown([drill], [Verdict(CheckState.Broken) with { LongestGapSeconds = null }]);

        Assert.Contains("| **Failed** | 0 of 3 | - |", table, StringComparison.Ordinal);
    }

    [Fact]
    public void Draw_ShowsEachConversionAndTheFault()
    {
        var svg = DrillChart.Draw("leader-kill <1>", new HistoryIndex(TestHistory.Valid()));

        Assert.Equal(3, svg.Split("<circle").Length - 1);
        Assert.Contains(">kill</text>", svg, StringComparison.Ordinal);
        Assert.Contains("leader-kill &lt;1&gt;", svg, StringComparison.Ordinal);
    }

    [Fact]
    public void Of_GroupsRequestsIntoBeforeDuringAndAfterTheFault()
    {
        var phases = Phase.From(new HistoryIndex(TestHistory.Valid()), Operation.Convert);

        Assert.Equal([("before", 1), ("during", 0), ("after", 2)], phases.Select(phase => (phase.Name, phase.Begun)));
    }

    private static DrillVerdict Verdict(CheckState state) => new(
        "leader-kill", "", 1, DateTimeOffset.UnixEpoch, state, [],
        Phase.From(new HistoryIndex(TestHistory.Valid()), Operation.Convert))
    {
        LongestGapSeconds = 1.5,
    };
}
