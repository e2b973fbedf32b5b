using System.Collections.Concurrent;
using Millrace.Hosting;
using Millrace.Hosting.SingleServer;
using static Millrace.Backups.BackupDirectory;

namespace Millrace.Backups;

/// <summary>Restores a backup.</summary>
internal static class BackupReader
{
    private const string RevocationWarning =
        "\nKeys, tokens, signing pairs and tenants that were deleted or revoked after the backup work again. Review "
        + "them, for example with 'millrace keys list', before the server accepts traffic.";

    /// <summary>Leaves out damaged image files, and restores nothing if any other file is damaged.</summary>
    public static async Task<BackupResult> RestoreAsync(string backup, string data, CancellationToken cancellationToken)
    {
        // The shared lock keeps a backup from deleting files meanwhile.
        await using var held = TryOpen(Path.Combine(backup, LockName));
        var hashes = ReadManifest(backup);
        var database = FindName(hashes, DataSnapshot.Objects);
        if (database is null && FindName(hashes, DataBuckets.StoreName) is null)
            throw new UsageException($"'{backup}' has no complete backup. Create one with 'millrace backup'.");
        using var target = RestoreTarget.Open(data);
        if (hashes.Keys.FirstOrDefault(name => !IsContent(name) && !IsIntact(backup, name, hashes[name])) is { } needed)
        {
            target.Abandon();
            throw CreateDamagedException(needed);
        }
        target.Begin(hashes.Keys.Select(name => ToDataPath(name)!));
        var omitted = CopyAll(backup, data, hashes, cancellationToken);
        var damage = database is null
            ? []
            : await FindDamageAsync(Path.Combine(backup, database), hashes, omitted, cancellationToken);
        target.Complete();
        var count = hashes.Count - omitted.Count;
        var summary = damage.Count == 0
            ? $"Restored and verified {count} files in '{data}'."
            : $"Restored {count} files in '{data}', but the backup has damage.";
        if (FindName(hashes, DataSnapshot.Management) is not null) summary += RevocationWarning;
        return new(summary, damage);
    }

    private static bool IsIntact(string backup, string name, string hash)
    {
        using var file = TryOpen(Path.Combine(backup, name));
        return file is not null && ComputeHash(file) == hash;
    }

    private static HashSet<string> CopyAll(
        string backup, string data, Dictionary<string, string> hashes, CancellationToken cancellationToken)
    {
        HashSet<string> omitted = [];
        foreach (var (name, hash) in hashes.OrderBy(file => IsContent(file.Key)))
        {
            cancellationToken.ThrowIfCancellationRequested();
            using var file = TryOpen(Path.Combine(backup, name));
            var path = Path.Combine(data, ToDataPath(name)!);
            if (file is not null && Write(path, file) == hash) continue;
            if (!IsContent(name)) throw CreateDamagedException(name);
            if (file is not null) File.Delete(path);
            omitted.Add(name);
        }
        return omitted;
    }

    // The manifest shows only that a file is as it was copied. It may have been damaged before that.
    private static async Task<List<string>> FindDamageAsync(
        string database, Dictionary<string, string> hashes, HashSet<string> omitted,
        CancellationToken cancellationToken)
    {
        using var rows = ObjectRows.OpenSaved(database);
        var damaged = new ConcurrentQueue<SavedOriginal>();
        var indexes = await rows.ForEachOriginalAsync(
            original =>
            {
                if (original.Row?.GetHash(FindRestoredHash) != original.Sha256) damaged.Enqueue(original);
            },
            cancellationToken);
        return
        [
            .. indexes,
            .. damaged.Select(original => $"The {original.Label} is damaged or missing. Upload the file again.")
                .Order(StringComparer.Ordinal),
            .. omitted.Except(damaged.Select(original => original.Row?.Name))
                .Select(name => $"'{name}' is damaged or missing. It is not the file of a live original."),
        ];

        string? FindRestoredHash(string name) => omitted.Contains(name) ? null : hashes.GetValueOrDefault(name);
    }

    private static InvalidDataException CreateDamagedException(string name) =>
        new($"'{name}' is damaged or missing. Restore another copy of the backup.");
}
