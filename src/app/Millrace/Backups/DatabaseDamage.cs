using Microsoft.Data.Sqlite;
using Millrace.Sqlite;

namespace Millrace.Backups;

/// <summary>Keeps a damaged database out of a backup. Methods throw <see cref="InvalidDataException"/>.</summary>
/// <param name="previous">The backup whose schemas are known to be intact, or null.</param>
internal sealed class DatabaseDamage(string data, PreviousBackup? previous)
{
    /// <summary>Checks a database of the data directory, or its copy.</summary>
    public void Check(string name, SqliteConnection connection)
    {
        if (connection.FindDamage() is { } detail) throw CreateException(name, detail);
        if (previous?.FindIntact(name) is not { } path) return;
        using var saved = BackupDatabases.OpenSaved(path);

        // SQLite has no checksum for the schema. A migration changes more than one of its bytes.
        var (before, after) = (ReadSchema(saved), ReadSchema(connection));
        if (before.Length != after.Length) return;
        var changedBytes = before.Zip(after).Count(pair => pair.First != pair.Second);
        if (changedBytes == 1) throw CreateException(name, "its schema has changed without a migration");

        // Each version of the store has its own schema. Other databases also have migrations that change only rows.
        if (name == DataSnapshot.Objects && changedBytes == 0 && ReadVersion(saved) != ReadVersion(connection))
            throw CreateException(name, "its version has changed without a migration");
    }

    /// <summary>Checks the server's databases, because their damage can look like any other failure.</summary>
    public void CheckServer()
    {
        foreach (var name in DataSnapshot.ListDatabases(data))
        {
            try
            {
                using var live = BackupDatabases.OpenLive(Path.Combine(data, name));
                Check(name, live);
            }
            catch (SqliteException exception)
            {
                // The caller reports any other cause.
                if (exception.IsDamage()) throw CreateException(name, exception.Message);
            }
        }
    }

    private static byte[] ReadSchema(SqliteConnection connection)
    {
        using var query = new Statement(connection, "SELECT sql FROM sqlite_master WHERE sql NOT NULL ORDER BY name");
        return [.. query.Query(row => row.GetFieldValue<byte[]>(0)).SelectMany(text => text)];
    }

    private static long ReadVersion(SqliteConnection connection) => connection.QueryInt64("PRAGMA user_version");

    private InvalidDataException CreateException(string name, string detail) => new(
        $"'{Path.Combine(data, name)}' is damaged ({detail}), so the backup was not updated. Export the newer "
        + "originals that the server can still read, and restore the backup.");
}
