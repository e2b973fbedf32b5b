using Millrace.Drills.Checkers;
using Millrace.Drills.Drills;
using Millrace.Drills.History;
using Millrace.Drills.Running;
using Millrace.Harness.Load;
using static System.FormattableString;

namespace Millrace.Drills.Demo;

/// <summary>The number of images that the slow worker and the other worker converted.</summary>
internal readonly record struct WorkShare(double Slow, double Other)
{
    public double Fraction => Slow / (Slow + Other);
}

/// <summary>The measurements around the kill of an edge.</summary>
/// <param name="Tenant">The tenant whose jobs the edge accepted just before the kill.</param>
/// <param name="Survivors">The number of those jobs that finished after the kill.</param>
/// <param name="Unshipped">The number of usage records that were only in the edge's journal.</param>
/// <param name="Shipped">The number of usage records that the edge uploaded after its restart.</param>
internal sealed record EdgeKill(Uri Edge, string Tenant, int Survivors, double Unshipped, double Shipped);

/// <summary>Decides from a step's history and measurements whether its guarantee held. Performs no I/O.</summary>
internal static class DemoChecks
{
    /// <summary>The operation of the burst's requests in the history.</summary>
    public const string Burst = "burst";

    private const int BacklogMin = 10;
    private const int CrashesMax = 2;
    private const double SlowShareMax = 0.75;
    private const double NoticeableMs = 1000;
    private static readonly TimeSpan NewKeyMax = TimeSpan.FromSeconds(5);

    /// <summary>Adds the checks for saturation, which excuses everything except lost or wrong data.</summary>
    public static IReadOnlyList<CheckResult> Qualify(
        IReadOnlyList<CheckResult> checks, IReadOnlyList<CheckResult> headroom)
    {
        if (Summarize(headroom) is CheckState.Holds) return [.. checks, .. headroom];
        var excused = checks.Select(check => check is { State: CheckState.Broken, IsSafetyRule: false }
            ? check with { State = CheckState.Unknown }
            : check);
        return [.. excused, .. headroom];
    }

    /// <summary>A guarantee held only if every check holds.</summary>
    public static CheckState Summarize(IReadOnlyList<CheckResult> checks)
    {
        if (checks.Any(check => check.State is CheckState.Broken)) return CheckState.Broken;
        var holds = checks.Count > 0 && checks.All(check => check.State is CheckState.Holds);
        return holds ? CheckState.Holds : CheckState.Unknown;
    }

    public static IReadOnlyList<CheckResult> CheckStart(HistoryIndex facts)
    {
        var results = facts.GetEntries(Operation.Convert).Where(HistoryIndex.IsOk).ToList();
        var wrong = results.Where(result => result.Sha256 != facts.Oracle[result.Image]).Select(result => result.Image)
            .ToList();
        var bytes = CheckResult.From(
            "bytes", results.Count, $"{results.Count - wrong.Count} of {results.Count} results were identical", wrong);
        return [bytes with { IsSafetyRule = true }, CheckResponses(facts)];
    }

    /// <param name="samples">The queue's depth from the start of the burst until it was empty.</param>
    public static IReadOnlyList<CheckResult> CheckBurst(HistoryIndex facts, IReadOnlyList<TopSample> samples)
    {
        var others = CheckResponses(facts, "uploads of other tenants", shareMax: 0.01);
        if (samples.MaxBy(sample => sample.Waiting) is not { Waiting: >= BacklogMin } peak)
            return [Unknown("queue", "the metrics showed no backlog in the queue"), others];
        var later = samples.Where(sample => sample.Second >= peak.Second && sample.Waiting is not null).ToList();
        var empty = later.Find(sample => sample.Waiting == 0);
        var end = empty is null
            ? Invariant($"still had {later[^1].Waiting} after {later[^1].Second - peak.Second:0} s")
            : Invariant($"was empty {empty.Second - peak.Second:0} s after that peak");
        var text = Invariant($"the queue grew to {peak.Waiting} tickets, and {end}");
        return [CheckResult.Expect("queue", empty is not null, text), others];
    }

    /// <param name="election">The time until every queue of the killed node had a new leader, or null.</param>
    public static IReadOnlyList<CheckResult> CheckElection(HistoryIndex facts, int queues, TimeSpan? election)
    {
        var text = $"the node led {queues} of the queues for uploads, and the election ended {Describe(election)}";
        var elected = queues == 0 ? Unknown("election", "the node led no queue")
            : CheckResult.Expect("election", election is not null, text);
        return [FaultChecker.Check(facts), elected, CheckResponses(facts)];
    }

    public static IReadOnlyList<CheckResult> CheckSlowWorker(HistoryIndex facts, WorkShare before, WorkShare during)
    {
        var text = Invariant($"the worker's share of the conversions was {before.Fraction:0%} before, and ")
            + Invariant($"{during.Fraction:0%} while it was slow (limit {SlowShareMax * before.Fraction:0%})");
        var share = CheckResult.Expect("share", during.Fraction <= SlowShareMax * before.Fraction, text);
        if (before.Slow == 0 || double.IsNaN(during.Fraction))
            share = Unknown("share", "the metrics showed no conversions to compare");
        else if (share.State is CheckState.Broken && Phase.From(facts, Operation.Convert)[1].P99Ms < NoticeableMs)
            share = Unknown("share", $"{text}, but it still kept up with this load");
        return [FaultChecker.Check(facts), share, CheckResponses(facts)];
    }

    public static IReadOnlyList<CheckResult> CheckPoison(HistoryIndex facts, double crashes)
    {
        var ends = facts.GetEntries(PoisonDrills.Name).Where(entry => entry.Type is not EntryType.Invoke).ToList();
        var text = Invariant($"{ends.Count} requests crashed {crashes} kernels (limit {CrashesMax})");
        var crashed = crashes == 0 ? Unknown("crashes", text)
            : CheckResult.Expect("crashes", crashes <= CrashesMax, text);
        var quarantined = ends.Count(entry => entry.Error == "quarantined");
        var errors = PoisonDrills.CheckErrorResponses(facts);
        var allFailed = errors.State is CheckState.Holds;
        var rejected = CheckResult.Expect(
            "quarantine", quarantined > 0 && allFailed,
            allFailed ? $"all of them got an error, and {quarantined} were rejected as quarantined" : errors.Text);
        return [crashed, rejected, CheckResponses(facts, "uploads of other tenants")];
    }

    /// <param name="known">For each known key, whether every edge accepted it during the outage.</param>
    /// <param name="delay">The time until every edge accepted a new key, or null.</param>
    public static IReadOnlyList<CheckResult> CheckKeys(
        HistoryIndex facts, IReadOnlyList<bool> known, TimeSpan? delay) =>
    [
        FaultChecker.Check(facts),
        CheckResult.Expect(
            "known keys", !known.Contains(false),
            $"{known.Count(works => works)} of {known.Count} keys worked at every edge during the outage"),
        CheckResult.Expect(
            "new key", delay <= NewKeyMax,
            Invariant($"a new key worked at every edge {Describe(delay)} (limit {NewKeyMax.TotalSeconds} s)")),
        CheckResponses(facts),
    ];

    public static IReadOnlyList<CheckResult> CheckEdgeKill(HistoryIndex facts, EdgeKill kill)
    {
        var jobs = CheckJobs(Filter(facts, entry => entry.Tenant == kill.Tenant || entry.F == Operation.Oracle));
        var survivors = new CheckResult(
            "survivors", kill.Survivors > 0 ? CheckState.Holds : CheckState.Unknown,
            $"{kill.Survivors} of these jobs finished after their edge was killed", []);
        var text = Invariant($"at least {kill.Unshipped} usage records were only in the edge's journal, and it ")
            + Invariant($"uploaded {kill.Shipped} after its restart");
        var usage = kill.Unshipped > 0
            ? CheckResult.Expect("usage", kill.Shipped >= kill.Unshipped, text)
            : Unknown("usage", "the edge's journal had no records to lose");
        var responses = CheckResponses(Filter(facts, entry => !IsBrokenOff(entry)), "others");
        var brokenOff = $"the kill broke off {facts.Entries.Count(IsBrokenOff)} of the uploads, and {responses.Text}";
        return [FaultChecker.Check(facts), .. jobs, survivors, usage, responses with { Text = brokenOff }];

        bool IsBrokenOff(HistoryEntry entry) =>
            entry is { F: Operation.Convert, Status: "0", Error: not Reply.TimedOut }
            && entry.Detail.StartsWith(kill.Edge.Authority + ":", StringComparison.Ordinal);
    }

    /// <param name="facts">The history of the whole demo.</param>
    public static IReadOnlyList<CheckResult> CheckBill(HistoryIndex facts)
    {
        var all = new HistoryIndex([.. facts.Entries.Select(
            entry => entry.F is Burst or PoisonDrills.Name ? entry with { F = Operation.Convert } : entry)]);
        var bill = BillingChecker.CheckStrictly(WithoutOpenJobs(all), hasLedger: false);
        var isLate = facts.GetEntries(Operation.Bill)
            .Any(entry => entry.Error.StartsWith(DrillBilling.Unshipped, StringComparison.Ordinal));
        return [.. CheckJobs(all), bill with { IsSafetyRule = !isLate }];
    }

    private static CheckResult CheckResponses(HistoryIndex facts, string name = "uploads", double shareMax = 0)
    {
        var ends = facts.GetEntries(Operation.Convert).Where(entry => entry.Type is not EntryType.Invoke).ToList();
        var text = $"{ends.Count(end => !HistoryIndex.IsOk(end))} of {ends.Count} {name} failed";
        return FailureRateChecker.Check(facts, shareMax) with { Text = text };
    }

    // A job that is still open may only be late, so it does not count as lost.
    private static List<CheckResult> CheckJobs(HistoryIndex facts)
    {
        var settled = WithoutOpenJobs(facts);
        var open = facts.Accepted.Count - settled.Accepted.Count;
        List<CheckResult> checks = [OutcomeChecker.Check(settled) with { IsSafetyRule = true }];
        if (open > 0) checks.Add(CheckResult.Expect("open jobs", false, $"{open} more jobs did not finish in time"));
        return checks;
    }

    // A job is open until its result is read, or a 4xx response shows that it is lost or has failed. An open job
    // becomes a submission with an unknown result.
    private static HistoryIndex WithoutOpenJobs(HistoryIndex facts)
    {
        var settled = facts.Entries
            .Where(entry => entry is { F: Operation.Result, Type: EntryType.Ok }
                or { F: Operation.Poll or Operation.Result, Status: ['4', _, _] })
            .Select(entry => entry.JobId).ToHashSet();
        return new HistoryIndex([.. facts.Entries.Select(entry =>
            entry is { F: Operation.Submit, Type: EntryType.Ok } && !settled.Contains(entry.JobId)
                ? entry with { Type = EntryType.Info }
                : entry)]);
    }

    private static HistoryIndex Filter(HistoryIndex facts, Func<HistoryEntry, bool> keeps) =>
        new([.. facts.Entries.Where(keeps)]);

    private static string Describe(TimeSpan? time) =>
        time is { } known ? Invariant($"after {known.TotalSeconds:0.00} s") : "only after the time limit, if ever";

    private static CheckResult Unknown(string name, string text) => new(name, CheckState.Unknown, text, []);
}
