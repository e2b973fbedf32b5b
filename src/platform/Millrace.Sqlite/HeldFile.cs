using System.Globalization;
using Microsoft.Data.Sqlite;

namespace Millrace.Sqlite;

/// <summary>A database file that one process writes, with its lock file; others may read it.</summary>
public sealed class HeldFile : IDisposable
{
    private static readonly TimeSpan BusyTimeout = TimeSpan.FromSeconds(30);

    private readonly FileStream _lock;

    private HeldFile(FileStream held, SqliteConnection connection) => (_lock, Connection) = (held, connection);

    /// <summary>Used by one thread at a time.</summary>
    public SqliteConnection Connection { get; }

    /// <summary>Opens or makes a file.</summary>
    /// <param name="path">The file; its folder is made too.</param>
    /// <param name="layout">Of its tables.</param>
    /// <param name="bytesMax">Longer it does not get.</param>
    /// <param name="refusal">
    /// Made and thrown when it is in use, damaged, of a newer build, or not to be read or written: of what to tell the
    /// operator, and of what led to it.
    /// </param>
    public static HeldFile Open(
        string path, FileLayout layout, long bytesMax, Func<string, Exception?, Exception> refusal)
    {
        var held = TakeLock(Path.ChangeExtension(path, ".lock"), refusal);
        SqliteConnection? connection = null;
        try
        {
            connection = Connections.Open(path, SqliteOpenMode.ReadWriteCreate, BusyTimeout);
            if (connection.Number("PRAGMA user_version") is var version && version > layout.Version)
            {
                throw refusal(
                    $"{path} was written by a newer build: its layout is version {version}, this build knows "
                    + $"{layout.Version}. Start the newer build, or give this one a folder of its own.", null);
            }
            Prepare(connection, layout, isNew: version < layout.Version);
            connection.LimitTo(bytesMax);
            return new HeldFile(held, connection);
        }
        catch (Exception exception)
        {
            connection?.Dispose();
            held.Dispose();
            if (exception is SqliteException refused) throw refusal(Describe(path, refused), refused);
            throw;
        }
    }

    /// <summary>What to tell when a file is damaged, or cannot be used.</summary>
    public static string Describe(string path, SqliteException exception) =>
        exception.SqliteErrorCode is SQLitePCL.raw.SQLITE_CORRUPT or SQLitePCL.raw.SQLITE_NOTADB
            ? $"{path} is damaged ({exception.Message}). Move it and the files {Path.GetFileName(path)}-wal and "
                + "-shm beside it elsewhere and start again: the service then begins with an empty one. What can "
                + "still be read of the old one, 'sqlite3 FILE .recover' prints."
            : $"{path} cannot be used: {exception.Message}. See that this account may write there and that the disk "
                + "has room.";

    public void Dispose()
    {
        Connection.Dispose();
        _lock.Dispose();
    }

    private static void Prepare(SqliteConnection connection, FileLayout layout, bool isNew)
    {
        connection.WriteAhead();
        if (isNew)
        {
            var version = layout.Version.ToString(CultureInfo.InvariantCulture);
            connection.Execute($"BEGIN; {layout.Sql}; PRAGMA user_version = {version}; COMMIT");
        }
        if (layout.Additions.Length > 0) connection.Execute(layout.Additions);
    }

    private static FileStream TakeLock(string path, Func<string, Exception?, Exception> refusal)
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
                $"{folder} cannot be written: {exception.Message} Give this account the right to.", exception);
        }
        catch (IOException exception) when (File.Exists(path))
        {
            throw refusal(
                $"Another process uses {folder}: it holds {path}. Stop it, or give this one a folder of its own.",
                exception);
        }
        catch (IOException exception)
        {
            throw refusal($"{folder} cannot be used: {exception.Message}", exception);
        }
    }
}

/// <summary>The tables of a file.</summary>
/// <param name="Version">From 1; stands in the file.</param>
/// <param name="Sql">Makes them in an empty file.</param>
/// <param name="Additions">
/// Run at each start, before the file's limit holds: what earlier builds did not make, and pass over.
/// </param>
public sealed record FileLayout(int Version, string Sql, string Additions = "");
