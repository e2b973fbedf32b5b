namespace Millrace.Region.Watch;

/// <summary>The result of an order check.</summary>
/// <param name="Tickets">Number of tickets that were stored and delivered.</param>
/// <param name="Pairs">Number of pairs that were compared.</param>
/// <param name="Violations">Number of pairs that were out of order.</param>
/// <param name="Redelivered">
/// Number of tickets that were excluded because they were enqueued or delivered more than once.
/// </param>
internal readonly record struct OrderCheckResult(int Tickets, int Pairs, int Violations, int Redelivered);

/// <summary>
/// Checks FIFO order within a tenant and lane: if ticket A was stored before the enqueue of ticket B began, A must be
/// delivered first. Redelivered tickets are excluded, because at-least-once delivery does not preserve their order.
/// </summary>
internal static class TicketOrderChecker
{
    /// <summary>
    /// Each worker logs a delivery some time after it happens, so deliveries closer together than this are not
    /// compared.
    /// </summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(50);

    public static OrderCheckResult Check(IEnumerable<TicketTrace> traces)
    {
        var lives = traces.GroupBy(trace => trace.Job).Select(TicketTimeline.From).OfType<TicketTimeline>().ToList();
        var judged = lives.Where(life => !life.WasRepeated).ToList();
        var (pairs, violations) = (0, 0);
        foreach (var lane in judged.GroupBy(life => (life.Tenant, life.Lane)))
        {
            var ordered = lane.OrderBy(life => life.Stored).ToList();
            foreach (var later in ordered)
            {
                foreach (var earlier in ordered.TakeWhile(life => life.Stored < later.Enqueueing))
                {
                    pairs++;
                    if (earlier.Leased - later.Leased > Tolerance) violations++;
                }
            }
        }
        return new OrderCheckResult(lives.Count, pairs, violations, lives.Count - judged.Count);
    }

    private sealed record TicketTimeline(
        string Tenant, string Lane, DateTimeOffset Enqueueing, DateTimeOffset Stored, DateTimeOffset Leased,
        bool WasRepeated)
    {
        public static TicketTimeline? From(IEnumerable<TicketTrace> traces)
        {
            var steps = traces.OrderBy(trace => trace.At).ToLookup(trace => trace.Step);
            var (begun, stored, leased) =
                (steps[TicketStep.Enqueueing], steps[TicketStep.Stored], steps[TicketStep.Leased]);
            if (!begun.Any() || !stored.Any() || !leased.Any()) return null;
            var first = leased.First();
            return new TicketTimeline(
                first.Tenant, first.Lane, begun.First().At, stored.First().At, first.At,
                begun.Count() > 1 || leased.Count() > 1 || first.Deliveries > 1);
        }
    }
}
