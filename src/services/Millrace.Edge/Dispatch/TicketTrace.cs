using Microsoft.Extensions.Logging;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;

namespace Millrace.Edge.Dispatch;

/// <summary>
/// Logs the lifecycle of each ticket at Debug level in the <c>Millrace.Tickets</c> category, which workers also use.
/// The category is disabled by default. Operators can enable it to verify ticket ordering.
/// </summary>
internal sealed partial class TicketTrace(ILoggerFactory logs)
{
    private readonly ILogger _log = logs.CreateLogger("Millrace.Tickets");

    /// <summary>Logs the start of an enqueue operation.</summary>
    public void Enqueueing(Ticket ticket) =>
        Log(nameof(Enqueueing), ticket.Id, ticket.Tenant, ticket.Lane.Name(), ticket.Cell, ticket.Attempt);

    /// <summary>Logs that the queue has stored a ticket.</summary>
    public void Stored(Ticket ticket) =>
        Log(nameof(Stored), ticket.Id, ticket.Tenant, ticket.Lane.Name(), ticket.Cell, ticket.Attempt);

    /// <summary>Logs a worker's request for the source image.</summary>
    public void Fetched(Guid id, Guid worker, ClaimStatus answer) => LogWorker(nameof(Fetched), id, worker, answer);

    /// <summary>Logs that a worker has passed the image to a kernel.</summary>
    public void Started(Guid id, Guid worker) => LogWorker(nameof(Started), id, worker, null);

    /// <summary>Logs the end of a worker's claim.</summary>
    /// <param name="how">
    /// The name of the event that ended the claim, such as <c>Delivered</c> or <c>WorkerLost</c>.
    /// </param>
    public void Ended(string how, Guid id, Guid worker) => LogWorker(how, id, worker, null);

    [LoggerMessage(3034, LogLevel.Debug, "{Step}: ticket {Job}, worker {Worker}, fetch status {Answer}.")]
    private partial void LogWorker(string step, Guid job, Guid worker, ClaimStatus? answer);

    [LoggerMessage(
        3033, LogLevel.Debug, "{Step}: ticket {Job}, tenant {Tenant}, lane {Lane}, cell {Cell}, attempt {Attempt}.")]
    private partial void Log(string step, Guid job, string tenant, string lane, int cell, int attempt);
}
