using System.Globalization;

namespace Millrace.Worker.Kernels;

/// <summary>Locates and reads the files of a process's cgroups.</summary>
internal static class CgroupFiles
{
    /// <summary>The file that lists the cgroups of the current process.</summary>
    public const string CurrentGroups = "/proc/self/cgroup";

    public const string MountPoint = "/sys/fs/cgroup";

    /// <summary>Returns the directories that can have a controller's limits, from the innermost to the root.</summary>
    /// <param name="groups">The path of the file that lists the cgroups of the process.</param>
    /// <param name="root">The cgroup mount point.</param>
    public static (bool IsV1, IReadOnlyList<string> Folders) Find(string groups, string root, string controller)
    {
        string[][] lines = [.. ReadLines(groups).Select(line => line.Split(':', 3)).Where(parts => parts.Length == 3)];
        if (Array.Find(lines, parts => parts[1].Split(',').Contains(controller)) is { } first)
            return (true, [.. EnumerateAncestors(Path.Combine(root, controller), first[2])]);
        return Array.Find(lines, parts => parts[0] == "0") is { } second
            ? (false, [.. EnumerateAncestors(root, second[2])])
            : (false, []);
    }

    /// <summary>Returns the number in a file, or null if the file is missing or has no number.</summary>
    public static long? ReadNumber(string path) => ParseNumber(ReadLines(path).FirstOrDefault());

    /// <summary>Parses a number. Returns null for "max", which means that there is no limit.</summary>
    public static long? ParseNumber(string? text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    public static string[] ReadLines(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllLines(path) : [];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Treat an unreadable file like a system without cgroups. The per-kernel limits still apply.
            return [];
        }
    }

    // Parent directories are searched too, because a container may have its own cgroup mounted at the root while the
    // listed path is still relative to the host.
    private static IEnumerable<string> EnumerateAncestors(string root, string path)
    {
        if (path.Contains("..", StringComparison.Ordinal)) path = "";
        for (path = path.TrimEnd('/'); path.Length > 0; path = path[..path.LastIndexOf('/')]) yield return root + path;
        yield return root;
    }
}
