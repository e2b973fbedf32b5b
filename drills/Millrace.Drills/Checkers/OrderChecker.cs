using Millrace.Drills.History;

namespace Millrace.Drills.Checkers;

/// <summary>
/// J5: within a tenant and lane, a ticket that was stored before another ticket's enqueue began must be delivered
/// first. Tickets that were enqueued or delivered more than once have no defined order and are counted separately.
/// </summary>
internal static class OrderChecker
{
    /// <summary>
    /// Each worker logs a delivery some time after it happens, so deliveries less than 50 ms apart are not compared.
    /// </summary>
    public const long ToleranceNs = 50_000_000;

    /// <summary>
    /// Allowed number of late tickets, as a fraction of the pairs. On saturated cores a ticket occasionally starts
    /// late, whereas a queue that reorders tickets produces far more.
    /// </summary>
    public const double LateShareMax = 0.0001;

    /// <summary>
    /// With at least this many pairs, one late ticket is always allowed, because one is not significant.
    /// </summary>
    public const int PairsForOne = 1_000;

    /// <summary>
    /// Allowed fraction of tickets that are overtaken only by tickets on other workers. Each worker has its own queue
    /// connection, and one that loses packets falls behind. With 10% packet loss, 2 of 229 tickets were late.
    /// </summary>
    public const double BehindShareMax = 0.02;

    /// <param name="isStrict">Whether to allow no late ticket at all.</param>
    public static CheckResult Check(HistoryIndex facts, bool isStrict = false)
    {
        var enqueues = facts.GetEntries(Operation.Enqueue).ToLookup(entry => entry.Key);
        var starts = facts.GetEntries(Operation.Start).ToLookup(entry => entry.Key);
        var lives = enqueues.Select(
            group => TicketTimeline.From(group, starts[group.Key])).OfType<TicketTimeline>().ToList();
        var once = lives.Where(life => !life.WasRepeated).ToList();
        var violations = new List<Violation>();
        var pairs = once.GroupBy(life => (life.Tenant, life.Lane)).Sum(lane => Compare([.. lane], violations));
        var late = Late(violations);
        var swapped = Late(violations.Where(violation => violation.IsWithinWorker));
        var lateMax = Math.Max(pairs * LateShareMax, pairs >= PairsForOne ? 1 : 0);
        var isLegal = !isStrict && swapped <= lateMax && late <= Math.Max(lateMax, lives.Count * BehindShareMax);
        return CheckResult.From(
            "J5", pairs, $"{pairs} pairs of the same tenant and lane, {violations.Count} out of order because of "
            + $"{late} late tickets ({swapped} within one worker); {lives.Count - once.Count} of "
            + $"{lives.Count} tickets were redelivered and not checked",
            [.. violations.Where(_ => !isLegal).Select(violation => violation.Text)]);
    }

    private static int Late(IEnumerable<Violation> violations) =>
        violations.Select(violation => violation.Late).Distinct().Count();

    private static int Compare(List<TicketTimeline> lane, List<Violation> violations)
    {
        lane.Sort((one, other) => one.StoredNs.CompareTo(other.StoredNs));
        var pairs = 0;
        foreach (var later in lane)
        {
            foreach (var earlier in lane.TakeWhile(life => life.StoredNs < later.EnqueueingNs))
            {
                pairs++;
                if (earlier.StartedNs - later.StartedNs <= ToleranceNs) continue;
                violations.Add(new(
                    earlier.Ticket, earlier.Worker == later.Worker,
                    $"{later.Ticket} of {later.Tenant} overtook {earlier.Ticket}"));
            }
        }
        return pairs;
    }

    private readonly record struct Violation(string Late, bool IsWithinWorker, string Text);

    private sealed record TicketTimeline(
        string Ticket, string Tenant, string Lane, string Worker, long EnqueueingNs, long StoredNs, long StartedNs,
        bool WasRepeated)
    {
        public static TicketTimeline? From(IEnumerable<HistoryEntry> enqueues, IEnumerable<HistoryEntry> starts)
        {
            var begun = enqueues.Where(entry => entry.Type is EntryType.Invoke).ToList();
            var stored = enqueues.FirstOrDefault(HistoryIndex.IsOk);
            var started = starts.OrderBy(entry => entry.TNs).ToList();
            if (begun.Count == 0 || stored is null || started.Count == 0) return null;
            var first = started[0];
            return new TicketTimeline(
                first.Key, first.Tenant, first.Lane, first.Process, begun.Min(entry => entry.TNs), stored.TNs,
                first.TNs, begun.Count > 1 || started.Count > 1 || first.Deliveries > 1);
        }
    }
}
