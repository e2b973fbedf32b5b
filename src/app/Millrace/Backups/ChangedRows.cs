using Millrace.Originals;
using Millrace.Sqlite;

namespace Millrace.Backups;

/// <summary>Finds the objects that have changed since a backup, although the server has not written them.</summary>
internal static class ChangedRows
{
    // The index is never rewritten, and OriginalVerifier judges the content of originals by its hash. Any other write
    // changes the time and the ID. An erasure changes all IDs, so they are ignored for objects that are written once.
    private const string SelectChanged =
        """
        WITH pairs AS (
            SELECT key, new.id = old.id AS same_id, new.modified IS old.modified AS same_time,
                (new.length, new.file, new.bytes) IS (old.length, old.file, old.bytes) AS same_content
            FROM main.objects AS new JOIN previous.objects AS old USING (key))
        SELECT key FROM pairs WHERE CASE
            WHEN key GLOB 'originals/*/commits/*' OR key GLOB 'originals/*/nodes/*'
                THEN NOT (same_content AND same_time)
            WHEN key GLOB 'originals/*/contents/*' THEN same_content AND NOT same_time
            WHEN key GLOB 'usage/*' OR key GLOB 'billing/*' OR key GLOB 'archive/*' THEN same_time AND NOT same_content
            ELSE same_id AND same_time AND NOT same_content END
        """;

    /// <summary>Puts the previous backup's rows of such objects into a new snapshot's database.</summary>
    /// <returns>A message for each object.</returns>
    /// <exception cref="InvalidDataException">The index has changed in a way that no checksum reveals.</exception>
    public static List<string> Revert(string database, PreviousBackup previous)
    {
        // The backup's own disk can flip a bit too.
        if (previous.Rows is not { } saved || previous.FindIntact(DataSnapshot.Objects) is not { } path) return [];
        List<ObjectRow> earlier = [];
        using (var rows = ObjectRows.OpenSaved(database))
        {
            rows.Select("ATTACH $key AS previous", BackupDatabases.GetSavedUri(path));
            foreach (var key in rows.Select(SelectChanged))
            {
                var (before, after) = (saved.Find(key)!, rows.Find(key)!);
                if (IsIndex(key) && IndexChecksum.IsViolated(before.Bytes)) continue;
                if (IsIndex(key) && IsUnnoticed(before, after)) throw CreateException(key);
                earlier.Add(before);
            }
        }
        Write(database, earlier);
        return earlier.ConvertAll(row =>
            $"The object '{row.Key}' is damaged on the server. Restore the backup, which keeps an intact copy.");
    }

    /// <summary>Stores rows of the previous backup in a new snapshot's database.</summary>
    public static void Write(string database, IReadOnlyCollection<ObjectRow> rows)
    {
        if (rows.Count == 0) return;
        using var connection = BackupDatabases.OpenDraft(database);
        using var replace = new Statement(
            connection,
            "INSERT INTO objects (key, length, modified, file, bytes) VALUES ($key, $length, $modified, $file, $bytes) "
            + "ON CONFLICT (key) DO UPDATE SET length = $length, modified = $modified, file = $file, bytes = $bytes",
            "$key", "$length", "$modified", "$file", "$bytes");
        foreach (var row in rows) replace.Run(row.Key, row.Length, row.ModifiedMilliseconds, row.File, row.Bytes);
    }

    private static bool IsIndex(string key) => key.Split('/') is ["originals", _, "commits" or "nodes", _];

    // The server reads such an object as if it were intact, so it may have copied the damage into later commits.
    private static bool IsUnnoticed(ObjectRow before, ObjectRow after) =>
        !after.Bytes.AsSpan().SequenceEqual(before.Bytes) && !IndexChecksum.IsViolated(after.Bytes);

    private static InvalidDataException CreateException(string key) => new(
        $"The object '{key}' is damaged on the server, so the backup was not updated. Export the newer originals, and "
        + $"restore the backup. To replace the backup anyway, add {BackupWriter.ForceOption}.");
}
