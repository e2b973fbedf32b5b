using Microsoft.Data.Sqlite;
using Millrace.Core.Directories;
using Millrace.Core.Usage;
using Millrace.Sqlite;

namespace Millrace.Ledger.Sqlite;

/// <summary>
/// The ledger's SQLite database file. One process writes usage to the file, using a write-ahead log and a sync on every
/// commit. Any number of processes can read it or end an epoch.
/// </summary>
internal sealed class LedgerFile : IDisposable
{
    private const string Name = "ledger.db";

    // Pruning and roll-ups need temporary space, so maintenance may exceed the file size limit by this amount.
    private const long MaintenanceReserveBytes = 64L << 20;

    private static readonly TimeSpan BusyTimeout = TimeSpan.FromSeconds(30);

    private readonly LockedDatabase? _held;
    private readonly long _bytesMax;

    private LedgerFile(SqliteConnection connection, LockedDatabase? held, long bytesMax) =>
        (Connection, _held, _bytesMax) = (connection, held, bytesMax);

    /// <summary>The database connection. Must be used by one thread at a time.</summary>
    public SqliteConnection Connection { get; }

    /// <summary>Opens or creates the file with exclusive write access until the instance is disposed.</summary>
    /// <exception cref="UsageLedgerException">
    /// The file is in use, corrupt, not writable, or was written by a newer version.
    /// </exception>
    public static LedgerFile Open(SqliteLedgerOptions options)
    {
        if (WriteAccess.FindError(options.Folder) is { } error)
            throw new UsageLedgerException($"Ledger:Sqlite:Folder: {error}");
        var held = LockedDatabase.Open(
            GetPath(options.Folder), LedgerSchema.Layout, options.FileBytesMax,
            (message, cause) => new UsageLedgerException(message, cause));
        return new LedgerFile(held.Connection, held, options.FileBytesMax);
    }

    /// <summary>Opens the file for reading. Another process may be writing to the file.</summary>
    /// <exception cref="UsageLedgerException">The file is missing, corrupt or unreadable.</exception>
    public static LedgerFile OpenForReading(string folder)
    {
        var path = GetPath(folder);
        if (!File.Exists(path)) throw new UsageLedgerException($"The usage ledger file {path} does not exist.");
        try
        {
            // Open read-write, because a reader must create the shared-memory file if no other process has the database
            // open.
            var connection = SqliteConnections.Open(path, SqliteOpenMode.ReadWrite, BusyTimeout);
            connection.Execute("PRAGMA query_only = 1");
            return new LedgerFile(connection, null, long.MaxValue);
        }
        catch (SqliteException exception)
        {
            throw ToLedgerException(path, exception);
        }
    }

    /// <summary>Returns the full path of the database file in the specified directory.</summary>
    public static string GetPath(string folder) => Path.Combine(Path.GetFullPath(folder), Name);

    /// <summary>
    /// Runs maintenance with a temporarily raised size limit, so that maintenance also works on a full file.
    /// </summary>
    /// <exception cref="SqliteException">The maintenance failed.</exception>
    public void RunMaintenance(Action act)
    {
        Connection.SetMaxSize(_bytesMax + MaintenanceReserveBytes);
        try
        {
            act();
        }
        finally
        {
            Connection.SetMaxSize(_bytesMax);
        }
    }

    /// <summary>Converts the error from a failed write to an exception with a message for operators.</summary>
    public UsageLedgerException ToLedgerException(SqliteException exception)
    {
        // SQLite returns SQLITE_FULL both for its own size limit and for a full disk.
        var isOwnLimit = exception.SqliteErrorCode == SQLitePCL.raw.SQLITE_FULL
            && new DriveInfo(
                Path.GetDirectoryName(Connection.DataSource)!).AvailableFreeSpace > MaintenanceReserveBytes;
        return isOwnLimit
            ? new UsageLedgerException(
                $"{Connection.DataSource} is full: Ledger:Sqlite:FileBytesMax limits it to {_bytesMax} bytes. Increase "
                + "the limit or reduce Ledger:Sqlite:Keep, then restart. Conversions and billing are not affected, but "
                + "usage queries do not include new usage.",
                exception)
            : ToLedgerException(Connection.DataSource, exception);
    }

    /// <summary>Converts a SQLite error to an exception with a message for operators.</summary>
    public static UsageLedgerException ToLedgerException(string path, SqliteException exception) =>
        new($"{LockedDatabase.DescribeError(path, exception)} Invoices do not depend on this file.", exception);

    public void Dispose()
    {
        Connection.Dispose();
        _held?.Dispose();
    }
}
