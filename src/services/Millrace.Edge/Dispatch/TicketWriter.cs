using Millrace.Core.Cells;
using Millrace.Core.Tickets;
using Millrace.Edge.Dispatch.State;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch;

/// <summary>Creates the queue tickets for conversions.</summary>
internal sealed class TicketWriter(ITicketQueue queue, EdgeAddress address, TimeProvider time)
{
    private long _outageSeenAt = long.MinValue;

    /// <summary>
    /// Creates a ticket and selects its cell based on the tenant and the current health of the cells.
    /// </summary>
    /// <param name="remaining">The time until the client's deadline.</param>
    public Ticket Write(ConversionOrder order, Lane lane, TicketCopy copy, TimeSpan remaining) => new()
    {
        Id = order.Id,
        Tenant = order.Tenant,
        Lane = lane,
        Cell = SelectCell(order.Tenant),
        Transform = OperationSerializer.Write(order.Request),
        Source = address.Source,
        ContentHash = order.ContentHash,
        SourceBytes = order.Request.Source.Length,
        Pixels = order.Header.PixelsPerFrame,
        Deadline = time.GetUtcNow() + remaining,
        Remaining = remaining,
        Attempt = copy.Attempt,
        Strikes = copy.Strikes,
        Hedge = copy.IsHedge,
        Trace = order.Trace,
    };

    /// <summary>Returns whether a cell can accept and deliver tickets.</summary>
    public bool IsHealthy(int cell) => IsHealthy(ReadHealth(), cell);

    /// <summary>Returns whether any cell has been observed as unhealthy since the given timestamp.</summary>
    public bool SawOutageSince(long timestamp) => Volatile.Read(ref _outageSeenAt) >= timestamp;

    private IReadOnlyList<CellHealth> ReadHealth()
    {
        var health = queue.Health;
        if (health.Any(cell => !cell.IsHealthy)) Volatile.Write(ref _outageSeenAt, time.GetTimestamp());
        return health;
    }

    private int SelectCell(string tenant)
    {
        var health = ReadHealth();
        return CellSelector.SelectCell(
            CellSelector.GetCells(tenant, Math.Max(1, health.Count)), cell => IsHealthy(health, cell));
    }

    private static bool IsHealthy(IReadOnlyList<CellHealth> health, int cell)
    {
        foreach (var known in health)
        {
            if (known.Cell == cell) return known.IsHealthy;
        }
        return false;
    }
}

/// <summary>The address from which workers fetch this edge's source images.</summary>
internal sealed class EdgeAddress
{
    /// <summary>The address written into every ticket. Set once, before the first ticket is created.</summary>
    public string Source { get; set; } = Ticket.InProcessSource;
}
