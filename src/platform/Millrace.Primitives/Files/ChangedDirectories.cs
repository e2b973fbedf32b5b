using System.Collections.Concurrent;

namespace Millrace.Primitives.Files;

/// <summary>
/// Collects the directories whose entries have changed, so that each is flushed only once. Failures throw
/// <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/>. Thread-safe.
/// </summary>
public sealed class ChangedDirectories
{
    private readonly ConcurrentDictionary<string, bool> _paths = new(StringComparer.Ordinal);

    /// <summary>Like <see cref="Create"/>, but the directory is on the disk when the method returns.</summary>
    public static void CreateAndFlush(string path, UnixFileMode? mode = null)
    {
        var changed = new ChangedDirectories();
        changed.Create(path, mode);
        changed.Flush();
    }

    /// <summary>Creates a directory and its parents, unless they exist.</summary>
    /// <param name="mode">The mode of the last directory before the umask is applied, or null for the default.</param>
    public void Create(string path, UnixFileMode? mode = null)
    {
        List<string> missing = [];
        for (var each = path; !Directory.Exists(each); each = GetParent(each)) missing.Add(each);
        if (mode is null || OperatingSystem.IsWindows()) Directory.CreateDirectory(path);
        else Directory.CreateDirectory(path, mode.Value);
        missing.ForEach(AddParentOf);
    }

    /// <summary>Notes that a file or directory has been created, renamed or deleted.</summary>
    public void AddParentOf(string path) => _paths[GetParent(path)] = true;

    /// <summary>Flushes the directories that have changed since the last call.</summary>
    public void Flush()
    {
        foreach (var path in _paths.Keys)
        {
            _paths.TryRemove(path, out _);
            DiskFlush.FlushDirectory(path);
        }
    }

    private static string GetParent(string path) =>
        Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)))!;
}
