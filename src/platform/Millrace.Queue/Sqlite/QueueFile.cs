using Microsoft.Data.Sqlite;
using Millrace.Sqlite;

namespace Millrace.Queue.Sqlite;

/// <summary>The files in the queue's folder.</summary>
internal static class QueueFile
{
    /// <summary>Opens or makes one.</summary>
    /// <param name="options">Folder and size.</param>
    /// <param name="name">Of the file, without its ending.</param>
    /// <param name="layout">Of its tables.</param>
    /// <exception cref="SqliteOpenException">
    /// In use, damaged, of a newer build, or not to be read or written.
    /// </exception>
    public static HeldFile Open(SqliteQueueOptions options, string name, FileLayout layout) => HeldFile.Open(
        Path.Combine(Path.GetFullPath(options.Folder), name + ".db"), layout, options.FileBytesMax,
        (message, cause) => new SqliteOpenException(message, cause));

    /// <summary>What to tell when one that was open turns out damaged, or is not to be read.</summary>
    public static SqliteOpenException Refusal(HeldFile file, SqliteException exception) =>
        new(HeldFile.Describe(file.Connection.DataSource, exception), exception);
}
