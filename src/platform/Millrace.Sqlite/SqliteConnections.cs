using System.Globalization;
using Microsoft.Data.Sqlite;

namespace Millrace.Sqlite;

/// <summary>
/// Helpers for opening and configuring SQLite connections and for running statements without parameters.
/// </summary>
public static class SqliteConnections
{
    private const int PageBytes = 4096;

    // After a checkpoint, SQLite truncates the write-ahead log to this size.
    private const long LogBytesMax = 64L << 20;

    // The client library's command timeout, which applies in addition to SQLite's busy timeout.
    private const int WaitSeconds = 1;

    /// <summary>Opens an unpooled connection, so that disposing the connection closes the file.</summary>
    /// <param name="busyTimeout">How long to wait for a lock held by another process.</param>
    public static SqliteConnection Open(string path, SqliteOpenMode mode, TimeSpan busyTimeout)
    {
        var settings = new SqliteConnectionStringBuilder
        {
            DataSource = path,
            Pooling = false,
            Mode = mode,
            DefaultTimeout = WaitSeconds,
        };
        var connection = new SqliteConnection(settings.ToString());
        try
        {
            connection.Open();
            connection.Execute(FormatInvariant($"PRAGMA busy_timeout = {(int)busyTimeout.TotalMilliseconds}"));
            return connection;
        }
        catch (SqliteException)
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Enables write-ahead logging with a sync on every commit, so that committed data survives a crash or power
    /// failure. Deleted rows are overwritten, so that they cannot be read from the file.
    /// </summary>
    public static void EnableWriteAheadLog(this SqliteConnection connection)
    {
        connection.Execute("PRAGMA journal_mode = WAL");
        connection.Execute("PRAGMA synchronous = FULL; PRAGMA secure_delete = ON");
        connection.Execute(FormatInvariant($"PRAGMA journal_size_limit = {LogBytesMax}"));
    }

    /// <summary>Limits the size of the database file. Writes that would exceed the limit fail.</summary>
    public static void SetMaxSize(this SqliteConnection connection, long bytes) =>
        connection.Execute(FormatInvariant($"PRAGMA max_page_count = {bytes / PageBytes}"));

    /// <summary>Returns the size of the pages in use, in bytes.</summary>
    public static long GetUsedBytes(this SqliteConnection connection) =>
        (connection.QueryInt64("PRAGMA page_count") * PageBytes) - connection.GetFreeBytes();

    /// <summary>
    /// Returns the size of the free pages, in bytes. SQLite reuses these pages before it grows the file.
    /// </summary>
    public static long GetFreeBytes(this SqliteConnection connection) =>
        connection.QueryInt64("PRAGMA freelist_count") * PageBytes;

    /// <summary>Reads the whole database, including its indexes. Describes the first damage, or returns null.</summary>
    public static string? FindDamage(this SqliteConnection connection)
    {
        try
        {
            using var check = new Statement(connection, "PRAGMA integrity_check(1)");
            var result = check.Query(row => row.GetString(0))[0];
            return result == "ok" ? null : result.ReplaceLineEndings(" ");
        }
        catch (SqliteException exception) when (exception.IsDamage())
        {
            return exception.Message;
        }
    }

    /// <summary>Returns whether an error means that the database file is damaged.</summary>
    public static bool IsDamage(this SqliteException exception) =>
        exception.SqliteErrorCode is SQLitePCL.raw.SQLITE_CORRUPT or SQLitePCL.raw.SQLITE_NOTADB;

    /// <summary>Returns whether a transaction is open.</summary>
    public static bool IsInTransaction(this SqliteConnection connection) =>
        SQLitePCL.raw.sqlite3_get_autocommit(connection.Handle) == 0;

    /// <summary>Executes one or more SQL statements.</summary>
    public static void Execute(this SqliteConnection connection, string sql)
    {
        using var statement = new Statement(connection, sql);
        statement.Run();
    }

    /// <summary>Executes a query and returns its integer result, or 0 if there is none.</summary>
    public static long QueryInt64(this SqliteConnection connection, string sql)
    {
        using var statement = new Statement(connection, sql);
        return statement.QueryInt64() ?? 0;
    }

    private static string FormatInvariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
