using System.Globalization;
using Microsoft.Data.Sqlite;

namespace Millrace.Sqlite;

/// <summary>
/// A database file protected by a lock file, so that only one process writes to it. Other processes may read it.
/// </summary>
public sealed class LockedDatabase : IDisposable
{
    private static readonly TimeSpan BusyTimeout = TimeSpan.FromSeconds(30);

    private readonly FileStream _lock;

    private LockedDatabase(FileStream held, SqliteConnection connection) => (_lock, Connection) = (held, connection);

    /// <summary>The database connection. Not thread-safe.</summary>
    public SqliteConnection Connection { get; }

    /// <summary>Opens or creates a database file, and migrates it before the size limit applies.</summary>
    /// <param name="path">The path of the file. The directory is created if necessary.</param>
    /// <param name="bytesMax">Maximum file size, in bytes.</param>
    /// <param name="refusal">
    /// Creates the exception to throw, from a message and an inner exception, if the file is in use, corrupted,
    /// inaccessible or was written by a newer build.
    /// </param>
    public static LockedDatabase Open(
        string path, DatabaseSchema layout, long bytesMax, Func<string, Exception?, Exception> refusal)
    {
        var held = AcquireLock(Path.ChangeExtension(path, ".lock"), refusal);
        SqliteConnection? connection = null;
        try
        {
            connection = SqliteConnections.Open(path, SqliteOpenMode.ReadWriteCreate, BusyTimeout);
            if (connection.QueryInt64("PRAGMA user_version") is var version && version > layout.Version)
            {
                throw refusal(
                    $"{path} was written by a newer build (schema version {version}; this build supports "
                    + $"{layout.Version}). Run the newer build, or use a different directory.", null);
            }
            connection.EnableWriteAheadLog();
            Migrate(connection, layout, (int)version);
            connection.SetMaxSize(bytesMax);
            return new LockedDatabase(held, connection);
        }
        catch (Exception exception)
        {
            connection?.Dispose();
            held.Dispose();
            if (exception is SqliteException refused) throw refusal(DescribeError(path, refused), refused);
            throw;
        }
    }

    /// <summary>Returns the operator message for a database that is corrupted or unusable.</summary>
    public static string DescribeError(string path, SqliteException exception) =>
        exception.IsDamage()
            ? $"{path} is corrupted ({exception.Message}). Move this file and the {Path.GetFileName(path)}-wal and "
                + "-shm files to another directory, then restart the service to create an empty database. To salvage "
                + "data from the old file, run 'sqlite3 FILE .recover'."
            : $"{path} cannot be used: {exception.Message}. Check that this user has write permission and that the "
                + "disk has free space.";

    public void Dispose()
    {
        Connection.Dispose();
        _lock.Dispose();
    }

    // Closing the connection rolls back a migration that has failed.
    private static void Migrate(SqliteConnection connection, DatabaseSchema layout, int version)
    {
        foreach (var migration in layout.Migrations.Skip(version))
        {
            connection.Execute("BEGIN IMMEDIATE");
            migration(connection);
            version++;
            connection.Execute(string.Create(CultureInfo.InvariantCulture, $"PRAGMA user_version = {version}; COMMIT"));
        }
    }

    private static FileStream AcquireLock(string path, Func<string, Exception?, Exception> refusal)
    {
        var folder = Path.GetDirectoryName(path)!;
        try
        {
            Directory.CreateDirectory(folder);
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (UnauthorizedAccessException exception)
        {
            throw refusal(
                $"The directory {folder} is not writable: {exception.Message} Grant this user write permission.",
                exception);
        }
        catch (IOException exception) when (File.Exists(path))
        {
            throw refusal(
                $"Another process is using {folder} and has locked {path}. Stop it, or use a different directory.",
                exception);
        }
        catch (IOException exception)
        {
            throw refusal($"The directory {folder} cannot be used: {exception.Message}", exception);
        }
    }
}

/// <summary>The schema of a database file.</summary>
/// <param name="Migrations">The steps that lead from an empty file to the schema. Each runs once.</param>
public sealed record DatabaseSchema(IReadOnlyList<Action<SqliteConnection>> Migrations)
{
    /// <summary>Creates a schema with one version from the SQL that creates its tables.</summary>
    public DatabaseSchema(string sql)
        : this([connection => connection.Execute(sql)])
    {
    }

    /// <summary>The number of migrations. A file stores the number that it has had as <c>user_version</c>.</summary>
    public int Version => Migrations.Count;
}
