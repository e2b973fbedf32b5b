using Millrace.Core.Cells;
using Millrace.Core.Tickets;

namespace Millrace.Core.Jobs;

/// <summary>Creates the queue tickets of durable jobs.</summary>
public static class JobTickets
{
    /// <summary>
    /// Creates the ticket that requests processing of a job. The job's record must already be stored.
    /// </summary>
    public static Ticket CreateBulk(JobRecord record, int cell, DateTimeOffset now) =>
        Create(record, Lane.Bulk, cell, now) with { Transform = record.Transforms[0].Transform };

    /// <summary>Creates the ticket that requests a job's webhook. The job's outcome must already be stored.</summary>
    public static Ticket CreateWebhook(JobRecord record, int cell, DateTimeOffset now) =>
        Create(record, Lane.Webhook, cell, now);

    /// <summary>Selects the cell for a tenant's next ticket, based on the current health of the cells.</summary>
    public static int SelectCell(string tenant, IReadOnlyList<CellHealth> health)
    {
        bool IsHealthy(int cell) => health.Any(known => known.Cell == cell && known.IsHealthy);

        return CellSelector.SelectCell(CellSelector.GetCells(tenant, Math.Max(1, health.Count)), IsHealthy);
    }

    // Durable tickets are never dropped because of their deadline. The deadline only indicates how long the job's
    // objects are retained.
    private static Ticket Create(JobRecord record, Lane lane, int cell, DateTimeOffset now) => new()
    {
        Id = record.Id,
        Tenant = record.Tenant,
        Lane = lane,
        Cell = cell,
        Transform = "",
        Source = Ticket.ObjectStoreSource,
        ContentHash = record.Source.ContentHash,
        SourceBytes = record.Source.Bytes,
        Pixels = record.Source.Header.PixelsPerFrame,
        Deadline = record.ExpiresAt,
        Remaining = record.ExpiresAt > now ? record.ExpiresAt - now : TimeSpan.Zero,
        Trace = record.Trace,
    };
}
