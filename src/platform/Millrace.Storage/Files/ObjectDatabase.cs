using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Data.Sqlite;
using Millrace.Core.Objects;
using Millrace.Sqlite;

namespace Millrace.Storage.Files;

/// <summary>
/// The object store's SQLite database, which multiple processes can open. The write-ahead log is synced on every
/// commit, so readers never see data that a power failure could undo.
/// </summary>
internal sealed class ObjectDatabase : IDisposable
{
    private const int Version = 2;

    private readonly string _path;
    private readonly TimeSpan _timeout;
    private readonly ConcurrentBag<ObjectTable> _idle = [];
    private volatile bool _isDisposed;
    private volatile string? _damage;

    /// <summary>Opens the database, creating it if necessary.</summary>
    /// <param name="timeout">How long to wait for another process's write lock.</param>
    /// <exception cref="ObjectStoreException">The database cannot be used.</exception>
    public ObjectDatabase(string path, TimeSpan timeout)
    {
        (_path, _timeout) = (path, timeout);
        _idle.Add(Open());
        Read(table =>
        {
            // Take the write lock before checking the version, because another process may be creating the schema.
            table.Connection.Execute("BEGIN IMMEDIATE");
            var version = table.Connection.QueryInt64("PRAGMA user_version");
            var change = version switch
            {
                0 => ObjectTable.Schema,
                1 => ObjectTable.MigrateFromVersion1,
                _ => null,
            };
            if (change is not null)
                table.Connection.Execute(FormatInvariant($"{change} PRAGMA user_version = {Version}"));
            table.Connection.Execute("COMMIT");
            if (version > Version) throw CreateNewerSchemaException(version);
            EnableShrinking(table.Connection, isNew: version == 0);
            return version;
        });
    }

    /// <summary>Describes the damage that this process has found in the database, or is null.</summary>
    public string? Damage => _damage;

    /// <summary>Reads the whole database, and sets <see cref="Damage"/> if it finds any.</summary>
    public void Verify(CancellationToken cancellationToken)
    {
        using var table = Open();
        using var interruption =
            cancellationToken.Register(() => SQLitePCL.raw.sqlite3_interrupt(table.Connection.Handle));
        if (TranslateErrors(table.Connection.FindDamage) is { } detail) RecordDamage(detail);
    }

    /// <summary>Runs a query on a pooled connection. Supports any number of concurrent callers.</summary>
    public T Read<T>(Func<ObjectTable, T> read) => TranslateErrors(() =>
    {
        if (!_idle.TryTake(out var table)) table = OpenTable();
        try
        {
            var found = read(table);
            _idle.Add(table);
            if (_isDisposed) Dispose();
            return found;
        }
        catch
        {
            // Closing the connection rolls back any open transaction.
            table.Dispose();
            throw;
        }
    });

    /// <summary>Opens a dedicated connection, which the caller must dispose.</summary>
    public ObjectTable Open() => TranslateErrors(OpenTable);

    /// <summary>Empties the write-ahead log, which has copies of deleted rows. Returns false if it is in use.</summary>
    public bool TryTruncateLog() => TranslateErrors(() =>
    {
        // Writers are blocked while a checkpoint waits for readers, so the wait must be short.
        using var connection = SqliteConnections.Open(_path, SqliteOpenMode.ReadWrite, TimeSpan.FromMilliseconds(200));
        return connection.QueryInt64("PRAGMA wal_checkpoint(TRUNCATE)") == 0;
    });

    /// <summary>Converts a SQLite error to an <see cref="ObjectStoreException"/>.</summary>
    public ObjectStoreException TranslateError(SqliteException exception) => exception.SqliteErrorCode switch
    {
        SQLitePCL.raw.SQLITE_FULL =>
            new(ObjectStoreFault.Full, $"The disk that contains {_path} is full. Free up disk space.", exception),
        _ when exception.IsDamage() => ObjectStoreException.ForDamage(null, RecordDamage(exception.Message), exception),
        SQLitePCL.raw.SQLITE_READONLY or SQLitePCL.raw.SQLITE_CANTOPEN or SQLitePCL.raw.SQLITE_PERM => new(
            ObjectStoreFault.Refused,
            $"Cannot access {_path}: {exception.Message}. Grant this user write permission.", exception),
        _ => new(ObjectStoreFault.Unavailable, $"{_path} is unavailable: {exception.Message}", exception),
    };

    /// <summary>Closes idle connections. Connections in use are closed when their query completes.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        while (_idle.TryTake(out var table)) table.Dispose();
    }

    // This rewrites the file, so a database from before release 0.4 is converted only when it is mostly empty.
    private static void EnableShrinking(SqliteConnection connection, bool isNew)
    {
        if (connection.QueryInt64("PRAGMA auto_vacuum") != 0) return;
        if (!isNew && connection.GetFreeBytes() < connection.GetUsedBytes()) return;
        try
        {
            connection.Execute("PRAGMA auto_vacuum = INCREMENTAL; VACUUM");
        }
        catch (SqliteException exception) when (exception.SqliteErrorCode != SQLitePCL.raw.SQLITE_CORRUPT)
        {
            // A lack of temporary space must not prevent startup. The file is unchanged, and the next start retries.
        }
    }

    private string RecordDamage(string detail) =>
        _damage = $"{_path} is damaged ({detail}). Stop the server and restore a backup, or run 'sqlite3 FILE "
            + ".recover' to extract the readable data.";

    private ObjectTable OpenTable()
    {
        var connection = SqliteConnections.Open(_path, SqliteOpenMode.ReadWriteCreate, _timeout);
        try
        {
            connection.EnableWriteAheadLog();
            return new ObjectTable(connection);
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    private ObjectStoreException CreateNewerSchemaException(long version) => new(
        ObjectStoreFault.Refused,
        FormatInvariant($"{_path} has schema version {version}, but this version of Millrace supports ")
        + FormatInvariant($"only versions up to {Version}. Run a newer version."));

    private T TranslateErrors<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (SqliteException exception)
        {
            throw TranslateError(exception);
        }
    }

    private static string FormatInvariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
