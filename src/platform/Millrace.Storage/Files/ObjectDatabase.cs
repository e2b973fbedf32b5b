using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Data.Sqlite;
using Millrace.Core.Objects;
using Millrace.Sqlite;

namespace Millrace.Storage.Files;

/// <summary>
/// The database file of a store, which any number of processes may have open: write-ahead log, synced at every commit,
/// so that nobody sees what a power cut could take away.
/// </summary>
internal sealed class ObjectDatabase : IDisposable
{
    private const int Version = 2;

    private readonly string _path;
    private readonly TimeSpan _timeout;
    private readonly ConcurrentBag<ObjectTable> _idle = [];
    private volatile bool _isEnded;

    /// <summary>Opens a file, and makes it if it is missing.</summary>
    /// <param name="path">The file.</param>
    /// <param name="timeout">How long to wait for another process that writes.</param>
    /// <exception cref="ObjectStoreException">It cannot be used; the message says what to do.</exception>
    public ObjectDatabase(string path, TimeSpan timeout)
    {
        (_path, _timeout) = (path, timeout);
        _idle.Add(Open());
        Read(table =>
        {
            // Another process may be making it: who has the lock looks.
            table.Connection.Execute("BEGIN IMMEDIATE");
            var version = table.Connection.Number("PRAGMA user_version");
            var change = version switch
            {
                0 => ObjectTable.Schema,
                1 => ObjectTable.FromFirstLayout,
                _ => null,
            };
            if (change is not null) table.Connection.Execute(Text($"{change} PRAGMA user_version = {Version}"));
            table.Connection.Execute("COMMIT");
            return version <= Version ? version : throw Newer(version);
        });
    }

    /// <summary>Reads; as often at once as there are callers.</summary>
    public T Read<T>(Func<ObjectTable, T> read) => Try(() =>
    {
        if (!_idle.TryTake(out var table)) table = OpenTable();
        try
        {
            var found = read(table);
            _idle.Add(table);
            if (_isEnded) Dispose();
            return found;
        }
        catch
        {
            // Whatever it was in the middle of ends with it.
            table.Dispose();
            throw;
        }
    });

    /// <summary>Opens it for one who keeps it; disposed by him.</summary>
    public ObjectTable Open() => Try(OpenTable);

    /// <summary>What a failure of SQLite means to callers of the store.</summary>
    public ObjectStoreException Told(SqliteException exception) => exception.SqliteErrorCode switch
    {
        SQLitePCL.raw.SQLITE_FULL =>
            new(ObjectStoreFault.Full, $"The disk of {_path} is full. Make room on it.", exception),
        SQLitePCL.raw.SQLITE_CORRUPT or SQLitePCL.raw.SQLITE_NOTADB => new(
            ObjectStoreFault.Broken,
            $"{_path} is damaged ({exception.Message}). Play its backup back; what can still be read of it, "
            + "'sqlite3 FILE .recover' prints.", exception),
        SQLitePCL.raw.SQLITE_READONLY or SQLitePCL.raw.SQLITE_CANTOPEN or SQLitePCL.raw.SQLITE_PERM => new(
            ObjectStoreFault.Refused,
            $"{_path} cannot be used: {exception.Message}. Give this account the right to write there.", exception),
        _ => new(ObjectStoreFault.Unavailable, $"{_path} cannot be used now: {exception.Message}", exception),
    };

    /// <summary>Closes what is open; what is being read is closed after.</summary>
    public void Dispose()
    {
        _isEnded = true;
        while (_idle.TryTake(out var table)) table.Dispose();
    }

    private ObjectTable OpenTable()
    {
        var connection = Connections.Open(_path, SqliteOpenMode.ReadWriteCreate, _timeout);
        try
        {
            connection.WriteAhead();
            return new ObjectTable(connection);
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    private ObjectStoreException Newer(long version) => new(
        ObjectStoreFault.Refused, Text($"{_path} was written by a newer build: its layout is {version}, this build ")
        + Text($"knows {Version}. Start the newer build."));

    private T Try<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (SqliteException exception)
        {
            throw Told(exception);
        }
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
