using Microsoft.Data.Sqlite;
using Millrace.Sqlite;

namespace Millrace.Queue.Sqlite;

/// <summary>Opens the database files in the queue directory.</summary>
internal static class QueueFile
{
    /// <summary>Opens or creates a database file.</summary>
    /// <param name="name">The file name, without the extension.</param>
    /// <exception cref="SqliteOpenException">
    /// The file is in use, corrupted, inaccessible or was written by a newer build.
    /// </exception>
    public static LockedDatabase Open(SqliteQueueOptions options, string name, DatabaseSchema layout) =>
        LockedDatabase.Open(
        Path.Combine(Path.GetFullPath(options.Folder), name + ".db"), layout, options.FileBytesMax,
        (message, cause) => new SqliteOpenException(message, cause));

    /// <summary>
    /// Creates the exception for a file that turns out to be corrupted or unreadable after it was opened.
    /// </summary>
    public static SqliteOpenException CreateOpenException(LockedDatabase file, SqliteException exception) =>
        new(LockedDatabase.DescribeError(file.Connection.DataSource, exception), exception);
}
