using System.Collections.Concurrent;
using Millrace.Storage.Files;
using static Millrace.Backups.BackupDirectory;

namespace Millrace.Backups;

/// <summary>Copies the object store's files to a backup, and tracks which ones the backup has. Thread-safe.</summary>
/// <param name="manifest">The hashes of the previous backup.</param>
internal sealed class BackupContents(string data, string backup, Dictionary<string, string> manifest)
{
    private readonly ConcurrentDictionary<string, string> _hashes = new(
        manifest.Where(file => IsContent(file.Key) && File.Exists(Path.Combine(backup, file.Key))),
        StringComparer.Ordinal);

    // True for a file that this run has copied, and false for one that the server did not have.
    private readonly ConcurrentDictionary<string, bool> _attempts = new(StringComparer.Ordinal);

    public int CopiedCount => _attempts.Count(attempt => attempt.Value);

    /// <summary>Returns the recorded hash of the backup's copy, or null if there is no copy.</summary>
    public string? FindHash(string name) => _hashes.GetValueOrDefault(name);

    /// <summary>Returns whether the backup lacks a file, and this run has not tried to copy it.</summary>
    public bool NeedsCopy(string name) => !_hashes.ContainsKey(name) && !_attempts.ContainsKey(name);

    public void Copy(string name)
    {
        using var file = OpenLive(name);
        if (file is not null) _hashes[name] = TryReuse(name, file) ?? WriteCopy(name, file);
        _attempts[name] = file is not null;
    }

    /// <summary>Copies a file again if the server's still has the recorded hash and the backup's does not.</summary>
    public void Repair(string name)
    {
        if (_attempts.ContainsKey(name) || FindHash(name) is not { } recorded) return;
        if (TryHash(() => TryOpen(Path.Combine(backup, name))) != recorded && HashLive(name) == recorded) Copy(name);
    }

    /// <summary>Returns the hash of the server's file, or null if it is missing or unreadable.</summary>
    public string? HashLive(string name) =>
        _attempts.GetValueOrDefault(name) ? _hashes[name] : TryHash(() => OpenLive(name));

    /// <summary>Reads the backup's copy. Returns its hash, or null if it is missing or unreadable.</summary>
    public string? HashSaved(string name) =>
        TryHash(() => TryOpen(Path.Combine(backup, name))) is { } hash ? _hashes[name] = hash : null;

    // An interrupted run leaves files that the manifest does not list, and that can be incomplete or not flushed.
    private string? TryReuse(string name, FileStream live)
    {
        var leftover = new FileInfo(Path.Combine(backup, name));
        if (_hashes.ContainsKey(name) || !leftover.Exists || leftover.Length != live.Length) return null;
        var hash = ComputeHash(live);
        live.Position = 0;
        using var copy = leftover.Open(FileMode.Open, FileAccess.ReadWrite);
        if (ComputeHash(copy) != hash) return null;
        copy.Flush(flushToDisk: true);
        return hash;
    }

    private string WriteCopy(string name, FileStream live)
    {
        var path = Path.Combine(backup, name);
        try
        {
            return Write(path, live);
        }
        catch (IOException) when (File.Exists(path))
        {
            // An incomplete file would keep the disk full.
            File.Delete(path);
            throw;
        }
    }

    private static string? TryHash(Func<FileStream?> open)
    {
        try
        {
            using var file = open();
            return file is null ? null : ComputeHash(file);
        }
        catch (IOException)
        {
            // The caller reports the file as damaged.
            return null;
        }
    }

    // A file stays set aside until a server has started with the database that lists it.
    private FileStream? OpenLive(string name) => TryOpen(Path.Combine(data, ToDataPath(name)!))
        ?? TryOpen(Path.Combine(data, "objects", FileObjectStore.AsideName, Path.GetFileName(name)));
}
