using Millrace.Core.Tickets;

namespace Millrace.Simulation.Checkers;

/// <summary>
/// Checks FIFO order per tenant and lane: a ticket that was confirmed before another was sent must be delivered first.
/// Only first deliveries count. While a cell is down, new tickets go to another cell and overtake the waiting ones.
/// That behavior is documented and is not a violation.
/// </summary>
internal sealed class OrderChecker(InvariantChecker checker)
{
    private readonly Dictionary<Guid, TicketState> _tickets = [];
    private readonly Dictionary<(string, Lane), LinkedList<TicketState>> _lanes = [];
    private int _moment;

    /// <summary>Records that a ticket is being enqueued. Retries and hedges are ignored.</summary>
    public void Sent(Ticket ticket)
    {
        if (ticket.Attempt > 1 || ticket.Hedge || _tickets.ContainsKey(ticket.Id)) return;
        var way = new TicketState(ticket.Id, ticket.Cell, ++_moment);
        _tickets.Add(ticket.Id, way);
        var key = (ticket.Tenant, ticket.Lane);
        if (!_lanes.TryGetValue(key, out var lane)) _lanes.Add(key, lane = []);
        lane.AddLast(way);
    }

    /// <summary>Records that the producer received the confirmation.</summary>
    public void Confirmed(Ticket ticket)
    {
        if (_tickets.TryGetValue(ticket.Id, out var way) && way.ConfirmedAt == 0) way.ConfirmedAt = ++_moment;
    }

    /// <summary>Whether a cell has been down. If so, order is not checked across cells.</summary>
    public bool CellsMayDiffer { get; set; }

    /// <summary>Records a delivery and checks its order.</summary>
    public void RecordDelivery(Ticket ticket)
    {
        if (!_tickets.TryGetValue(ticket.Id, out var way) || way.IsDelivered) return;
        way.IsDelivered = true;
        if (!_lanes.TryGetValue((ticket.Tenant, ticket.Lane), out var lane)) return;
        while (lane.First?.Value is { IsDelivered: true } or { IsOver: true }) lane.RemoveFirst();
        foreach (var other in lane.TakeWhile(other => other.SentAt < way.SentAt))
        {
            if (IsOvertaken(other, way))
            {
                checker.ReportViolation(
                    "order", $"{way.Id:N} of {ticket.Tenant}, {ticket.Lane}, overtook {other.Id:N}");
            }
        }
    }

    private bool IsOvertaken(TicketState other, TicketState way)
    {
        var waits = !other.IsDelivered && !other.IsOver;
        var wasBefore = other.ConfirmedAt > 0 && other.ConfirmedAt < way.SentAt;
        return waits && wasBefore && (other.Cell == way.Cell || !CellsMayDiffer);
    }

    /// <summary>Records that the ticket's request has ended, so its order no longer matters.</summary>
    public void RecordRequestEnded(Guid id)
    {
        if (_tickets.TryGetValue(id, out var way)) way.IsOver = true;
    }

    private sealed class TicketState(Guid id, int cell, int sentAt)
    {
        public Guid Id => id;

        public int Cell => cell;

        public int SentAt => sentAt;

        public int ConfirmedAt { get; set; }

        public bool IsDelivered { get; set; }

        public bool IsOver { get; set; }
    }
}
