using Microsoft.Data.Sqlite;
using Millrace.Core.Objects;
using Millrace.Sqlite;

namespace Millrace.Storage.Files;

/// <summary>Accesses the table of object keys and inline content over one connection. Not thread-safe.</summary>
internal sealed class ObjectTable : IDisposable
{
    /// <summary>
    /// Creates the schema in an empty database. The key has a separate index, because a lookup in a tree that also
    /// contains the content reads about ten pages. The content is the last column, so metadata queries do not read it.
    /// </summary>
    public const string Schema =
        """
        CREATE TABLE objects (
            id INTEGER PRIMARY KEY, key TEXT NOT NULL UNIQUE, length INTEGER NOT NULL, modified INTEGER NOT NULL,
            file TEXT, bytes BLOB);
        CREATE UNIQUE INDEX files ON objects (file) WHERE file IS NOT NULL;
        """;

    /// <summary>Migrates from schema version 1, in which rows were clustered by key.</summary>
    public const string MigrateFromVersion1 =
        $"""
        DROP INDEX files;
        ALTER TABLE objects RENAME TO first;
        {Schema}
        INSERT INTO objects (key, length, modified, file, bytes) SELECT key, length, modified, file, bytes FROM first;
        DROP TABLE first;
        """;

    private readonly Statement _create;
    private readonly Statement _replace;
    private readonly Statement _remove;
    private readonly Statement _find;
    private readonly Statement _read;
    private readonly Statement _list;
    private readonly Statement _hasFile;

    /// <summary>Prepares the statements and takes ownership of the connection.</summary>
    public ObjectTable(SqliteConnection connection)
    {
        const string values = "(key, length, modified, file, bytes) VALUES ($key, $length, $modified, $file, $bytes)";
        string[] columns = ["$key", "$length", "$modified", "$file", "$bytes"];
        Connection = connection;
        _create = new(connection, $"INSERT INTO objects {values} ON CONFLICT DO NOTHING", columns);
        _replace = new(connection, $"INSERT OR REPLACE INTO objects {values}", columns);
        _remove = new(connection, "DELETE FROM objects WHERE key = $key", "$key");
        _find = new(connection, "SELECT key, length, modified, file, NULL FROM objects WHERE key = $key", "$key");
        _read = new(connection, "SELECT key, length, modified, file, bytes FROM objects WHERE key = $key", "$key");
        _list = new(
            connection,
            "SELECT key, length, modified, file, NULL FROM objects "
            + "WHERE key > $after AND key < $end ORDER BY key LIMIT $count",
            "$after", "$end", "$count");
        _hasFile = new(connection, "SELECT EXISTS (SELECT 1 FROM objects WHERE file = $file)", "$file");
    }

    public SqliteConnection Connection { get; }

    /// <summary>Inserts a row. Returns false if the key already exists.</summary>
    public bool Create(ObjectRow row) => Write(_create, row) == 1;

    /// <summary>Inserts or replaces a row.</summary>
    public void Replace(ObjectRow row) => Write(_replace, row);

    /// <summary>Deletes a row if it exists.</summary>
    public void Remove(ObjectKey key) => _remove.Run(key.ToString());

    /// <summary>Returns a row without its content, or null if the key does not exist.</summary>
    public ObjectRow? Find(ObjectKey key) => _find.Query(ReadRow, key.ToString()).SingleOrDefault();

    /// <summary>Returns a row with its inline content, or null if the key does not exist.</summary>
    public ObjectRow? Read(ObjectKey key) => _read.Query(ReadRow, key.ToString()).SingleOrDefault();

    /// <summary>Lists up to <paramref name="count"/> rows in key order, without their content.</summary>
    /// <param name="after">The exclusive lower bound.</param>
    /// <param name="end">The exclusive upper bound.</param>
    public List<ObjectRow> List(string after, string end, int count) => _list.Query(ReadRow, after, end, count);

    /// <summary>Checks whether any row references a content file.</summary>
    public bool HasFile(string file) => _hasFile.QueryInt64(file) == 1;

    /// <summary>Returns the highest row ID, or 0 if the table is empty.</summary>
    public long FindLastId() => Connection.QueryInt64("SELECT coalesce(max(id), 0) FROM objects");

    /// <summary>Moves some of the first rows, up to an ID, to the end. Returns false if there are none.</summary>
    public bool MoveToEnd(long lastId)
    {
        // The write-ahead log needs twice the size of the rows, and the disk may be almost full.
        using var move = new Statement(
            Connection,
            """
            WITH first AS (SELECT id, length(bytes) AS size FROM objects WHERE id <= $last ORDER BY id LIMIT 128),
                sums AS (SELECT id, total(size) OVER (ORDER BY id) - coalesce(size, 0) AS preceding_bytes FROM first)
            UPDATE objects SET id = id + $shift WHERE id IN (SELECT id FROM sums WHERE preceding_bytes < 2 << 20)
            """,
            "$shift", "$last");
        var firstId = Connection.QueryInt64("SELECT coalesce(min(id), 0) FROM objects");
        return move.Run(Math.Max(FindLastId(), lastId) + 1 - firstId, lastId) > 0;
    }

    /// <summary>Shrinks the file by up to 1 MiB. Returns whether another call would shrink it further.</summary>
    public bool ReleaseFreePages()
    {
        var before = Connection.GetFreeBytes();
        Connection.Execute("PRAGMA incremental_vacuum(256)");
        return Connection.GetFreeBytes() is > 0 and var after && after < before;
    }

    public void Dispose()
    {
        foreach (var statement in new[] { _create, _replace, _remove, _find, _read, _list, _hasFile })
            statement.Dispose();
        Connection.Dispose();
    }

    private static int Write(Statement statement, ObjectRow row) => statement.Run(
        row.Head.Key.ToString(), row.Head.Length, row.Head.ModifiedAt.ToUnixTimeMilliseconds(), row.File, row.Bytes);

    private static ObjectRow ReadRow(SqliteDataReader reader)
    {
        var modified = DateTimeOffset.FromUnixTimeMilliseconds(reader.GetInt64(2));
        return new ObjectRow(
            new ObjectHead(ObjectKey.Parse(reader.GetString(0)), reader.GetInt64(1), modified),
            reader.IsDBNull(3) ? null : reader.GetString(3),
            reader.IsDBNull(4) ? null : reader.GetFieldValue<byte[]>(4));
    }
}

/// <summary>A stored object, whose content is either inline or in a file.</summary>
/// <param name="File">The ID of the content file, or null if the content is inline.</param>
/// <param name="Bytes">The inline content, or null if the content is in a file or was not requested.</param>
internal sealed record ObjectRow(ObjectHead Head, string? File, byte[]? Bytes);
