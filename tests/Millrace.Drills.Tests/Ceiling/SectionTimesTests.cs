using Millrace.Bench.Ceiling;

namespace Millrace.Drills.Tests.Ceiling;

public sealed class SectionTimesTests
{
    private const double SampleMicroseconds = 10;

    private static readonly MethodName Read = new("Link", "Read");
    private static readonly MethodName Write = new("Link", "Write");
    private static readonly MethodName Send = new("Socket", "Send");
    private static readonly SerialSection Loops = new("Loops", [[Read], [Write]], AreAllRequired: true);

    [Fact]
    public void Ceiling_FollowsFromTheBusiestLoopIncludingItsCalls()
    {
        var times = Calculate([[Read], [Write], [Send, Write], [Send], [Send], [Send]], Read, Write, Send);

        Assert.Equal(20, times.Largest);
        Assert.Equal(50_000, times.Ceiling);
    }

    [Fact]
    public void Section_WithoutSamples_CountsAsOneSample() =>
        Assert.Equal(SampleMicroseconds, Calculate([[Send]], Read, Write, Send).Largest);

    [Fact]
    public void Section_WhenALoopNeverRan_IsNotMeasured() => Assert.Null(Calculate([[Read]], Read).Ceiling);

    [Fact]
    public void Section_WhenMostStacksAreUnreadable_IsNotMeasured() =>
        Assert.Null(Calculate([[Read], [], []], Read, Write).Ceiling);

    [Fact]
    public void Rows_WithASectionThatWasNotMeasured_ShowNoCeiling()
    {
        SectionTimes edge = new("Edge", new Dictionary<string, double?> { ["Locks"] = 2.01, ["Log"] = null });
        SectionTimes worker = new("Worker", new Dictionary<string, double?> { ["Log"] = 30 });

        var rows = SectionTimes.ToRows([edge, worker]).Select(row => string.Join(" | ", row));

        Assert.Equal(
            [
                "Locks | 2.1 | -",
                "Log | not measured | 30.0",
                "**Largest** | not measured | 30.0",
                "**Ceiling, requests/s** | not measured | 33,300",
            ],
            rows);
    }

    private static SectionTimes Calculate(MethodName[][] stacks, params MethodName[] compiled) =>
        new("Edge", SectionTimes.Calculate([Loops], stacks, compiled.ToHashSet(), SampleMicroseconds));
}
