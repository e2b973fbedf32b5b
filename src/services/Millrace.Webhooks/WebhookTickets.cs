using Millrace.Core.Jobs;
using Millrace.Core.Tickets;
using Millrace.Core.Webhooks;

namespace Millrace.Webhooks;

/// <summary>
/// Creates tickets for scheduled delivery attempts. Tickets for first attempts are created by
/// <see cref="JobTickets.CreateWebhook"/>.
/// </summary>
public static class WebhookTickets
{
    private const string Replay = "replay";
    private static readonly string NoHash = new('0', 64);

    /// <summary>Creates the ticket for a scheduled attempt that is now due.</summary>
    /// <param name="cell">The cell whose queue receives the ticket.</param>
    public static Ticket Create(WebhookDue due, int cell, DateTimeOffset now) => new()
    {
        Id = due.Job,
        Tenant = due.Tenant,
        Lane = Lane.Webhook,
        Cell = cell,
        Transform = due.IsReplay ? Replay : "",
        Source = Ticket.ObjectStoreSource,
        ContentHash = NoHash,
        Deadline = now,
    };

    /// <summary>Determines whether the ticket is for a replay that the tenant requested.</summary>
    public static bool IsReplay(Ticket ticket) => ticket.Transform == Replay;
}
