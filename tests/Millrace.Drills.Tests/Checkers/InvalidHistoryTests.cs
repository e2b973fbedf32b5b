using Millrace.Drills.Checkers;
using Millrace.Drills.History;

namespace Millrace.Drills.Tests.Checkers;

/// <summary>Verifies that each checker detects the corresponding violation and accepts a valid history.</summary>
public sealed class InvalidHistoryTests
{
    private static readonly Dictionary<string, (string Judge, Action<List<HistoryEntry>> Doctor)> Violations = new()
    {
        ["an accepted job that is lost"] = ("J1", all => all.RemoveAll(entry =>
            entry is { JobId: "job-b", F: Operation.Poll or Operation.Outcome })),
        ["an accepted job that never finishes"] = ("J1", all =>
        {
            all.RemoveAll(entry => entry is { JobId: "job-b", F: Operation.Poll or Operation.Outcome });
            all.Add(TestHistory.Poll("one", "job-b", "working", ""));
        }
        ),
        ["a second outcome"] = ("J1", all => all.Add(TestHistory.Listed("one", "job-a"))),
        ["an outcome that changed"] = ("J1", all => all.Add(TestHistory.Poll("one", "job-a", "succeeded", "another"))),
        ["a state that changed"] = ("J1", all => all.Add(TestHistory.Poll("one", "job-a", "failed", ""))),
        ["a result that changed"] = ("J1", all => all.Add(TestHistory.Result("one", "job-a", "other bytes"))),
        ["a result that differs from the oracle"] = ("J1", all => Replace(
            all, entry => entry is { F: Operation.Result, JobId: "job-c" }, entry => entry with { Sha256 = "bad" })),
        ["a result that cannot be read"] = ("J1", all =>
            all.RemoveAll(entry => entry is { F: Operation.Result, JobId: "job-c" })),
        ["a good image that failed"] = ("J1", all => Replace(
            all, entry => entry.JobId == "job-c" && entry.F is Operation.Poll or Operation.Outcome,
            entry => entry.JobId == "job-c" ? entry with { Status = "failed" } : entry)),
        ["a poison image that has a result"] = ("J1", all => Replace(
            all, entry => entry is { F: Operation.Submit, JobId: "job-c" },
            entry => entry with { Image = TestHistory.Poison })),
        ["a conversion with wrong bytes"] = ("J1", all => Replace(
            all, entry => entry is { F: Operation.Convert, Type: EntryType.Ok, Tenant: "two" },
            entry => entry with { Sha256 = "bad" })),
        ["an unrequested outcome"] = ("J2", all => all.Add(TestHistory.Listed("two", "job-x"))),
        ["a second job for an uncertain key"] = ("J2", all => all.Add(TestHistory.Listed("two", "job-d2"))),
        ["an outcome of a tenant without requests"] = ("J2", all => all.Add(TestHistory.Listed("three", "job-y"))),
        ["a recovered job counted twice"] = ("J3", all => all.Add(TestHistory.Usage("two", "job-d"))),
        ["an accepted job counted twice"] = ("J3", all => all.Add(TestHistory.Usage("one", "job-a"))),
        ["a recovered job that is not counted"] = ("J3", all =>
            all.RemoveAll(entry => entry is { F: Operation.Usage, JobId: "job-d" })),
        ["one key with two jobs"] = ("J4", all => all.Add(TestHistory.Submit("a", "one", "job-a2"))),
        ["a swapped pair"] = ("J5", all =>
        {
            all.RemoveAll(entry => entry is { F: Operation.Start, Key: "t2" });
            all.Add(TestHistory.Start("t2", 20));
        }
        ),
        ["a double bill"] = ("J6", all => Replace(
            all, entry => entry is { F: Operation.Bill, Tenant: "two" },
            entry => TestHistory.Bill("two", entry.Key, 4))),
        ["an invoice that omits a job"] = ("J6", all => Replace(
            all, entry => entry is { F: Operation.Bill, Tenant: "one" },
            entry => TestHistory.Bill("one", entry.Key, 3))),
        ["a second run with a different invoice"] = ("J6", all => Replace(
            all, entry => entry is { F: Operation.Bill, Key: "2", Tenant: "one" },
            entry => entry with { Sha256 = "other" })),
        ["a tenant without a bill"] = ("J6", all =>
            all.RemoveAll(entry => entry is { F: Operation.Bill, Tenant: "two" })),
        ["a bill with a byte too many"] = ("J6", all => Replace(
            all, entry => entry is { F: Operation.Bill, Tenant: "one" },
            entry => entry with { BytesIn = entry.BytesIn + 1 })),
        ["a ledger that counts a shipment twice"] = ("J6", all => Replace(
            all, entry => entry is { F: Operation.Ledger, Tenant: "one" },
            entry => TestHistory.Ledger("one", 5))),
        ["a plausible ledger total that differs from the invoice"] = ("J6", all => Replace(
            all, entry => entry is { F: Operation.Ledger, Tenant: "two" }, entry => TestHistory.Ledger("two", 2))),
        ["a ledger with a different result size"] = ("J6", all => Replace(
            all, entry => entry is { F: Operation.Ledger, Tenant: "two" },
            entry => entry with { BytesOut = entry.BytesOut + 1 })),
        ["a ledger with fewer source bytes than the invoice"] = ("J6", all => Replace(
            all, entry => entry is { F: Operation.Ledger, Tenant: "one" },
            entry => entry with { BytesIn = entry.BytesIn - 1 })),
        ["a declared loss, and more in the ledger than was received"] = ("J6", all =>
        {
            all.AddRange(TestHistory.Loss(5, 5));
            Replace(
                all, entry => entry is { F: Operation.Ledger, Tenant: "one" }, entry => TestHistory.Ledger("one", 5));
        }
        ),
        ["a ledger without a tenant"] = ("J6", all =>
            all.RemoveAll(entry => entry is { F: Operation.Ledger, Tenant: "one" })),
        ["a month that cannot be billed"] = ("J6", all => all.Add(
            new() { F = Operation.Bill, Type = EntryType.Fail, Error = "an hour is open" })),
        ["an invoice that omits more than the declared loss"] = ("J6", all =>
        {
            all.AddRange(TestHistory.Loss(5, 5));
            Replace(
                all, entry => entry is { F: Operation.Bill, Tenant: "one" },
                entry => TestHistory.Bill("one", entry.Key, 2));
        }
        ),
        ["a gap"] = ("J7 convert", all => Replace(
            all, entry => entry is { F: Operation.Convert, Type: EntryType.Ok, TNs: > 4_000_000_000 },
            entry => entry with { TNs = entry.TNs + 10_000_000_000 })),
        ["no recovery"] = ("J7 convert", all =>
            all.RemoveAll(entry => entry is { F: Operation.Convert, Type: EntryType.Ok, TNs: > 4_000_000_000 })),
    };

    public static TheoryData<string> Names => [.. Violations.Keys];

    [Fact]
    public void Check_WhenHistoryIsValid_AllChecksHold()
    {
        var rulings = TestHistory.Check(TestHistory.Valid());

        Assert.All(rulings, ruling => Assert.Equal((CheckState.Holds, ruling.Judge), (ruling.State, ruling.Judge)),
            throwIfEmpty: true);
        Assert.Equal(CheckState.Holds, HistoryChecker.Summarize(rulings));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Check_WhenHistoryHasViolation_MatchingCheckFails(string name)
    {
        var (judge, doctor) = Violations[name];
        var history = TestHistory.Valid();
        doctor(history);

        var rulings = TestHistory.Check(history);

        Assert.Equal(CheckState.Broken, rulings.Single(ruling => ruling.Judge == judge).State);
        Assert.NotEmpty(rulings.Single(ruling => ruling.Judge == judge).Examples);
        Assert.Equal(CheckState.Broken, HistoryChecker.Summarize(rulings));
    }

    private static void Replace(
        List<HistoryEntry> all, Predicate<HistoryEntry> which, Func<HistoryEntry, HistoryEntry> change)
    {
        Assert.True(all.Exists(which), "No history entry matches the predicate.");
        for (var i = 0; i < all.Count; i++)
        {
            if (which(all[i])) all[i] = change(all[i]);
        }
    }
}
