using System.Globalization;

namespace Millrace.Bench;

/// <summary>Statistics of one process, read from /proc.</summary>
/// <param name="Parent">ID of the parent process.</param>
/// <param name="State">R if running, S if sleeping.</param>
/// <param name="Own">CPU time of the process's threads.</param>
/// <param name="Reaped">CPU time of child processes that have exited.</param>
/// <param name="ResidentBytes">Resident memory, including shared pages.</param>
internal sealed record ProcessStats(
    int Id, int Parent, char State, TimeSpan Own, TimeSpan Reaped, long ResidentBytes)
{
    private const int TicksPerSecond = 100;

    /// <returns>Null if the process does not exist.</returns>
    public static ProcessStats? Read(int id)
    {
        if (ReadText($"/proc/{id}/stat") is not { } text) return null;
        var fields = text[(text.LastIndexOf(')') + 2)..].Split(' ');
        return new ProcessStats(
            id, (int)Number(fields[1]), fields[0][0], Ticks(fields[11]) + Ticks(fields[12]),
            Ticks(fields[13]) + Ticks(fields[14]), Number(fields[21]) * Environment.SystemPageSize);
    }

    /// <summary>Returns a process and all its descendants.</summary>
    public static IReadOnlyList<ProcessStats> Tree(int root)
    {
        var all = Directory.EnumerateDirectories("/proc")
            .Select(path => int.TryParse(Path.GetFileName(path), out var id) ? Read(id) : null)
            .OfType<ProcessStats>().ToList();
        var tree = all.Where(process => process.Id == root).ToList();
        for (var i = 0; i < tree.Count; i++)
        {
            tree.AddRange(all.Where(process => process.Parent == tree[i].Id));
        }
        return tree;
    }

    /// <summary>Returns the CPU time of a process tree, including children that have exited.</summary>
    public static TimeSpan GetCpuTime(int root)
    {
        var tree = Tree(root);
        // A child that is reaped during the scan is missing from both the tree and its parent's time.
        while (tree.Any(process => Read(process.Id)?.Reaped != process.Reaped)) tree = Tree(root);
        return tree.Aggregate(TimeSpan.Zero, (sum, process) => sum + process.Own + process.Reaped);
    }

    /// <summary>Returns the proportional set size (PSS), or 0 if the process has exited.</summary>
    public long ProportionalBytes() => ReadField($"/proc/{Id}/smaps_rollup", "Pss:") * 1024;

    /// <summary>Returns how often each thread has gone to sleep, by the thread's directory in /proc.</summary>
    public IEnumerable<(string, long)> CountSwitchesByThread() => Directory.GetDirectories($"/proc/{Id}/task")
        .Select(thread => (thread, Count: ReadField($"{thread}/status", "voluntary_ctxt_switches:")))
        .Where(thread => thread.Count > 0);

    /// <summary>Returns whether a seccomp filter is active. A kernel installs its filter after warming up.</summary>
    public bool IsSandboxed() =>
        ReadText($"/proc/{Id}/status")?.Contains("Seccomp:\t2", StringComparison.Ordinal) ?? false;

    private static long ReadField(string path, string name) =>
        ReadText(path)?.Split('\n').FirstOrDefault(line => line.StartsWith(name, StringComparison.Ordinal)) is { } found
            ? Number(found[name.Length..].Trim().Split(' ')[0])
            : 0;

    private static string? ReadText(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private static TimeSpan Ticks(string text) => TimeSpan.FromSeconds((double)Number(text) / TicksPerSecond);
}
