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
        var (isV1, folders) = CgroupFiles.Find(groups, root, "memory");
        _names = isV1 ? V1Names : V2Names;
        var events = folders.Select(folder => Path.Combine(folder, _names.Events)).FirstOrDefault(File.Exists);
        _events = events is null ? null : new ProcFile(events);

        // A parent, such as a systemd slice or an ECS task, can have a lower limit than the process's own group.
        _limited = folders.Where(folder => ReadLimit(folder) < long.MaxValue / 2).MinBy(ReadLimit);
        if (_limited is null) return;
        (_limit, _usage) = (new(Path.Combine(_limited, _names.Limit)), new(Path.Combine(_limited, _names.Usage)));
    }

    /// <summary>The memory cgroup of the current process.</summary>
    public static MemoryCgroup Current { get; } = new(CgroupFiles.CurrentGroups, CgroupFiles.MountPoint);

    /// <summary>The memory limit in bytes, or null if there is none.</summary>
    public long? LimitBytes => CgroupFiles.ParseNumber(_limit?.Read());

    /// <summary>The number of processes in the cgroup that the OOM killer has killed.</summary>
    public long Kills => _events is null ? 0 : ParseEntry(_events.Read().Split('\n'), "oom_kill");

    /// <summary>
    /// Whether memory usage, excluding the page cache, is close enough to the limit that an OOM kill is imminent.
    /// </summary>
    public bool IsNearlyFull
    {
        get
        {
            if (_limited is null || LimitBytes is not { } limit) return false;
            var most = limit - (limit / HeadroomDivisor);
            return CgroupFiles.ParseNumber(_usage?.Read()) is { } used && used > most
                && used - GetPageCacheBytes(_limited) > most;
        }
    }

    private long? ReadLimit(string folder) => CgroupFiles.ReadNumber(Path.Combine(folder, _names.Limit));

    private long GetPageCacheBytes(string folder)
    {
        var lines = CgroupFiles.ReadLines(Path.Combine(folder, "memory.stat"));
        return ParseEntry(lines, _names.Files) - ParseEntry(lines, _names.Shared);
    }

    private static long ParseEntry(string[] lines, string name) =>
        Array.Find(lines, line => line.StartsWith(name + " ", StringComparison.Ordinal)) is { } found
            ? long.Parse(found.AsSpan(name.Length + 1), CultureInfo.InvariantCulture)
            : 0;

    /// <summary>The file and entry names used by one cgroup version.</summary>
    private sealed record CgroupFileNames(string Limit, string Usage, string Events, string Files, string Shared);
}
