using System.Globalization;
using Microsoft.Data.Sqlite;

namespace Millrace.Sqlite;

/// <summary>How files are opened here, and statements without parameters.</summary>
public static class Connections
{
    private const int PageBytes = 4096;

    // Where SQLite keeps what it was told last; beyond this it gives the disk back after a checkpoint.
    private const long LogBytesMax = 64L << 20;

    // The client's own wait for others' locks, which stands behind that of SQLite.
    private const int WaitSeconds = 1;

    /// <summary>Opens a connection that is in no pool: what is disposed has closed its file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="mode">Whether it is made.</param>
    /// <param name="busyTimeout">How long to wait for another process that writes.</param>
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
            connection.Execute(Text($"PRAGMA busy_timeout = {(int)busyTimeout.TotalMilliseconds}"));
            return connection;
        }
        catch (SqliteException)
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Has changes written ahead into a log, and each commit wait for the disk: what was committed outlives the process
    /// and the power.
    /// </summary>
    public static void WriteAhead(this SqliteConnection connection)
    {
        connection.Execute("PRAGMA journal_mode = WAL");
        connection.Execute("PRAGMA synchronous = FULL");
        connection.Execute(Text($"PRAGMA journal_size_limit = {LogBytesMax}"));
    }

    /// <summary>Refuses what would make the file longer than so many bytes.</summary>
    public static void LimitTo(this SqliteConnection connection, long bytes) =>
        connection.Execute(Text($"PRAGMA max_page_count = {bytes / PageBytes}"));

    /// <summary>Bytes of the file that rows are in.</summary>
    public static long BytesUsed(this SqliteConnection connection) =>
        (connection.Number("PRAGMA page_count") * PageBytes) - connection.BytesFree();

    /// <summary>Bytes of the file that deleted rows have left, and new ones take first.</summary>
    public static long BytesFree(this SqliteConnection connection) =>
        connection.Number("PRAGMA freelist_count") * PageBytes;

    /// <summary>Whether a transaction is open.</summary>
    public static bool IsInTransaction(this SqliteConnection connection) =>
        SQLitePCL.raw.sqlite3_get_autocommit(connection.Handle) == 0;

    /// <summary>Runs a statement, or several.</summary>
    public static void Execute(this SqliteConnection connection, string sql)
    {
        using var statement = new Statement(connection, sql);
        statement.Run();
    }

    /// <summary>The one number that a statement finds.</summary>
    public static long Number(this SqliteConnection connection, string sql)
    {
        using var statement = new Statement(connection, sql);
        return statement.Number() ?? 0;
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
