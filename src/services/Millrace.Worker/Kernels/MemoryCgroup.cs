using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Millrace.Worker.Kernels;

/// <summary>
/// The memory cgroup (v1 or v2) of the container or service in which this process runs. When the cgroup reaches its
/// limit, the OOM killer kills its largest process or, under Kubernetes, all of its processes.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The instance lives as long as the process.")]
internal sealed class MemoryCgroup
{
    /// <summary>
    /// One sixteenth of the limit is kept free, to cover allocations by kernels between two checks and by the server
    /// itself.
    /// </summary>
    private const int HeadroomDivisor = 16;

    private static readonly CgroupFileNames V2Names =
        new("memory.max", "memory.current", "memory.events", "file", "shmem");

    private static readonly CgroupFileNames V1Names =
        new("memory.limit_in_bytes", "memory.usage_in_bytes", "memory.oom_control", "total_cache", "total_shmem");

    private readonly CgroupFileNames _names;
    private readonly ProcFile? _events;
    private readonly string? _limited;

    // These files stay open, because they are read 50 times per second.
    private readonly ProcFile? _limit;
    private readonly ProcFile? _usage;

    /// <summary>Locates the cgroup. The process may have no memory cgroup, or one without a limit.</summary>
    /// <param name="groups">The path of the file that lists the cgroups of the process.</param>
    /// <param name="root">The cgroup mount point.</param>
    public MemoryCgroup(string groups, string root)
    {
        (_names, var folders) = Find(groups, root);
        var events = folders.Select(folder => Path.Combine(folder, _names.Events)).FirstOrDefault(File.Exists);
        _events = events is null ? null : new ProcFile(events);
        _limited = folders.FirstOrDefault(
            folder => ParseNumber(ReadLines(Path.Combine(folder, _names.Limit)).FirstOrDefault()) < long.MaxValue / 2);
        if (_limited is null) return;
        (_limit, _usage) = (new(Path.Combine(_limited, _names.Limit)), new(Path.Combine(_limited, _names.Usage)));
    }

    /// <summary>The memory cgroup of the current process.</summary>
    public static MemoryCgroup Current { get; } = new("/proc/self/cgroup", "/sys/fs/cgroup");

    /// <summary>The number of processes in the cgroup that the OOM killer has killed.</summary>
    public long Kills => _events is null ? 0 : ParseEntry(_events.Read().Split('\n'), "oom_kill");

    /// <summary>
    /// Whether memory usage, excluding the page cache, is close enough to the limit that an OOM kill is imminent.
    /// </summary>
    public bool IsNearlyFull
    {
        get
        {
            if (_limited is null || ParseNumber(_limit?.Read()) is not { } limit) return false;
            var most = limit - (limit / HeadroomDivisor);
            return ParseNumber(_usage?.Read()) is { } used && used > most
                && used - GetPageCacheBytes(_limited) > most;
        }
    }

    private long GetPageCacheBytes(string folder)
    {
        var lines = ReadLines(Path.Combine(folder, "memory.stat"));
        return ParseEntry(lines, _names.Files) - ParseEntry(lines, _names.Shared);
    }

    private static (CgroupFileNames Form, IReadOnlyList<string> Folders) Find(string groups, string root)
    {
        string[][] lines = [.. ReadLines(groups).Select(line => line.Split(':', 3)).Where(parts => parts.Length == 3)];
        if (Array.Find(lines, parts => parts[1].Split(',').Contains("memory")) is { } first)
            return (V1Names, [.. EnumerateAncestors(Path.Combine(root, "memory"), first[2])]);
        return Array.Find(lines, parts => parts[0] == "0") is { } second
            ? (V2Names, [.. EnumerateAncestors(root, second[2])])
            : (V2Names, []);
    }

    // Parent directories are searched too, because a container may have its own cgroup mounted at the root while the
    // listed path is still relative to the host.
    private static IEnumerable<string> EnumerateAncestors(string root, string path)
    {
        if (path.Contains("..", StringComparison.Ordinal)) path = "";
        for (path = path.TrimEnd('/'); path.Length > 0; path = path[..path.LastIndexOf('/')]) yield return root + path;
        yield return root;
    }

    // Returns null for "max", which means that there is no limit.
    private static long? ParseNumber(string? text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static long ParseEntry(string[] lines, string name) =>
        Array.Find(lines, line => line.StartsWith(name + " ", StringComparison.Ordinal)) is { } found
            ? long.Parse(found.AsSpan(name.Length + 1), CultureInfo.InvariantCulture)
            : 0;

    private static string[] ReadLines(string path)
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

    /// <summary>The file and entry names used by one cgroup version.</summary>
    private sealed record CgroupFileNames(string Limit, string Usage, string Events, string Files, string Shared);
}
