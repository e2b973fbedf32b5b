using System.Xml.Linq;
using Millrace.Drills.Checkers;
using Millrace.Drills.Demo;
using static Millrace.Drills.Tests.Demo.DemoHistory;

namespace Millrace.Drills.Tests.Demo;

public sealed class DemoReportTests
{
    private static readonly Timeline Measured = Timeline.From(
        With([.. Failure(), .. Failure(operation: DemoChecks.Burst)]), Queue(0, 7), 6 * Second);

    [Theory]
    [InlineData("Holds Holds", true, 0)]
    [InlineData("Holds Unknown", true, 0)]
    [InlineData("Unknown Broken", true, 1)]
    [InlineData("Holds Broken", false, 1)]
    [InlineData("Holds Unknown", false, 2)]
    public void ExitCode_ReportsBrokenGuaranteesAndIncompleteRuns(string states, bool isComplete, int exitCode) =>
        Assert.Equal(exitCode, (CreateReport(states) with { IsComplete = isComplete }).ExitCode);

    [Fact]
    public void Timeline_CountsEachSecond_AndInventsNoMeasurements()
    {
        Assert.Equal(new TimelineSecond(1, 0, 0, 10, 10, 7), Measured.Points[1]);
        Assert.Equal(new TimelineSecond(3, 1, 1, 10, 10, null), Measured.Points[3]);
        Assert.Equal(new TimelineSecond(0, 0, 0, null, null, null), Measured.Points[4]);
    }

    [Fact]
    public void Chart_MarksTheFaultAtItsTime()
    {
        var chart = XElement.Parse(TimelineChart.Draw(CreateReport("Holds Broken")));

        var fault = Assert.Single(chart.Elements(), element => (string?)element.Attribute("class") == "fault");
        var steps = chart.Elements().Where(element => element.Value.EndsWith("broken", StringComparison.Ordinal));
        Assert.Equal("kill <b>", fault.Value);
        // The fault starts with the second step, whose label is indented, and lasts as long as the first step.
        var (x, width) = ((double)fault.Attribute("x")!, (double)fault.Attribute("width")!);
        Assert.Equal(x + 4, (double)Assert.Single(steps).Attribute("x")!, 0.2);
        Assert.Equal(928 / 3.0, width, 0.2);
    }

    [Fact]
    public void Page_ShowsEveryVerdict_EscapesText_AndLoadsNothing()
    {
        var page = DemoPage.Render(CreateReport("Holds Broken Unknown"));

        Assert.Matches(@"(?s)<h2>1\..*>held<.*<h2>2\..*>broken<.*<h2>3\..*>unknown<", page);
        Assert.Contains("saw &lt;script&gt;", page, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"<script|<link|kill <b>|src=|href=|url\(|NaN", page);
    }

    [Fact]
    public void View_InAPipe_PrintsPlainLines()
    {
        using var output = new StringWriter();
        using (var view = new LiveView(output, isTerminal: false, TimeProvider.System))
            view.End(CreateReport("Broken").Steps[0]);

        Assert.Matches(
            @"^  guarantee +\w.*\n  observed +broken: saw <script>\n  verdict +broken\n$", output.ToString());
    }

    // Each step lasts two seconds.
    private static DemoReport CreateReport(string states) => new(
        [
            .. states.Split(' ').Select((state, index) => new StepResult(
                DemoSteps.All[index], 2 * index, 2 * (index + 1),
                [new("check", Enum.Parse<CheckState>(state), "saw <script>", [])])),
        ],
        Measured, IsComplete: true);
}
