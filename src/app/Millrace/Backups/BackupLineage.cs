using System.Security.Cryptography;
using Microsoft.Data.Sqlite;
using Millrace.Originals;
using Millrace.Sqlite;

namespace Millrace.Backups;

/// <summary>
/// Proves that a store descends from the state that a backup has, so that whatever the store lacks was deleted on
/// purpose. Before each snapshot, a random stamp is added to the store. Another store or an older copy lacks the stamp,
/// however much has been written to it since.
/// </summary>
internal static class BackupLineage
{
    private const int StampDigits = 32;

    // The limit covers more than ten years of hourly backups.
    private const string AddStamp =
        """
        CREATE TABLE IF NOT EXISTS backups (number INTEGER PRIMARY KEY, stamp TEXT NOT NULL);
        INSERT INTO backups (stamp) VALUES ($stamp);
        DELETE FROM backups WHERE number <= last_insert_rowid() - 100000;
        """;

    // The key of a commit ends with 19 digits.
    private const string LatestCommits =
        "SELECT max(key) FROM objects WHERE key GLOB 'originals/*/commits/*' GROUP BY substr(key, 1, length(key) - 19)";

    private const string LaterCommit =
        "SELECT key FROM objects WHERE key > $key AND key < substr($key, 1, length($key) - 19) || ':' LIMIT 1";

    /// <summary>Adds a stamp to the store of a data directory.</summary>
    public static void Stamp(string data)
    {
        try
        {
            using var connection = BackupDatabases.OpenLive(Path.Combine(data, DataSnapshot.Objects));
            using var insert = new Statement(connection, AddStamp, "$stamp");
            insert.Run(RandomNumberGenerator.GetHexString(StampDigits, lowercase: true));
        }
        catch (SqliteException exception)
            when (exception.SqliteErrorCode is SQLitePCL.raw.SQLITE_FULL or SQLitePCL.raw.SQLITE_READONLY)
        {
            // A full or read-only disk must not prevent a backup. The previous stamp and the commits remain evidence.
        }
    }

    /// <summary>Returns something that a backup has and that the store is not known to have deleted, or null.</summary>
    /// <param name="saved">The backup's database, or null if it is missing or corrupt.</param>
    /// <param name="contents">The content files in the backup's manifest.</param>
    public static string? FindLoss(ObjectRows live, ObjectRows? saved, IEnumerable<string> contents)
    {
        if (saved is null) return contents.Except(live.ListContents()).FirstOrDefault();

        // Release 0.4 adds no stamps. For its backups, any later commit counts as a successor.
        var stamp = SelectStamps(saved, "ORDER BY number DESC LIMIT 1").SingleOrDefault();
        var isProven = stamp is not null && SelectStamps(live, "WHERE stamp = $key", stamp).Count > 0;
        return saved.Select(LatestCommits).Find(key => !HasCommit(live, saved.Find(key)!, isProven, stamp is null))
            ?? (isProven ? null : FindLostRecord(live, saved));
    }

    private static List<string> SelectStamps(ObjectRows rows, string condition, string? stamp = null) =>
        rows.HasTable("backups") ? rows.Select($"SELECT stamp FROM backups {condition}", stamp) : [];

    // The cleanup deletes a commit some time after its successor has been written. In a proven descendant, a commit
    // that violates its checksum is damaged, and not a sign of another history.
    private static bool HasCommit(ObjectRows live, ObjectRow commit, bool isProven, bool isUnstamped)
    {
        if (live.Find(commit.Key) is not { } found)
            return (isProven || isUnstamped) && live.Select(LaterCommit, commit.Key).Count > 0;
        if (found.Bytes.AsSpan().SequenceEqual(commit.Bytes)) return true;
        return isProven && (IndexChecksum.IsViolated(found.Bytes) || IndexChecksum.IsViolated(commit.Bytes));
    }

    // Billing's objects are never deleted, and raw usage only after it has been archived.
    private static string? FindLostRecord(ObjectRows live, ObjectRows saved)
    {
        const string keys = "SELECT key FROM objects WHERE key GLOB $key";
        string[] patterns =
            ["billing/*", live.Select(keys, "billing/archived/*").Count > 0 ? "usage/epochs/*" : "usage/*"];
        return patterns.SelectMany(each => saved.Select(keys, each).Except(live.Select(keys, each))).FirstOrDefault();
    }
}
