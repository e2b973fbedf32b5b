using static Millrace.Backups.BackupDirectory;

namespace Millrace.Backups;

/// <summary>The state of a backup before its update. Its database is open until the instance is disposed.</summary>
internal sealed class PreviousBackup : IDisposable
{
    private readonly string _backup;
    private readonly string? _rowsName;
    private readonly Dictionary<string, bool> _isIntact = [];

    public PreviousBackup(string backup)
    {
        (_backup, Hashes) = (backup, ReadManifest(backup));

        // A backup whose manifest was lost can still be the only copy.
        var names = Hashes.Count > 0 ? Hashes.Keys : ListFiles(backup, Snapshots);
        var databases = names.Where(name => ToDataPath(name) == DataSnapshot.Objects);
        foreach (var name in databases.OrderDescending(StringComparer.Ordinal))
        {
            Rows = ObjectRows.TryOpenSaved(Path.Combine(backup, name));
            if (Rows is null) continue;
            _rowsName = name;
            break;
        }
    }

    /// <summary>The manifest, which is empty if no backup has been completed.</summary>
    public Dictionary<string, string> Hashes { get; }

    /// <summary>The backup's <c>objects.db</c>, or null if it has no readable one.</summary>
    public ObjectRows? Rows { get; }

    /// <summary>Lists the files that must remain until the update is complete.</summary>
    public IEnumerable<string> ListNeeded() =>
        Rows is null ? Hashes.Keys : Hashes.Keys.Concat(Rows.ListContents()).Append(_rowsName!);

    /// <summary>Returns the path of the copy of a data directory's file, if it matches the manifest.</summary>
    public string? FindIntact(string dataPath)
    {
        if (FindName(Hashes, dataPath) is not { } name) return null;
        var path = Path.Combine(_backup, name);
        if (!_isIntact.ContainsKey(name)) _isIntact[name] = File.Exists(path) && ComputeHash(path) == Hashes[name];
        return _isIntact[name] ? path : null;
    }

    public void Dispose() => Rows?.Dispose();
}
