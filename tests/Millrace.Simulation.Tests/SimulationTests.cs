using Millrace.Simulation.Bugs;

namespace Millrace.Simulation.Tests;

public sealed class SimulationTests
{
    private const int BugSeeds = 1_000;

    // A prefix of the seeds that ./dev simulate runs as part of ./dev checks.
    private const int Seeds = 500;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static TheoryData<PlantedBug> Bugs => [.. Enum.GetValues<PlantedBug>().Except([PlantedBug.None])];

    [Fact]
    public void Sweep_WithoutPlantedBug_ViolatesNoInvariant()
    {
        var result = Sweep.Run(Sweep.FirstSeed, Seeds, PlantedBug.None, Cancel);

        Assert.True(result.Failed is null, result.Failed is { } failed ? SeedReport.Create(failed.Seed) : "");
        Assert.Equal(Seeds, result.Seeds);
    }

    [Fact]
    public void Sweep_Of150Seeds_CoversExpectedOutcomes()
    {
        var result = Sweep.Run(Sweep.FirstSeed, 150, PlantedBug.None, Cancel);

        string[] expected = ["converted", "accepted", "rate", "key", "Quarantined", "KernelCrashed", "KernelDeadline",
            "QueueDeadline", "store-unavailable", "record", "seal", "late", "full limit", "cut-off edge restarted",
            "region returned", "regional seal", "region declared lost", "ImageHeld", "lost ticket"];
        Assert.All(expected, word => Assert.Contains(word, result.Words.Keys));
    }

    [Theory]
    [MemberData(nameof(Bugs))]
    [Trait("Length", "long")]
    public void Sweep_WithPlantedBug_FindsItWithin1000Seeds(PlantedBug bug)
    {
        var result = Sweep.Run(Sweep.FirstSeed, BugSeeds, bug, Cancel);

        Assert.NotNull(result.Failed);
        Assert.NotEqual("bug", result.Failed.Broken!.Invariant);
    }

    [Fact]
    public void Seed_WhenRunTwice_ProducesIdenticalEvents()
    {
        for (var seed = 1; seed <= 50; seed++)
        {
            var first = SeedRun.Run(seed);

            var second = SeedRun.Run(seed, isTraced: true);

            Assert.Equal((seed, first.Events, first.Print), (seed, second.Events, second.Print));
        }
    }

    [Fact]
    public void Report_ForFailingSeed_ShowsViolationTraceAndCommand()
    {
        var failed = Sweep.Run(Sweep.FirstSeed, BugSeeds, PlantedBug.OutcomeOverwritten, Cancel).Failed!;

        var report = SeedReport.Create(failed.Seed, PlantedBug.OutcomeOverwritten);

        Assert.StartsWith($"Seed {failed.Seed} violates 'outcome' at ", report, StringComparison.Ordinal);
        Assert.Contains("puts jobs/", report, StringComparison.Ordinal);
        Assert.Contains(
            $"./dev simulate --seed {failed.Seed} --bug OutcomeOverwritten", report, StringComparison.Ordinal);
    }
}
