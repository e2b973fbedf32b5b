using static Millrace.Backups.BackupDirectory;

namespace Millrace.Backups;

/// <summary>Restores a backup.</summary>
internal static class BackupReader
{
    /// <summary>Leaves out damaged image files, and restores nothing if any other file is damaged.</summary>
    public static BackupResult Restore(string backup, string data, CancellationToken cancellationToken)
    {
        // The shared lock keeps a backup from deleting files meanwhile.
        using var held = TryOpen(Path.Combine(backup, LockName));
        var hashes = ReadManifest(backup);
        if (!hashes.Keys.Any(name => ToDataPath(name) == DataSnapshot.Objects))
            throw new InvalidDataException($"'{backup}' has no complete backup. Create one with 'millrace backup'.");
        if (!IsUnused(data))
            throw new IOException($"--data: '{data}' is not empty. Stop its server and move its contents away.");

        // A server must not find half of the data if this process is killed.
        var staging = Directory.CreateDirectory(Path.Combine(data, "restoring"));
        try
        {
            var damaged = CopyAll(backup, staging.FullName, hashes, cancellationToken);
            foreach (var entry in staging.GetFileSystemInfos())
                Directory.Move(entry.FullName, Path.Combine(data, entry.Name));
            FlushDirectories(data);
            var messages = damaged.ConvertAll(
                name => $"'{name}' is damaged or missing. Run 'millrace doctor --scan' to find its original.");
            return new($"Restored and verified {hashes.Count - damaged.Count} files in '{data}'.", messages);
        }
        finally
        {
            staging.Delete(recursive: true);
        }
    }

    private static List<string> CopyAll(
        string backup, string target, Dictionary<string, string> hashes, CancellationToken cancellationToken)
    {
        List<string> damaged = [];
        foreach (var (name, hash) in hashes.OrderBy(file => IsContent(file.Key)))
        {
            cancellationToken.ThrowIfCancellationRequested();
            using var file = TryOpen(Path.Combine(backup, name));
            var path = Path.Combine(target, ToDataPath(name)!);
            if (file is not null && Write(path, file) == hash) continue;
            if (!IsContent(name))
                throw new InvalidDataException($"'{name}' is damaged or missing. Restore another copy of the backup.");
            if (file is not null) File.Delete(path);
            damaged.Add(name);
        }
        return damaged;
    }

    private static bool IsContent(string name) => name.StartsWith(Contents, StringComparison.Ordinal);
}
