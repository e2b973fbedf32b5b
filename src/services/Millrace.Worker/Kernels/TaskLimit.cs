namespace Millrace.Worker.Kernels;

/// <summary>A limit on the number of threads that this process and its kernels can have together.</summary>
/// <param name="Name">The names under which an operator knows the limit.</param>
internal sealed record TaskLimit(long Tasks, string Name)
{
    private const string ProcessesRow = "Max processes";

    /// <summary>The lowest limit of the current process, or null if there is none.</summary>
    public static TaskLimit? Current { get; } = Read(
        CgroupFiles.CurrentGroups, CgroupFiles.MountPoint,
        Environment.IsPrivilegedProcess ? null : "/proc/self/limits");

    /// <summary>Returns the lowest limit, or null if there is none.</summary>
    /// <param name="groups">The path of the file that lists the cgroups of the process.</param>
    /// <param name="root">The cgroup mount point.</param>
    /// <param name="limits">The path of the process's resource limits, or null for root, which is exempt.</param>
    public static TaskLimit? Read(string groups, string root, string? limits)
    {
        List<TaskLimit> found = [];
        foreach (var folder in CgroupFiles.Find(groups, root, "pids").Folders)
        {
            if (CgroupFiles.ReadNumber(Path.Combine(folder, "pids.max")) is { } tasks)
                found.Add(new(tasks, "docker run --pids-limit, or TasksMax= in systemd"));
        }
        if (limits is not null && ReadProcessLimit(limits) is { } processes)
            found.Add(new(processes, "ulimit -u, or LimitNPROC= in systemd"));
        return found.MinBy(limit => limit.Tasks);
    }

    private static long? ReadProcessLimit(string limits)
    {
        var row = Array.Find(
            CgroupFiles.ReadLines(limits), line => line.StartsWith(ProcessesRow, StringComparison.Ordinal));
        return CgroupFiles.ParseNumber(row?[ProcessesRow.Length..].TrimStart().Split(' ')[0]);
    }
}
