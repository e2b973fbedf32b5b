using Millrace.Core.Tickets;

namespace Millrace.Queue.Sqlite;

/// <summary>A lease on a ticket from the embedded queue.</summary>
internal sealed class SqliteLease(
    SqliteTicketQueue queue, LeaseSubscriber subscriber, WaitingTicket held, Ticket ticket) : ILease
{
    private int _ended;

    public Ticket Ticket => ticket;

    public int Deliveries => held.Deliveries;

    public ValueTask<bool> CompleteAsync()
    {
        End();
        return queue.CompleteAsync(subscriber, held);
    }

    public ValueTask ReleaseAsync(TimeSpan delay)
    {
        End();
        queue.Release(subscriber, held, delay);
        return ValueTask.CompletedTask;
    }

    private void End()
    {
        if (Interlocked.Exchange(ref _ended, 1) != 0)
            throw new InvalidOperationException("The message has already been completed or returned to the queue.");
    }
}
