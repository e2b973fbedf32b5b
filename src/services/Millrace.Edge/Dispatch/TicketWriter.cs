using System.Collections.Concurrent;
using Millrace.Core.Cells;
using Millrace.Core.Tickets;
using Millrace.Edge.Dispatch.State;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch;

/// <summary>Creates the queue tickets for conversions.</summary>
internal sealed class TicketWriter(ITicketQueue queue, EdgeAddress address, TimeProvider time)
{
    private const int TenantsMax = 200_000;
    private static readonly TimeSpan HealthAgeMax = TimeSpan.FromMilliseconds(10);

    // Reading the health and ranking a tenant's cells both visit every cell, and a busier region has more cells.
    private readonly ConcurrentDictionary<string, CellPair> _cells = new(StringComparer.Ordinal);
    private volatile HealthSnapshot? _health;
    private long _misses;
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
    public bool IsHealthy(int cell) => ReadHealth().IsHealthy(cell);

    /// <summary>Returns whether any cell has been observed as unhealthy since the given timestamp.</summary>
    public bool SawOutageSince(long timestamp) => Volatile.Read(ref _outageSeenAt) >= timestamp;

    private HealthSnapshot ReadHealth()
    {
        if (_health is { } recent && time.GetElapsedTime(recent.ReadAt) < HealthAgeMax) return recent;
        var health = _health = new([.. queue.Health.Select(cell => cell.IsHealthy)], time.GetTimestamp());
        if (health.Cells.Contains(false)) Volatile.Write(ref _outageSeenAt, health.ReadAt);
        return health;
    }

    private int SelectCell(string tenant)
    {
        var health = ReadHealth();
        if (health.Cells.Length <= 1) return 0;
        if (!_cells.TryGetValue(tenant, out var cells))
        {
            if (Interlocked.Increment(ref _misses) % TenantsMax == 0) _cells.Clear();
            _cells[tenant] = cells = CellSelector.GetCells(tenant, health.Cells.Length);
        }
        return CellSelector.SelectCell(cells, health.IsHealthy);
    }

    private sealed record HealthSnapshot(bool[] Cells, long ReadAt)
    {
        public bool IsHealthy(int cell) => cell < Cells.Length && Cells[cell];
    }
}

/// <summary>The address from which workers fetch this edge's source images.</summary>
internal sealed class EdgeAddress
{
    /// <summary>The address written into every ticket. Set once, before the first ticket is created.</summary>
    public string Source { get; set; } = Ticket.InProcessSource;
}
