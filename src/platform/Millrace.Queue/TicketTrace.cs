using Microsoft.Extensions.Logging;
using Millrace.Core.Tickets;

namespace Millrace.Queue;

/// <summary>
/// Logs each ticket delivery at Debug level in the category <c>Millrace.Tickets</c>, which edges also use. Operators
/// can enable the category to verify the order of tickets.
/// </summary>
internal sealed partial class TicketTrace(ILoggerFactory logs)
{
    private readonly ILogger _log = logs.CreateLogger("Millrace.Tickets");

    /// <summary>
    /// Logs that the queue delivered a ticket to this worker, where it may still wait in a local buffer.
    /// </summary>
    public void Leased(Ticket ticket, int deliveries) => Log(
        nameof(Leased), ticket.Id, ticket.Tenant, ticket.Lane.Name(), ticket.Cell, deliveries);

    [LoggerMessage(4130, LogLevel.Debug,
        "{Step}: ticket {Job}, tenant {Tenant}, lane {Lane}, cell {Cell}, delivery {Deliveries}.")]
    private partial void Log(string step, Guid job, string tenant, string lane, int cell, int deliveries);
}
