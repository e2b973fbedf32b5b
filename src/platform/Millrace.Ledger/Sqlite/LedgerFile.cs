using Microsoft.Data.Sqlite;
using Millrace.Core.Usage;
using Millrace.Sqlite;

namespace Millrace.Ledger.Sqlite;

/// <summary>
/// The database file: one process holds it to write, with write-ahead log and a sync at every commit; any number read.
/// </summary>
internal sealed class LedgerFile : IDisposable
{
    private const string Name = "ledger.db";

    private const string Tables = """
        CREATE TABLE usage (
            tenant TEXT NOT NULL, minute INTEGER NOT NULL, key TEXT NOT NULL, lane INTEGER NOT NULL,
            class INTEGER NOT NULL, answers INTEGER NOT NULL, billable INTEGER NOT NULL, bytes_in INTEGER NOT NULL,
            bytes_out INTEGER NOT NULL, pixels INTEGER NOT NULL, PRIMARY KEY (tenant, minute, key)) WITHOUT ROWID;
        CREATE INDEX usage_by_minute ON usage (minute);
        CREATE TABLE epochs (
            recorder TEXT NOT NULL, epoch INTEGER NOT NULL, began_ms INTEGER NOT NULL, delivered INTEGER NOT NULL,
            reaches_ms INTEGER NOT NULL, ended INTEGER NOT NULL, PRIMARY KEY (recorder, epoch)) WITHOUT ROWID
        """;

    // Files of earlier builds get these tables when they are opened. Those builds open the file all the same, and pass
    // them over.
    private const string Additions = """
        CREATE TABLE IF NOT EXISTS jobs (
            minute INTEGER NOT NULL, job INTEGER NOT NULL, PRIMARY KEY (minute, job)) WITHOUT ROWID;
        CREATE TABLE IF NOT EXISTS rolled_up (hour INTEGER PRIMARY KEY)
        """;

    // What makes room needs some: beyond the bytes that the file may have otherwise.
    private const long TendingBytes = 64L << 20;

    private static readonly FileLayout Layout = new(1, Tables, Additions);
    private static readonly TimeSpan BusyTimeout = TimeSpan.FromSeconds(30);

    private readonly HeldFile? _held;
    private readonly long _bytesMax;

    private LedgerFile(SqliteConnection connection, HeldFile? held, long bytesMax) =>
        (Connection, _held, _bytesMax) = (connection, held, bytesMax);

    /// <summary>Used by one thread at a time.</summary>
    public SqliteConnection Connection { get; }

    /// <summary>Opens or makes the file, to write; nobody else does until it is disposed.</summary>
    /// <exception cref="UsageLedgerException">In use, damaged, of a newer build, or not to be written.</exception>
    public static LedgerFile Open(SqliteLedgerOptions options)
    {
        var held = HeldFile.Open(
            PathOf(options.Folder), Layout, options.FileBytesMax,
            (message, cause) => new UsageLedgerException(message, cause));
        return new LedgerFile(held.Connection, held, options.FileBytesMax);
    }

    /// <summary>Opens the file to read it, whoever writes it meanwhile.</summary>
    /// <exception cref="UsageLedgerException">It is not there, damaged, or not to be read.</exception>
    public static LedgerFile OpenToRead(string folder)
    {
        var path = PathOf(folder);
        if (!File.Exists(path)) throw new UsageLedgerException($"There is no usage ledger at {path}.");
        try
        {
            // Not read-only: who reads a file that nobody has open must make its shared memory.
            var connection = Connections.Open(path, SqliteOpenMode.ReadWrite, BusyTimeout);
            connection.Execute("PRAGMA query_only = 1");
            return new LedgerFile(connection, null, long.MaxValue);
        }
        catch (SqliteException exception)
        {
            throw Told(path, exception);
        }
    }

    /// <summary>Where it is.</summary>
    public static string PathOf(string folder) => Path.Combine(Path.GetFullPath(folder), Name);

    /// <summary>Does what makes room, also in a file that is full.</summary>
    /// <exception cref="SqliteException">It cannot be done.</exception>
    public void Tend(Action act)
    {
        Connection.LimitTo(_bytesMax + TendingBytes);
        try
        {
            act();
        }
        finally
        {
            Connection.LimitTo(_bytesMax);
        }
    }

    /// <summary>What to tell when a change of it has failed.</summary>
    public UsageLedgerException Told(SqliteException exception)
    {
        // SQLite says the same of its own limit and of the disk's end.
        var isOwnLimit = exception.SqliteErrorCode == SQLitePCL.raw.SQLITE_FULL
            && new DriveInfo(Path.GetDirectoryName(Connection.DataSource)!).AvailableFreeSpace > TendingBytes;
        return isOwnLimit
            ? new UsageLedgerException(
                $"{Connection.DataSource} is full: Ledger:Sqlite:FileBytesMax allows it {_bytesMax} bytes. Raise that, "
                + "or shorten Ledger:Sqlite:Keep, and start again. Work and bills go on without it; usage can be "
                + "looked at as far as it is in it.",
                exception)
            : Told(Connection.DataSource, exception);
    }

    /// <summary>What to tell when it cannot be used.</summary>
    public static UsageLedgerException Told(string path, SqliteException exception) =>
        new($"{HeldFile.Describe(path, exception)} Bills are not made of it.", exception);

    public void Dispose()
    {
        Connection.Dispose();
        _held?.Dispose();
    }
}
