using Microsoft.Data.Sqlite;
using Millrace.Core.Objects;
using Millrace.Sqlite;

namespace Millrace.Storage.Files;

/// <summary>The objects' names in a database, and the contents of small ones; used by one thread at a time.</summary>
internal sealed class ObjectTable : IDisposable
{
    /// <summary>
    /// Makes it in an empty file. The key has an index of its own: with contents in the tree that is searched, a look
    /// for a key read some ten pages. The content stands last: who wants a name alone does not read it.
    /// </summary>
    public const string Schema =
        """
        CREATE TABLE objects (
            id INTEGER PRIMARY KEY, key TEXT NOT NULL UNIQUE, length INTEGER NOT NULL, modified INTEGER NOT NULL,
            file TEXT, bytes BLOB);
        CREATE UNIQUE INDEX files ON objects (file) WHERE file IS NOT NULL;
        """;

    /// <summary>Brings a file of layout 1 to this one, whose rows stood in the order of their keys.</summary>
    public const string FromFirstLayout =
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

    /// <param name="connection">Is disposed with it.</param>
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

    /// <summary>Adds a row; false when there is one of its name.</summary>
    public bool Create(ObjectRow row) => Write(_create, row) == 1;

    /// <summary>Adds a row, in place of the one of its name.</summary>
    public void Replace(ObjectRow row) => Write(_replace, row);

    /// <summary>Removes a row, if there is one.</summary>
    public void Remove(ObjectKey key) => _remove.Run(key.ToString());

    /// <summary>A row without its content; null when there is none.</summary>
    public ObjectRow? Find(ObjectKey key) => _find.Rows(Row, key.ToString()).SingleOrDefault();

    /// <summary>A row with its content; null when there is none.</summary>
    public ObjectRow? Read(ObjectKey key) => _read.Rows(Row, key.ToString()).SingleOrDefault();

    /// <summary>Rows in the order of their keys, without their contents.</summary>
    /// <param name="after">Only behind this text.</param>
    /// <param name="end">Only before this one.</param>
    /// <param name="count">So many at most.</param>
    public List<ObjectRow> List(string after, string end, int count) => _list.Rows(Row, after, end, count);

    /// <summary>Whether a row's content is in that file.</summary>
    public bool HasFile(string file) => _hasFile.Number(file) == 1;

    public void Dispose()
    {
        foreach (var statement in new[] { _create, _replace, _remove, _find, _read, _list, _hasFile })
            statement.Dispose();
        Connection.Dispose();
    }

    private static int Write(Statement statement, ObjectRow row) => statement.Run(
        row.Head.Key.ToString(), row.Head.Length, row.Head.ModifiedAt.ToUnixTimeMilliseconds(), row.File, row.Bytes);

    private static ObjectRow Row(SqliteDataReader reader)
    {
        var modified = DateTimeOffset.FromUnixTimeMilliseconds(reader.GetInt64(2));
        return new ObjectRow(
            new ObjectHead(ObjectKey.Of(reader.GetString(0)), reader.GetInt64(1), modified),
            reader.IsDBNull(3) ? null : reader.GetString(3),
            reader.IsDBNull(4) ? null : reader.GetFieldValue<byte[]>(4));
    }
}

/// <summary>An object: its content stands beside its name, or in a file.</summary>
/// <param name="Head">What it is.</param>
/// <param name="File">The id of its content's file; null when it stands here.</param>
/// <param name="Bytes">Its content; null when it is in a file, or was not asked for.</param>
internal sealed record ObjectRow(ObjectHead Head, string? File, byte[]? Bytes);
