using Millrace.Drills.Checkers;
using Millrace.Drills.History;

namespace Millrace.Drills.Tests.Checkers;

/// <summary>Covers the stricter rules of the drills with a heavy load.</summary>
public sealed class StrictCheckerTests
{
    [Theory]
    [InlineData(0, nameof(CheckState.Holds))]
    [InlineData(50, nameof(CheckState.Holds))]
    [InlineData(51, nameof(CheckState.Broken))]
    public void Order_WhenOneOfManyTicketsIsLate_AllowsOnlyTheTolerance(int lateMs, string state)
    {
        var history = Enumerable.Range(1, 50)
            .SelectMany(number => TestHistory.Ticket($"t{number}", number * 10, (number * 10) + 1, (number * 10) + 2))
            .Select(entry => entry is { F: Operation.Start, Key: "t1" }
                ? entry with { TNs = (22_000L + lateMs) * 1_000_000 }
                : entry);
        var facts = new HistoryIndex([.. history]);

        Assert.Equal(CheckState.Holds, OrderChecker.Check(facts).State);
        Assert.Equal(state, OrderChecker.Check(facts, isStrict: true).State.ToString());
    }

    [Theory]
    [InlineData("two", "bulk/0")]
    [InlineData("one", "heavy/0")]
    [InlineData("one", "bulk/1")]
    public void Order_WhenTenantLaneOrCellDiffers_ComparesNoPair(string tenant, string lane)
    {
        var other = TestHistory.Ticket("t2", 3, 4, 5).Select(entry => entry with { Tenant = tenant, Lane = lane });

        Assert.Equal(CheckState.Unknown, CheckOrder([.. TestHistory.Ticket("t1", 1, 2, 9), .. other]));
    }

    [Fact]
    public void Order_WhenTicketWasNeverLeased_IgnoresIt() => Assert.Equal(
        CheckState.Unknown,
        CheckOrder([.. TestHistory.Ticket("t1", 1, 2, 9).Take(2), .. TestHistory.Ticket("t2", 3, 4, 5)]));

    [Theory]
    [InlineData("0", nameof(CheckState.Holds))]
    [InlineData("503", nameof(CheckState.Broken))]
    public void Billing_WhenAnUnsuccessfulConversionIsBilled_AllowsOnlyAMissingResponse(string status, string state)
    {
        var history = TestHistory.Valid();
        var index = history.FindIndex(entry => entry is { F: Operation.Convert, Type: EntryType.Ok, Tenant: "one" });
        history[index] = history[index] with { Type = EntryType.Info, Status = status };
        var facts = new HistoryIndex(history);

        Assert.Equal(CheckState.Holds, BillingChecker.Check(facts).State);
        Assert.Equal(state, BillingChecker.CheckStrictly(facts).State.ToString());
    }

    [Theory]
    [InlineData("503", nameof(CheckState.Holds))]
    [InlineData("429", nameof(CheckState.Holds))]
    [InlineData("404", nameof(CheckState.Broken))]
    public void JobRequests_WhenAPollFails_AllowsOnlyRetryableErrors(string status, string state) => Assert.Equal(
        state, CheckJobs(TestHistory.Poll("one", "job-a", status, "") with { Type = EntryType.Fail }).ToString());

    [Fact]
    public void JobRequests_WhenAKeyHasNoJobOfItsOwn_Fails()
    {
        Assert.Equal(CheckState.Broken, CheckJobs(TestHistory.Submit("x", "one", "job-a")));
        Assert.Equal(CheckState.Broken, CheckJobs(TestHistory.Submit("x", "one", "") with { Type = EntryType.Info }));
    }

    [Fact]
    public void JobRequests_WhenAnOutcomeWasReadOnlyOnce_Fails() => Assert.Equal(
        CheckState.Broken,
        CheckJobs(TestHistory.Submit("x", "one", "job-x"), TestHistory.Poll("one", "job-x", "succeeded", "outcome")));

    private static CheckState CheckOrder(List<HistoryEntry> history) =>
        OrderChecker.Check(new HistoryIndex(history), isStrict: true).State;

    // The submission with the key "d" has an unknown result, which this checker does not allow.
    private static CheckState CheckJobs(params HistoryEntry[] added) => JobRequestChecker.Check(
        new HistoryIndex([.. TestHistory.Valid().Where(entry => entry.Key != "d"), .. added])).State;
}
