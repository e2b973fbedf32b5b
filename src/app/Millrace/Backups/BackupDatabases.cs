using Microsoft.Data.Sqlite;
using Millrace.Sqlite;

namespace Millrace.Backups;

/// <summary>Opens the existing databases of a server and of its backup.</summary>
internal static class BackupDatabases
{
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Opens a database that a server may be using. On a read-only disk, it is opened for reading.</summary>
    public static SqliteConnection OpenLive(string path)
    {
        var connection = SqliteConnections.Open(path, SqliteOpenMode.ReadWrite, LockTimeout);
        if (!IsReadOnly(connection) || File.Exists(GetLogPath(path))) return connection;

        // SQLite would fail to create the log. Without one, the file is complete and no process has it open.
        connection.Dispose();
        return OpenSaved(path);
    }

    /// <summary>Opens a database that does not change, without creating files beside it.</summary>
    public static SqliteConnection OpenSaved(string path) =>
        SqliteConnections.Open(GetSavedUri(path), SqliteOpenMode.ReadOnly, TimeSpan.Zero);

    /// <summary>Returns the URI with which <see cref="OpenSaved"/> opens a database.</summary>
    public static string GetSavedUri(string path) =>
        $"file:{string.Join('/', path.Split('/').Select(Uri.EscapeDataString))}?immutable=1";

    /// <summary>Opens a database in a new snapshot for writing.</summary>
    public static SqliteConnection OpenDraft(string path)
    {
        var connection = SqliteConnections.Open(path, SqliteOpenMode.ReadWrite, LockTimeout);

        // This mode needs no shared memory, which some network and FUSE disks cannot map.
        connection.Execute("PRAGMA locking_mode = EXCLUSIVE");
        return connection;
    }

    /// <summary>SQLite accepts an emptied file as an intact database without tables.</summary>
    public static bool HasTables(SqliteConnection connection) =>
        connection.QueryInt64("SELECT count(*) FROM sqlite_master") > 0;

    public static bool IsReadOnly(SqliteConnection connection) =>
        SQLitePCL.raw.sqlite3_db_readonly(connection.Handle, "main") == 1;

    /// <summary>Returns the path of a database's write-ahead log.</summary>
    public static string GetLogPath(string path) => path + "-wal";
}
