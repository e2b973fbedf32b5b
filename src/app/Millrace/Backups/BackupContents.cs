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
    public bool IsWanted(string name) => !_hashes.ContainsKey(name) && !_attempts.ContainsKey(name);

    public void Copy(string name)
    {
        using var file = OpenLive(name);
        if (file is not null) _hashes[name] = Write(Path.Combine(backup, name), file);
        _attempts[name] = file is not null;
    }

    /// <summary>Returns the hash of the server's file, or null if it is missing or unreadable.</summary>
    public string? HashLive(string name) =>
        _attempts.GetValueOrDefault(name) ? _hashes[name] : TryHash(() => OpenLive(name));

    /// <summary>Reads the backup's copy. Returns its hash, or null if it is missing or unreadable.</summary>
    public string? HashSaved(string name) =>
        TryHash(() => TryOpen(Path.Combine(backup, name))) is { } hash ? _hashes[name] = hash : null;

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
