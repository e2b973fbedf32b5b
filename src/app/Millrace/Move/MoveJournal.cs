using Microsoft.Data.Sqlite;
using Millrace.Core.Objects;
using Millrace.Init;
using Millrace.Primitives.Files;
using Millrace.Sqlite;

namespace Millrace.Move;

/// <summary>A copy that has been read back from the bucket.</summary>
/// <param name="Version">The length and time of the server's object.</param>
/// <param name="StoredAt">The time of the copy, on the bucket's clock.</param>
internal sealed record VerifiedCopy(string Version, string Sha256, DateTimeOffset StoredAt);

/// <summary>
/// Remembers what earlier runs have verified. An object is listed before it is written, so that a run can tell the
/// leftovers of a move from other data. If an entry is lost, its data is copied again. Thread-safe.
/// </summary>
internal sealed class MoveJournal(FileStream held, SqliteConnection connection) : IDisposable
{
    public const string DirectoryName = ".move";

    private const string Schema = """
        PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;
        CREATE TABLE IF NOT EXISTS objects (key TEXT PRIMARY KEY, version TEXT, sha256 TEXT, stored INTEGER);
        CREATE TABLE IF NOT EXISTS days (day TEXT PRIMARY KEY, version TEXT NOT NULL)
        """;

    private readonly Lock _lock = new();

    /// <exception cref="IOException">Another move uses the directory.</exception>
    public static MoveJournal Open(string directory)
    {
        ChangedDirectories.CreateAndFlush(directory, RegionDirectory.OwnerOnly);
        var held = File.Open(Path.Combine(directory, "lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        var connection = SqliteConnections.Open(
            Path.Combine(directory, "journal.db"), SqliteOpenMode.ReadWriteCreate, TimeSpan.Zero);
        connection.Execute(Schema);
        return new(held, connection);
    }

    /// <summary>Returns every object that a run may have written. The value is null unless it was verified.</summary>
    public Dictionary<ObjectKey, VerifiedCopy?> ReadObjects() => Query(
        "SELECT key, version, sha256, stored FROM objects",
        row => KeyValuePair.Create(ObjectKey.Parse(row.GetString(0)), row.IsDBNull(1) ? null : new VerifiedCopy(
            row.GetString(1), row.GetString(2), DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(3)))));

    /// <summary>Lists objects as unverified, and returns when that is durable.</summary>
    public void Announce(IEnumerable<ObjectKey> keys)
    {
        lock (_lock)
        {
            using var insert = new Statement(connection, "INSERT OR REPLACE INTO objects (key) VALUES ($key)", "$key");
            connection.Execute("PRAGMA synchronous = FULL; BEGIN");
            foreach (var key in keys) insert.Run(key.ToString());
            connection.Execute("COMMIT; PRAGMA synchronous = NORMAL");
        }
    }

    public void Record(ObjectKey key, VerifiedCopy copy) => Run(
        "UPDATE objects SET version = $b, sha256 = $c, stored = $d WHERE key = $a",
        key.ToString(), copy.Version, copy.Sha256, copy.StoredAt.ToUnixTimeMilliseconds());

    public void Remove(ObjectKey key) => Run("DELETE FROM objects WHERE key = $a", key.ToString());

    /// <summary>Returns the versions of the ledger's days that were verified.</summary>
    public Dictionary<string, string> ReadDays() =>
        Query("SELECT day, version FROM days", row => KeyValuePair.Create(row.GetString(0), row.GetString(1)));

    public void RecordDay(string day, string version) =>
        Run("INSERT OR REPLACE INTO days VALUES ($a, $b)", day, version);

    public void ForgetDays() => Run("DELETE FROM days");

    public void Dispose()
    {
        connection.Dispose();
        held.Dispose();
    }

    private void Run(string sql, params ReadOnlySpan<object?> values)
    {
        ReadOnlySpan<string> names = ["$a", "$b", "$c", "$d"];
        lock (_lock)
        {
            using var statement = new Statement(connection, sql, names[..values.Length]);
            statement.Run(values);
        }
    }

    private Dictionary<TKey, TValue> Query<TKey, TValue>(
        string sql, Func<SqliteDataReader, KeyValuePair<TKey, TValue>> read)
        where TKey : notnull
    {
        lock (_lock)
        {
            using var statement = new Statement(connection, sql);
            return statement.Query(read).ToDictionary();
        }
    }
}
