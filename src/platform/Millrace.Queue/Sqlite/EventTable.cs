using Microsoft.Data.Sqlite;
using Millrace.Core.Poison;
using Millrace.Primitives;
using Millrace.Sqlite;

namespace Millrace.Queue.Sqlite;

/// <summary>
/// The append-only table of poison ledger events, from which expired events are pruned. Only the writer uses this
/// class, within its transactions.
/// </summary>
internal sealed class EventTable : IDisposable
{
    public static readonly DatabaseSchema Layout = new("""
        CREATE TABLE events (
            seq INTEGER PRIMARY KEY, id BLOB NOT NULL UNIQUE, at_ms INTEGER NOT NULL, fingerprint TEXT NOT NULL,
            is_release INTEGER NOT NULL, body BLOB NOT NULL);
        CREATE INDEX events_by_fingerprint ON events (fingerprint, seq)
        """);

    // An expired operator release is retained as long as any crash record that it cleared remains, because a record
    // from a clock that was ahead expires later. The last statement deletes the oldest rows beyond the row limit.
    private const string PruneSql = """
        DELETE FROM events WHERE at_ms <= $before AND NOT is_release;
        DELETE FROM events WHERE at_ms <= $before AND is_release AND NOT EXISTS (
            SELECT 1 FROM events AS struck
            WHERE struck.fingerprint = events.fingerprint AND struck.seq < events.seq AND NOT struck.is_release);
        DELETE FROM events WHERE seq <= (SELECT seq FROM events ORDER BY seq DESC LIMIT 1 OFFSET $most)
        """;

    private readonly Statement _insert;
    private readonly Statement _prune;
    private readonly Statement _all;

    public EventTable(SqliteConnection connection)
    {
        _insert = new Statement(
            connection,
            """
            INSERT OR IGNORE INTO events (id, at_ms, fingerprint, is_release, body)
            VALUES ($id, $at, $fingerprint, $release, $body)
            """,
            "$id", "$at", "$fingerprint", "$release", "$body");
        _prune = new Statement(connection, PruneSql, "$before", "$most");
        _all = new Statement(connection, "SELECT body FROM events ORDER BY seq");
    }

    /// <summary>Inserts an event. Returns false if an event with the same ID already exists.</summary>
    public bool Insert(PoisonEvent poisonEvent, byte[] body) => _insert.Run(
        poisonEvent.EventId.ToByteArray(), poisonEvent.Time.ToUnixTimeMilliseconds(), poisonEvent.Subject.Text,
        poisonEvent is PoisonEvent.Released ? 1 : 0, body) > 0;

    /// <summary>Deletes expired events, and the oldest events beyond the row limit.</summary>
    public void Prune(DateTimeOffset before, int eventsMax) =>
        _prune.Run(before.ToUnixTimeMilliseconds(), eventsMax);

    /// <summary>Returns the deserialization result of every stored event, in insertion order.</summary>
    public IReadOnlyList<Result<PoisonEvent, string>> Load() =>
        _all.Query(reader => PoisonEventSerializer.Read(reader.GetFieldValue<byte[]>(0)));

    public void Dispose()
    {
        _insert.Dispose();
        _prune.Dispose();
        _all.Dispose();
    }
}
