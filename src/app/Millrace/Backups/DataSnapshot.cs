using Microsoft.Data.Sqlite;
using Millrace.Hosting.SingleServer;
using Millrace.Originals;
using Millrace.Sqlite;

namespace Millrace.Backups;

/// <summary>
/// The state of a data directory at one instant, as a crash would leave it. Writers wait only while it is taken. It
/// does not keep the server from deleting the object store's files.
/// </summary>
internal sealed class DataSnapshot(string data) : IDisposable
{
    public const string Objects = "objects/objects.db";
    public const string Management = "management/management.db";
    public const string Secret = "operator.secret";
    public const string Seal = "management/management.seal";

    // The parts of unfinished uploads are omitted, because they disappear too quickly for a backup ever to catch up.
    private const string IsPart = $"key GLOB '{UploadParts.Prefix}*'";

    private static readonly string[] FileNames =
    [
        "millrace.json", Secret, "first.key", Seal, DataBuckets.StoreName, DataBuckets.OriginalsName,
    ];

    private readonly Dictionary<string, SqliteConnection> _databases = [];
    private readonly Dictionary<string, byte[]> _files = [];

    /// <summary>The busiest database comes first, so that no lock is held during the longest wait.</summary>
    public static IReadOnlyList<string> DatabaseNames { get; } =
        [Objects, "queue/queue.db", "queue/poison.db", "ledger/ledger.db", Management];

    /// <summary>Returns whether a data directory has a local store. A server with a bucket needs none.</summary>
    public static bool HasStore(string data) => File.Exists(Path.Combine(data, Objects));

    /// <summary>Returns the relative paths of the databases that a data directory has.</summary>
    public static IEnumerable<string> ListDatabases(string data) =>
        DatabaseNames.Where(name => File.Exists(Path.Combine(data, name)));

    /// <summary>Takes the snapshot. Returns false if something that cannot be locked has changed meanwhile.</summary>
    public bool TryTake()
    {
        List<SqliteConnection> locks = [];
        Dictionary<string, DateTime> unlocked = [];
        try
        {
            foreach (var name in ListDatabases(data))
            {
                locks.Add(BackupDatabases.OpenLive(Path.Combine(data, name)));

                // A server can write through another mount of a read-only directory.
                if (BackupDatabases.IsReadOnly(locks[^1])) unlocked[name] = GetLastWrite(name);
                else locks[^1].Execute("BEGIN IMMEDIATE");
                _databases[name] = BackupDatabases.OpenLive(Path.Combine(data, name));
                _databases[name].Execute("BEGIN; SELECT count(*) FROM sqlite_master");
            }
            var names = ListFiles();
            return names.TrueForAll(TryRead) && names.SequenceEqual(ListFiles())
                && unlocked.All(database => database.Value == GetLastWrite(database.Key));
        }
        finally
        {
            locks.ForEach(connection => connection.Dispose());
        }
    }

    /// <summary>Returns the object store's files, as paths in a backup.</summary>
    public List<string> ListContents()
    {
        if (!_databases.TryGetValue(Objects, out var objects)) return [];
        using var query = new Statement(objects, $"SELECT file FROM objects WHERE file IS NOT NULL AND NOT {IsPart}");
        return query.Query(row => row.GetString(0)).ConvertAll(BackupDirectory.GetContentName);
    }

    /// <summary>Copies everything except the object store's files, and returns the hashes by relative path.</summary>
    public Dictionary<string, string> CopyTo(string directory, DatabaseDamage damage)
    {
        var hashes = new Dictionary<string, string>();
        foreach (var (name, source) in _databases) hashes[name] = Copy(source, directory, name, damage);
        foreach (var (name, bytes) in _files)
        {
            using var content = new MemoryStream(bytes);
            hashes[name] = BackupDirectory.Write(Path.Combine(directory, name), content);
        }
        return hashes;
    }

    public void Dispose()
    {
        foreach (var connection in _databases.Values) connection.Dispose();
    }

    private static string Copy(SqliteConnection source, string directory, string name, DatabaseDamage damage)
    {
        var path = Path.Combine(directory, name);

        // SQLite would create a file that other users can read.
        _ = BackupDirectory.Write(path, Stream.Null);
        using (var copy = BackupDatabases.OpenDraft(path))
        {
            // A failed copy is discarded, and SQLite would leave its journal beside it.
            copy.Execute("PRAGMA journal_mode = OFF");
            source.BackupDatabase(copy);
            damage.Check(name, copy);
            if (name == Objects) copy.Execute($"PRAGMA secure_delete = ON; DELETE FROM objects WHERE {IsPart}");
        }
        return BackupDirectory.ComputeHash(path);
    }

    private DateTime GetLastWrite(string database) =>
        File.GetLastWriteTimeUtc(BackupDatabases.GetLogPath(Path.Combine(data, database)));

    // Journals keep growing. In descending order, a journal is read after its successor and after the progress files,
    // so it has every record that they depend on.
    private List<string> ListFiles() =>
    [
        .. FileNames.Where(name => File.Exists(Path.Combine(data, name))),
        .. BackupDirectory.ListFiles(data, "usage")
            .Where(name => Path.GetExtension(name) is ".json" or ".journal" || Path.GetFileName(name) == "latest-epoch")
            .OrderDescending(StringComparer.Ordinal),
    ];

    private bool TryRead(string name)
    {
        using var file = BackupDirectory.TryOpen(Path.Combine(data, name));
        if (file is null) return false;
        var bytes = _files[name] = new byte[file.Length];
        return file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) == bytes.Length;
    }
}
