using Millrace.Core.Tickets;

namespace Millrace.Queue.Sqlite;

/// <summary>
/// An entry for a waiting or leased ticket. The struct is kept small because there can be a million entries.
/// </summary>
/// <param name="Order">The sequence number within the lane. Lower numbers are delivered first.</param>
/// <param name="Since">The <see cref="TimeProvider"/> timestamp at which the ticket was enqueued.</param>
/// <param name="Deliveries">The number of deliveries so far.</param>
/// <param name="Ticket">The ticket, or null if it is stored on disk.</param>
internal readonly record struct WaitingTicket(long Order, long Since, int Deliveries, Lane Lane, Ticket? Ticket);
