using Millrace.Drills.Checkers;
using Millrace.Drills.History;

namespace Millrace.Drills.Tests.Checkers;

/// <summary>Covers histories that are unusual but valid, and histories that are inconclusive.</summary>
public sealed class LegalHistoryTests
{
    [Fact]
    public void Check_WhenRedeliveredTicketIsOvertaken_Holds()
    {
        var history = TestHistory.Valid();
        history.RemoveAll(entry => entry is { F: Operation.Start, Key: "t2" });
        history.Add(TestHistory.Start("t2", 20, deliveries: 2));

        Assert.Equal(CheckState.Holds, State(history, "J5"));
    }

    [Theory]
    [InlineData(200, 1, nameof(CheckState.Holds))]
    [InlineData(200, 2, nameof(CheckState.Broken))]
    [InlineData(50, 1, nameof(CheckState.Holds))]
    [InlineData(50, 2, nameof(CheckState.Broken))]
    [InlineData(40, 1, nameof(CheckState.Broken))]
    public void Check_WhenFewTicketsStartLate_HoldsUpToLimit(int tickets, int late, string state)
    {
        List<HistoryEntry> history =
        [
            .. Enumerable.Range(1, tickets).SelectMany(number => TestHistory.Ticket(
                $"t{number}", number * 10, (number * 10) + 1,
                (number * 10) + (number % 9 == 0 && number <= 9 * late ? 14 : 2))),
        ];

        Assert.Equal(state, State(history, "J5").ToString());
    }

    [Theory]
    [InlineData(1, nameof(CheckState.Holds))]
    [InlineData(2, nameof(CheckState.Broken))]
    public void Check_WhenManyTicketsOvertakeOne_CountsOneLateTicket(int late, string state)
    {
        List<HistoryEntry> history =
        [
            .. Enumerable.Range(1, 50).SelectMany(number => TestHistory.Ticket(
                $"t{number}", number * 10, (number * 10) + 1, (number * 10) + (number <= late ? 100 : 2))),
        ];

        Assert.Equal(state, State(history, "J5").ToString());
    }

    [Theory]
    [InlineData(4, nameof(CheckState.Holds))]
    [InlineData(5, nameof(CheckState.Broken))]
    public void Check_WhenOneWorkerLags_AllowsMoreLateTickets(int late, string state)
    {
        var numbers = Enumerable.Range(1, 200).ToList();
        bool IsLate(int number) => number % 9 == 0 && number <= 9 * late;
        List<HistoryEntry> history =
        [
            .. numbers.SelectMany(number => TestHistory.Ticket(
                    $"t{number}", number * 10, (number * 10) + 1, (number * 10) + (IsLate(number) ? 14 : 2))
                .Select(entry => entry with { Process = IsLate(number) ? "worker-2" : "worker-1" })),
        ];

        Assert.Equal(state, State(history, "J5").ToString());
    }

    [Fact]
    public void Check_WhenOneTicketOvertakesMany_Fails()
    {
        List<HistoryEntry> history =
        [
            .. Enumerable.Range(1, 50).SelectMany(number => TestHistory.Ticket(
                $"t{number}", number * 10, (number * 10) + 1, (number * 10) + (number < 50 ? 100 : 2))),
        ];

        Assert.Equal(CheckState.Broken, State(history, "J5"));
    }

    [Fact]
    public void Check_WhenEnqueuesOverlap_IsUnknown()
    {
        List<HistoryEntry> history = [.. TestHistory.Ticket("t1", 1, 5, 9), .. TestHistory.Ticket("t2", 4, 6, 7)];

        Assert.Equal(CheckState.Unknown, State(history, "J5"));
    }

    [Fact]
    public void Check_WhenUncertainSubmissionCreatedNoJob_Holds()
    {
        var history = TestHistory.Valid();
        history.RemoveAll(entry => entry.JobId == "job-d" || entry is { F: Operation.Ledger, Tenant: "two" });
        history.Add(TestHistory.Ledger("two", 2));
        history.RemoveAll(entry => entry is { F: Operation.Bill, Tenant: "two" });
        history.AddRange([TestHistory.Bill("two", "1", 2), TestHistory.Bill("two", "2", 2)]);

        Assert.Equal(CheckState.Holds, State(history, "J2"));
        Assert.Equal(CheckState.Holds, State(history, "J3"));
        Assert.Equal(CheckState.Holds, State(history, "J6"));
    }

    [Fact]
    public void Check_WhenDeclaredLossIsInLedgerButNotBilled_Holds()
    {
        var history = TestHistory.Valid();
        history.AddRange(TestHistory.Loss(5, 5));
        history.RemoveAll(entry => entry is { F: Operation.Bill, Tenant: "one" });
        history.AddRange([TestHistory.Bill("one", "1", 3), TestHistory.Bill("one", "2", 3)]);

        Assert.Equal(CheckState.Holds, State(history, "J6"));
    }

    [Fact]
    public void Check_WhenLedgerCountsSourceBytesOfRejectedRequests_Holds()
    {
        var history = TestHistory.Valid();
        var told = history.FindIndex(entry => entry is { F: Operation.Ledger, Tenant: "one" });
        history[told] = history[told] with { BytesIn = history[told].BytesIn + 100 };

        Assert.Equal(CheckState.Holds, State(history, "J6"));
    }

    [Fact]
    public void Check_WhenPoisonJobFails_Holds()
    {
        List<HistoryEntry> history =
        [
            new() { F = Operation.Oracle, Image = TestHistory.Poison, Type = EntryType.Ok },
            TestHistory.Submit("p", "one", "job-p") with { Image = TestHistory.Poison },
            TestHistory.Poll("one", "job-p", "failed", "outcome"),
        ];

        Assert.Equal(CheckState.Holds, State(history, "J1"));
    }

    [Fact]
    public void Check_WhenSubmissionWasRejected_ExpectsNoOutcome()
    {
        var history = TestHistory.Valid();
        history.Add(TestHistory.Submit("r", "one", "") with { Type = EntryType.Fail, Status = "429" });

        Assert.Equal(CheckState.Holds, State(history, "J1"));
        Assert.Equal(CheckState.Holds, State(history, "J6"));
    }

    [Theory]
    [InlineData("J1")]
    [InlineData("J2")]
    [InlineData("J3")]
    [InlineData("J4")]
    [InlineData("J5")]
    [InlineData("J6")]
    [InlineData("J7 convert")]
    [InlineData("faults")]
    public void Check_WhenHistoryIsEmpty_IsUnknown(string judge) => Assert.Equal(CheckState.Unknown, State([], judge));

    [Fact]
    public void Summarize_WhenFaultLacksEvidence_IsUnknown()
    {
        var history = TestHistory.Valid();
        var traced = history.FindIndex(entry => entry is { F: Operation.Fault, Type: EntryType.Ok });
        history[traced] = history[traced] with { Type = EntryType.Info };

        var rulings = TestHistory.Check(history);

        Assert.Equal(CheckState.Unknown, HistoryChecker.Summarize(rulings));
    }

    [Fact]
    public void Summarize_WithoutFaults_IsUnknown()
    {
        var history = TestHistory.Valid();
        history.RemoveAll(entry => entry.F is Operation.Fault);

        Assert.Equal(CheckState.Unknown, HistoryChecker.Summarize(TestHistory.Check(history)));
    }

    private static CheckState State(List<HistoryEntry> history, string judge) =>
        TestHistory.Check(history).Single(ruling => ruling.Judge == judge).State;
}
