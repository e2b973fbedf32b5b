using System.Collections.Concurrent;
using Millrace.Core.Tickets;
using Millrace.Testing;

namespace Millrace.Contracts.Tickets;

/// <summary>Records enqueues and first deliveries on a logical clock and verifies FIFO order.</summary>
/// <remarks>
/// An enqueue takes effect between its call and its return. A delivery takes effect between the time the consumer had
/// credit for it (the engine may prefetch from then on) and its arrival in the stream. If enqueue A returned before
/// enqueue B was called, in the same tenant and lane, then B must not arrive before A could have been delivered. If
/// both arrive in the same stream, A must arrive first.
/// </remarks>
internal sealed class DeliveryHistory
{
    private readonly ConcurrentDictionary<int, Entry> _entries = new();
    private int _clock;

    /// <summary>Advances the logical clock and returns the new time.</summary>
    public int Tick() => Interlocked.Increment(ref _clock);

    /// <summary>Enqueues a ticket and records the times of the call and the return.</summary>
    public async Task EnqueueAsync(ITicketQueue queue, Ticket ticket)
    {
        var entry = new Entry(ticket) { Called = Tick() };
        _entries[ticket.Number()] = entry;
        var outcome = await queue.EnqueueAsync(ticket, CancellationToken.None).Within();
        entry.Returned = Tick();
        Assert.Equal(EnqueueOutcome.Stored, outcome);
    }

    /// <summary>Records a delivery.</summary>
    /// <param name="stream">The index of the consumer that received the lease.</param>
    /// <param name="room">The logical time at which the consumer first had credit for the lease.</param>
    public void RecordDelivery(ILease lease, int stream, int room)
    {
        Assert.Equal(1, lease.Deliveries);
        var entry = _entries[lease.Ticket.Number()];
        Assert.Equal(0, entry.Arrived);
        (entry.Stream, entry.CreditAvailableAt, entry.Arrived) = (stream, room, Tick());
    }

    /// <summary>Verifies the order of the whole history.</summary>
    public void AssertOrder()
    {
        foreach (var group in _entries.Values.GroupBy(entry => (entry.Ticket.Tenant, entry.Ticket.Lane)))
        {
            var entries = group.ToList();
            foreach (var first in entries)
            {
                foreach (var then in entries.Where(other => first.Returned < other.Called)) AssertOrder(first, then);
            }
        }
    }

    private static void AssertOrder(Entry first, Entry then)
    {
        var text = $"Ticket {first.Ticket.Number()} was stored before {then.Ticket.Number()} but delivered later.";
        Assert.False(then.Arrived < first.CreditAvailableAt, text);
        Assert.False(first.Stream == then.Stream && then.Arrived < first.Arrived, text);
    }

    private sealed class Entry(Ticket ticket)
    {
        public Ticket Ticket => ticket;

        public int Called { get; init; }

        public int Returned { get; set; }

        public int Stream { get; set; }

        public int CreditAvailableAt { get; set; }

        public int Arrived { get; set; }
    }
}
