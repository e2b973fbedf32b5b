using Millrace.Drills.Checkers;
using Millrace.Drills.Reporting;
using Millrace.Drills.Running;

namespace Millrace.Drills.Tests.Reporting;

public sealed class RunTableTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-runs-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Runs_WithoutFiles_IsEmpty() => Assert.Empty(Table().Runs);

    [Fact]
    public void Runs_WhenAFailureIsFollowedByAnInconclusiveRun_ReturnsTheFailure()
    {
        Table().Append(Run(seed: 1, minute: 1));
        Table().Append(Run(seed: 2, minute: 2) with { State = CheckState.Broken });
        Table().Append(Run(seed: 3, minute: 3) with { State = CheckState.Unknown });

        Assert.Equal(CheckState.Broken, Assert.Single(Table().Runs).State);
    }

    [Fact]
    public void Runs_HasOnlyTheLatestRunOfEachDrill()
    {
        Table().Append(Run(seed: 1, minute: 1) with { Name = "worker-kill" });
        Table().Append(Run(seed: 3, minute: 4));
        Table().Append(Run(seed: 4, minute: 3));

        Assert.Equal([3, 1], Table().Runs.Select(run => run.Seed));
    }

    [Fact]
    public void Append_RetainsTheMeasurements()
    {
        var run = Run(seed: 1, minute: 1);

        Table().Append(run);

        var saved = Assert.Single(Table().Runs);
        Assert.Equal((run.State, run.FaultEvents, run.LongestGapSeconds, run.EndedAt),
            (saved.State, saved.FaultEvents, saved.LongestGapSeconds, saved.EndedAt));
        Assert.Equal(run.Phases, saved.Phases);
    }

    private RunTable Table() => new(Path.Combine(_folder, "runs.jsonl"));

    private static DrillVerdict Run(int seed, int minute) => new(
        "leader-kill", "a guarantee", seed, DateTimeOffset.UnixEpoch.AddMinutes(minute), CheckState.Holds,
        [new CheckResult("J1", CheckState.Holds, "all", [])], [new Phase("before", 3, 1, 1.5, 2.5, 3.5)])
    {
        FaultEvents = 4,
        LongestGapSeconds = 1.5,
    };
}
