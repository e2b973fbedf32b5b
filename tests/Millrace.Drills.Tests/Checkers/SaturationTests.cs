using Millrace.Drills.Checkers;
using Millrace.Drills.History;
using Millrace.Drills.Reporting;

namespace Millrace.Drills.Tests.Checkers;

/// <summary>Covers the load that a drill derives from the capacity, and the verdict of a saturated region.</summary>
public sealed class SaturationTests
{
    private const long Millisecond = 1_000_000;
    private const long FaultNs = 8000 * Millisecond;

    [Theory]
    [InlineData(1000, 100, 100)]
    [InlineData(200, 100, 100)]
    [InlineData(110, 100, 55)]
    [InlineData(12, 9, 6)]
    [InlineData(4, 100, 10)]
    public void PerSecond_IsHalfOfTheCapacity_BetweenATenthOfThePlanAndThePlan(
        double capacity, double planned, double expected) =>
        Assert.Equal(expected, new MeasuredLoad(capacity, 16, planned).PerSecond, precision: 6);

    [Theory]
    [InlineData(100, 26, false)]
    [InlineData(100, 350, true)]
    [InlineData(30, 350, false)]
    [InlineData(30, 600, true)]
    [InlineData(2000, 26, false)]
    [InlineData(2000, 150, true)]
    [InlineData(19, 26, true)]
    public void Check_ComparesTheLatencyWithThatAtFullLoad(double capacity, long latencyMs, bool isSaturated) =>
        Assert.Equal(
            isSaturated ? CheckState.Unknown : CheckState.Holds,
            Check(capacity, _ => (latencyMs, EntryType.Ok)).State);

    [Fact]
    public void Check_WhenRequestsStallUntilAfterTheFault_IsUnknown() =>
        Assert.Equal(CheckState.Unknown, Check(100, atMs => (atMs < 1000 ? 20 : 9000, EntryType.Ok)).State);

    [Fact]
    public void Check_WhenMostRequestsAreRejectedQuickly_IsUnknown() =>
        Assert.Equal(CheckState.Unknown, Check(100, atMs => (20, atMs < 1000 ? EntryType.Ok : EntryType.Fail)).State);

    [Fact]
    public void Check_WhenOnlyTheFaultDelaysRequests_Holds() => Assert.Equal(
        CheckState.Holds, Check(100, atMs => atMs < 7900 ? (20, EntryType.Ok) : (9000, EntryType.Info)).State);

    [Fact]
    public void Check_WithoutRequests_IsUnknown() => Assert.Equal(
        CheckState.Unknown, SaturationChecker.Check(new([]), new MeasuredLoad(100, 16, 100), FaultNs).State);

    [Theory]
    [InlineData(false, "none", nameof(CheckState.Holds))]
    [InlineData(false, "error", nameof(CheckState.Broken))]
    [InlineData(false, "gap", nameof(CheckState.Broken))]
    [InlineData(true, "none", nameof(CheckState.Unknown))]
    [InlineData(true, "error", nameof(CheckState.Unknown))]
    [InlineData(true, "gap", nameof(CheckState.Unknown))]
    [InlineData(true, "lost job", nameof(CheckState.Broken))]
    [InlineData(true, "wrong invoice", nameof(CheckState.Broken))]
    public void Summarize_WhenSaturated_FailsOnlyForLostOrWrongData(bool isSaturated, string violation, string expected)
    {
        var history = TestHistory.Valid();
        history.AddRange(violation switch
        {
            "error" => [new() { F = Operation.Convert, Type = EntryType.Fail, Status = "503" }],
            "gap" => [new() { F = Operation.Convert, TNs = 60_000 * Millisecond }],
            "lost job" => [TestHistory.Submit("e", "one", "job-e")],
            "wrong invoice" => [TestHistory.Bill("one", "3", 40)],
            _ => (HistoryEntry[])[],
        });
        var load = Check(100, _ => (isSaturated ? 350 : 26, EntryType.Ok));

        var state = HistoryChecker.Summarize(
            [load, .. TestHistory.Check(history), FailureRateChecker.Check(new HistoryIndex(history), 0)]);

        Assert.Equal(expected, state.ToString());
    }

    [Fact]
    public void ExitCode_DistinguishesUnknownFromPassedAndFailed()
    {
        Assert.Equal(0, Totals.From([CheckState.Holds]).ExitCode);
        Assert.Equal(3, Totals.From([CheckState.Holds, CheckState.Unknown]).ExitCode);
        Assert.Equal(1, Totals.From([CheckState.Unknown, CheckState.Broken]).ExitCode);
    }

    // Starts a request every 100 ms for 40 seconds. The response depends on the start time in milliseconds.
    private static CheckResult Check(double capacity, Func<long, (long LatencyMs, EntryType Type)> respond)
    {
        var entries = Enumerable.Range(0, 400).SelectMany(number =>
        {
            var atMs = 100L * number;
            var (latencyMs, type) = respond(atMs);
            var start = new HistoryEntry { F = Operation.Convert, Process = $"{number}", TNs = atMs * Millisecond };
            return new[] { start, start with { Type = type, TNs = start.TNs + (latencyMs * Millisecond) } };
        });
        return SaturationChecker.Check(new HistoryIndex([.. entries]), new MeasuredLoad(capacity, 16, 100), FaultNs);
    }
}
