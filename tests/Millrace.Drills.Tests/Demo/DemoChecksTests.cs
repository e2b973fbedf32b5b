using Millrace.Drills.Checkers;
using Millrace.Drills.Demo;
using Millrace.Drills.Drills;
using Millrace.Drills.History;
using Millrace.Drills.Running;
using Millrace.Drills.Tests.Checkers;
using static Millrace.Drills.Demo.DemoChecks;
using static Millrace.Drills.Tests.Demo.DemoHistory;

namespace Millrace.Drills.Tests.Demo;

public sealed class DemoChecksTests
{
    // The verdicts on an idle and on a saturated machine.
    private const string Good = "held unknown";
    private const string Late = "broken unknown";
    private const string Wrong = "broken broken";
    private const string Unproven = "unknown unknown";

    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(1);
    private static readonly WorkShare Even = new(50, 50);
    private static readonly EdgeKill Kill = new(new Uri("http://127.0.0.1:1"), Tenant, 1, 10, 10);
    private static readonly HistoryEntry[] Quarantined = Failure("422", "quarantined", PoisonDrills.Name);
    private static readonly HistoryEntry OpenJob = TestHistory.Submit("open", Tenant, "open");

    private static readonly HistoryEntry NotFound =
        TestHistory.Poll(Tenant, "open", "404", "") with { Type = EntryType.Fail };

    private static readonly Dictionary<string, (string Verdicts, Func<IReadOnlyList<CheckResult>> Check)> Cases = new()
    {
        ["start"] = (Good, () => CheckStart(With())),
        ["start: no request"] = (Unproven, () => CheckStart(new HistoryIndex([]))),
        ["start: failure"] = (Late, () => CheckStart(With(Failure()))),
        ["start: other bytes"] = (Wrong, () => CheckStart(With(Upload(3, end => end with { Sha256 = "bad" })))),

        ["burst"] = (Good, () => CheckBurst(With(Failure(operation: Burst)), Queue(0, 90, null, 0))),
        ["burst: quiet tenant fails"] = (Late, () => CheckBurst(With(Failure()), Queue(0, 90, 0))),
        ["burst: never drains"] = (Late, () => CheckBurst(With(), Queue(0, 90, 40))),
        ["burst: metrics end"] = (Late, () => CheckBurst(With(), Queue(0, 90, null))),
        ["burst: no backlog"] = (Unproven, () => CheckBurst(With(), Queue(0, 1, 0))),
        ["burst: no metrics"] = (Unproven, () => CheckBurst(With(), Queue())),

        ["leader"] = (Good, () => CheckElection(With(), 4, Soon)),
        ["leader: failure"] = (Late, () => CheckElection(With(Failure()), 4, Soon)),
        ["leader: no election"] = (Late, () => CheckElection(With(), 4, null)),
        ["leader: led nothing"] = (Unproven, () => CheckElection(With(), 0, Soon)),
        ["leader: not killed"] = (Unproven, () => CheckElection(new HistoryIndex(Upload(1)), 4, Soon)),

        ["slow"] = (Good, () => CheckSlowWorker(With(), Even, new(10, 90))),
        ["slow: failure"] = (Late, () => CheckSlowWorker(With(Failure()), Even, new(10, 90))),
        ["slow: keeps its share"] =
            (Late, () => CheckSlowWorker(With(Upload(3, end => end with { TNs = 6 * Second })), Even, Even)),
        ["slow: keeps up"] = (Unproven, () => CheckSlowWorker(With(), Even, Even)),
        ["slow: never had work"] = (Unproven, () => CheckSlowWorker(With(), new(0, 100), new(0, 100))),

        ["poison"] = (Good, () => CheckPoison(With(Quarantined), 2)),
        ["poison: too many crashes"] = (Late, () => CheckPoison(With(Quarantined), 3)),
        ["poison: no quarantine"] = (Late, () => CheckPoison(With(Failure("422", "other", PoisonDrills.Name)), 2)),
        ["poison: wrong status"] =
            (Late, () => CheckPoison(With([.. Quarantined, .. Failure(operation: PoisonDrills.Name)]), 2)),
        ["poison: bystander fails"] = (Late, () => CheckPoison(With([.. Quarantined, .. Failure()]), 2)),
        ["poison: no crash"] = (Unproven, () => CheckPoison(With(Quarantined), 0)),

        ["keys"] = (Good, () => CheckKeys(With(), [true, true], Soon)),
        ["keys: known key rejected"] = (Late, () => CheckKeys(With(), [true, false], Soon)),
        ["keys: new key is slow"] = (Late, () => CheckKeys(With(), [true], 6 * Soon)),
        ["keys: new key never works"] = (Late, () => CheckKeys(With(), [true], null)),
        ["keys: failure"] = (Late, () => CheckKeys(With(Failure()), [true], Soon)),

        ["edge"] = (Good, () => CheckEdgeKill(With([.. Job("a"), .. Broken("127.0.0.1:1")]), Kill)),
        ["edge: other edge fails"] = (Late, () => CheckEdgeKill(With([.. Job("a"), .. Broken("127.0.0.1:12")]), Kill)),
        ["edge: job is late"] = (Late, () => CheckEdgeKill(With([.. Job("a"), OpenJob]), Kill)),
        ["edge: job is lost"] = (Wrong, () => CheckEdgeKill(With([.. Job("a"), OpenJob, NotFound]), Kill)),
        ["edge: wrong result"] = (Wrong, () => CheckEdgeKill(With(Job("a", "bad")), Kill)),
        ["edge: usage is missing"] = (Late, () => CheckEdgeKill(With(Job("a")), Kill with { Shipped = 9 })),
        ["edge: no usage at risk"] = (Unproven, () => CheckEdgeKill(With(Job("a")), Kill with { Unshipped = 0 })),
        ["edge: no job at risk"] = (Unproven, () => CheckEdgeKill(With(Job("a")), Kill with { Survivors = 0 })),

        ["bill"] = (Good, () => Bill(5, [.. Upload(3, operation: Burst), .. Quarantined])),
        ["bill: broken off and billed"] = (Good, () => Bill(5, Broken("127.0.0.1:1"))),
        ["bill: broken off and not billed"] = (Good, () => Bill(4, Broken("127.0.0.1:1"))),
        ["bill: too little"] = (Wrong, () => Bill(3)),
        ["bill: too much"] = (Wrong, () => Bill(5)),
        ["bill: an error is billed"] = (Wrong, () => Bill(5, Failure())),
        ["bill: job is late"] = (Late, () => Bill(4, OpenJob)),
        ["bill: billing fails"] = (Wrong, () => CheckBill(With(FailedBill("exit 1")))),
        ["bill: shipping is late"] = (Late, () => CheckBill(With(FailedBill(DrillBilling.Unshipped)))),
        ["bill: no invoices"] = (Unproven, () => CheckBill(With(Job("a")))),
    };

    public static TheoryData<string> Names => [.. Cases.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Step_OnIdleAndSaturatedMachine_HasExpectedVerdicts(string name)
    {
        var (expected, check) = Cases[name];
        CpuTime[] machines = [new(Total: 100, Idle: 40, Own: 60), new(Total: 100, Idle: 0, Own: 60)];

        var states = machines.Select(machine => Summarize(Qualify(check(), [machine.Check(default)])));

        Assert.Equal(expected, string.Join(' ', states.Select(StepResult.Name)));
    }

    [Theory]
    [InlineData(0, 95, "Holds")]
    [InlineData(50, 10, "Holds")]
    [InlineData(5, 60, "Unknown")]
    public void CpuTime_OnlyIfOtherProgramsFillTheMachine_IsUnknown(long idle, long own, string state) =>
        Assert.Equal(state, new CpuTime(1100, 500 + idle, 200 + own).Check(new(1000, 500, 200)).State.ToString());

    private static HistoryEntry[] Broken(string server) => Failure("0", "ResponseEnded", server: server);

    // The tenant has received three uploads and one job before the given entries.
    private static IReadOnlyList<CheckResult> Bill(long results, params HistoryEntry[] entries) =>
        CheckBill(With([.. Job("a"), .. entries, TestHistory.Bill(Tenant, "first", results)]));

    private static HistoryEntry FailedBill(string error) =>
        new() { F = Operation.Bill, Type = EntryType.Fail, Error = error };
}
