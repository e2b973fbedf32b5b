using Microsoft.Data.Sqlite;
using Millrace.Core.Tickets;
using Millrace.Sqlite;

namespace Millrace.Queue.Sqlite;

/// <summary>
/// The table of durable tickets. Unreadable tickets are moved to the <c>parked</c> table together with the reason. Only
/// the writer uses this class, within its transactions.
/// </summary>
internal sealed class TicketTable : IDisposable
{
    public static readonly DatabaseSchema Layout = new("""
        CREATE TABLE tickets (
            seq INTEGER PRIMARY KEY, lane INTEGER NOT NULL, deliveries INTEGER NOT NULL, enqueued_ms INTEGER NOT NULL,
            body BLOB NOT NULL);
        CREATE TABLE parked (
            id INTEGER PRIMARY KEY, lane INTEGER NOT NULL, enqueued_ms INTEGER NOT NULL, body BLOB NOT NULL,
            reason TEXT NOT NULL)
        """);

    private const string Park =
        "INSERT INTO parked (lane, enqueued_ms, body, reason) SELECT lane, enqueued_ms, body, $reason FROM tickets";

    private readonly SqliteConnection _connection;
    private readonly Statement _insert;
    private readonly Statement _mark;
    private readonly Statement _delete;
    private readonly Statement _park;
    private long _next;

    public TicketTable(SqliteConnection connection)
    {
        _connection = connection;
        _insert = new Statement(
            connection, "INSERT INTO tickets VALUES ($seq, $lane, 0, $ms, $body)", "$seq", "$lane", "$ms", "$body");
        _mark = new Statement(
            connection, "UPDATE tickets SET deliveries = deliveries + 1 WHERE seq = $seq RETURNING body, deliveries",
            "$seq");
        _delete = new Statement(connection, "DELETE FROM tickets WHERE seq = $seq", "$seq");
        _park = new Statement(connection, $"{Park} WHERE seq = $seq", "$seq", "$reason");
    }

    /// <summary>
    /// Returns all tickets in order. Tickets whose lane is not a durable lane in this build are first moved to the
    /// <c>parked</c> table.
    /// </summary>
    public List<StoredTicket> Load()
    {
        using var foreign = new Statement(
            _connection, $"{Park} WHERE lane NOT IN (2, 3); DELETE FROM tickets WHERE lane NOT IN (2, 3)", "$reason");
        foreign.Run("The message belongs to a queue that this version does not store on disk.");
        using var all = new Statement(
            _connection, "SELECT seq, lane, deliveries, enqueued_ms FROM tickets ORDER BY seq");
        var tickets = all.Query(reader => new StoredTicket(
            reader.GetInt64(0), (Lane)reader.GetInt32(1), reader.GetInt32(2), reader.GetInt64(3)));
        _next = tickets.Count == 0 ? 1 : tickets[^1].Order + 1;
        return tickets;
    }

    /// <summary>Appends a ticket and returns its sequence number.</summary>
    public long Insert(Lane lane, long enqueuedMs, byte[] body)
    {
        var order = _next++;
        _insert.Run(order, (int)lane, enqueuedMs, body);
        return order;
    }

    /// <summary>
    /// Increments a ticket's delivery count and returns the ticket. An unreadable ticket is moved to the <c>parked</c>
    /// table instead.
    /// </summary>
    public MarkedTicket MarkDelivered(long order)
    {
        var marked = _mark.Query(reader => (Body: reader.GetFieldValue<byte[]>(0), Count: reader.GetInt32(1)), order);
        if (marked.Count == 0) return new(null, 0, "");
        var (body, deliveries) = marked[0];
        var reading = TicketSerializer.Read(body);
        if (!reading.IsSuccess)
        {
            _park.Run(order, reading.Error);
            Delete(order);
        }
        return new(reading.Value, deliveries, reading.Error ?? "");
    }

    public void Delete(long order) => _delete.Run(order);

    public void Dispose()
    {
        _insert.Dispose();
        _mark.Dispose();
        _delete.Dispose();
        _park.Dispose();
    }
}

/// <summary>The metadata of a stored ticket, without its body.</summary>
/// <param name="Order">The sequence number.</param>
/// <param name="Deliveries">The number of deliveries so far.</param>
/// <param name="EnqueuedMs">The enqueue time, in Unix milliseconds.</param>
internal readonly record struct StoredTicket(long Order, Lane Lane, int Deliveries, long EnqueuedMs);

/// <summary>The result of recording a delivery.</summary>
/// <param name="Ticket">The ticket, or null if it no longer exists or is unreadable.</param>
/// <param name="Deliveries">The number of deliveries, including this one.</param>
/// <param name="Reason">The reason why the ticket is unreadable. Empty if it is readable or no longer exists.</param>
internal readonly record struct MarkedTicket(Ticket? Ticket, int Deliveries, string Reason);
