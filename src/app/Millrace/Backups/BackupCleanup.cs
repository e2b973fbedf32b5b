using static Millrace.Backups.BackupDirectory;

namespace Millrace.Backups;

/// <summary>Removes outdated files from a backup, and those that a failed or interrupted run has left.</summary>
internal static class BackupCleanup
{
    /// <summary>Removes the content files that are not needed, and the snapshots of which no file is needed.</summary>
    /// <returns>A message for each snapshot that could not be removed.</returns>
    public static List<string> Run(string backup, IReadOnlyCollection<string> needed)
    {
        foreach (var name in ListFiles(backup, Contents).Where(IsContent).Except(needed))
            File.Delete(Path.Combine(backup, name));
        var snapshots = new DirectoryInfo(Path.Combine(backup, Snapshots));
        if (!snapshots.Exists) return [];
        var kept = needed.Where(name => !IsContent(name)).Select(name => name.Split('/')[1]).ToHashSet();
        return
        [
            .. snapshots.GetDirectories().Where(each => !kept.Contains(each.Name)).Select(TryRemove).OfType<string>(),
        ];
    }

    // On NFS and FUSE, a directory cannot be removed while any program has one of its files open.
    private static string? TryRemove(DirectoryInfo snapshot)
    {
        try
        {
            Remove(snapshot);
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return $"The outdated snapshot '{snapshot.FullName}' was not removed: {exception.Message} Close the "
                + "programs that use it. The next backup tries again.";
        }
    }

    // A recursive deletion first tries to remove the directory itself, which some FUSE disks answer with "denied".
    private static void Remove(FileSystemInfo entry)
    {
        if (entry is DirectoryInfo { LinkTarget: null } directory)
        {
            foreach (var child in directory.GetFileSystemInfos()) Remove(child);
        }
        entry.Delete();
    }
}
