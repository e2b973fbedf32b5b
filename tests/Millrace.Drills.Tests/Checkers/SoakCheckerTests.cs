using Millrace.Drills.Checkers;
using Millrace.Drills.History;

namespace Millrace.Drills.Tests.Checkers;

public sealed class SoakCheckerTests
{
    private const long Second = 1_000_000_000;
    private static readonly HistoryEntry Success = new() { F = Operation.Convert, Type = EntryType.Ok };

    [Theory]
    [InlineData(5000, 5000, true)]
    [InlineData(9999, 0, false)]
    [InlineData(4999, 5001, false)]
    public void CheckVolume_InTwentyMinutes_RequiresRequestsAndConversions(int conversions, int hits, bool holds)
    {
        var facts = Index(
            [.. Enumerable.Repeat(Success, conversions), .. Enumerable.Repeat(Success with { CacheHits = 1 }, hits)]);

        AssertState(holds, SoakChecker.CheckVolume(facts, TimeSpan.FromMinutes(20)));
    }

    [Theory]
    [InlineData(Operation.Convert, 10, true)]
    [InlineData(Operation.Convert, 11, false)]
    [InlineData(Operation.Submit, 11, false)]
    [InlineData(Operation.Poll, 11, false)]
    [InlineData(Operation.Result, 11, false)]
    [InlineData(Operation.Poison, 11, true)]
    public void CheckAvailability_WithFailures_AllowsOneInAThousand(string operation, int failures, bool holds)
    {
        var failure = new HistoryEntry { F = operation, Type = EntryType.Info };
        var facts = Index([.. Enumerable.Repeat(Success, 10_000 - failures), .. Enumerable.Repeat(failure, failures)]);

        AssertState(holds, SoakChecker.CheckAvailability(facts, DateTimeOffset.UnixEpoch));
    }

    [Theory]
    [InlineData(Operation.Convert, false)]
    [InlineData(Operation.Submit, false)]
    [InlineData(Operation.Poison, true)]
    public void CheckHarmless_WithOne422_AllowsItOnlyForPoison(string operation, bool holds) => AssertState(
        holds,
        SoakChecker.CheckHarmless(Index(Success, new() { F = operation, Type = EntryType.Fail, Status = "422" })));

    [Theory]
    [InlineData(4, "quarantined", false, true)]
    [InlineData(5, "quarantined", false, false)]
    [InlineData(0, "quarantined", false, false)]
    [InlineData(2, "image-held", false, false)]
    [InlineData(2, "quarantined", true, false)]
    public void CheckPoison_WithOneImage_RequiresContainment(int kernels, string code, bool isConverted, bool holds)
    {
        var facts = Index(
            new() { F = Operation.Poison, Key = "crash", Type = isConverted ? EntryType.Ok : EntryType.Info },
            new() { F = Operation.Poison, Key = "crash", Type = EntryType.Fail, Error = code },
            new() { F = Operation.KernelLoss, Key = "crash", Status = "quarantined", Units = kernels });

        AssertState(holds, SoakChecker.CheckPoison(facts, 4));
    }

    [Fact]
    public void CheckPoison_WithoutImages_IsBroken() => AssertState(false, SoakChecker.CheckPoison(Index(Success), 4));

    [Theory]
    [InlineData("", true)]
    [InlineData("other", false)]
    public void SameImage_WithTwoResults_RequiresEqualHashes(string hash, bool holds) =>
        AssertState(holds, SameImageChecker.Check(Index(Success, Success with { Sha256 = hash }), Operation.Convert));

    [Theory]
    [InlineData(1, 1, true)]
    [InlineData(0, 0, false)]
    [InlineData(2, 2, false)]
    [InlineData(1, 2, false)]
    public void Billing_WithOneCacheHit_RequiresItOnce(int billed, int inLedger, bool holds)
    {
        var facts = Index(
            Success with { Tenant = "one", CacheHits = 1, BytesIn = 100, BytesOut = 10 },
            TestHistory.Bill("one", "1", 0) with { CacheHits = billed },
            TestHistory.Ledger("one", 0) with { CacheHits = inLedger });

        AssertState(holds, BillingChecker.Check(facts));
    }

    [Fact]
    public void Gaps_WithQuietPeriod_ExcludeOnlyThatPeriod()
    {
        var facts = Index(
            Success with { Type = EntryType.Invoke }, Success, new() { F = Operation.Quiet, TNs = Second },
            new() { F = Operation.Quiet, Type = EntryType.Ok, TNs = 16 * Second }, Success with { TNs = 20 * Second });

        Assert.Equal(TimeSpan.FromSeconds(5), Gaps.Measure(facts, Operation.Convert)!.LongestGap);
    }

    [Fact]
    public void Describe_WhenRequestOverlapsFault_NamesTimeResponseAndFault()
    {
        var facts = Index(
            new() { F = Operation.Fault, Key = "loss" }, new() { F = Operation.Heal, Key = "loss", TNs = Second },
            new() { F = Operation.Fault, Key = "pause", TNs = 2 * Second },
            Success with { Type = EntryType.Invoke, TNs = 3 * Second },
            Success with { Type = EntryType.Info, Status = "503", Error = "worker-lost", TNs = 9 * Second });

        var line = Assert.Single(FailedRequests.Describe(facts, FailedRequests.Find(facts), DateTimeOffset.UnixEpoch));

        Assert.Matches("^00:00:09.000 503 worker-lost .*6.0 s[^']*'pause'[^']*$", line);
    }

    private static HistoryIndex Index(params HistoryEntry[] entries) => new(entries);

    private static void AssertState(bool holds, CheckResult result) =>
        Assert.Equal(holds ? CheckState.Holds : CheckState.Broken, result.State);
}
