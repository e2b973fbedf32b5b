using System.Globalization;

namespace Millrace.Engines;

/// <summary>Reads processes from /proc. A process that has exited has no children and uses no memory.</summary>
public static class ProcessTree
{
    private const int StateField = 3;
    private const int ParentField = 4;
    private const int FirstCpuTimeField = 14;
    private const int CpuTimeFields = 4;
    private const int StartTimeField = 22;
    private const int ResidentPagesField = 24;

    /// <summary>Returns a process and all its descendants.</summary>
    public static IEnumerable<int> SelfAndDescendants(int id) =>
        Children(id).SelectMany(SelfAndDescendants).Prepend(id);

    public static IReadOnlyList<int> Children(int id)
    {
        try
        {
            return
            [
                .. Directory.EnumerateDirectories($"/proc/{id}/task")
                    .SelectMany(task => Read($"{task}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries))
                    .Select(text => int.Parse(text, CultureInfo.InvariantCulture)),
            ];
        }
        catch (IOException)
        {
            return [];
        }
    }

    /// <summary>
    /// Returns the running children, oldest first. Unlike <see cref="Children"/>, this reads all processes, and misses
    /// none while others exit.
    /// </summary>
    public static IReadOnlyList<int> GetRunningChildren(int parent) =>
    [
        .. Directory.EnumerateDirectories("/proc")
            .Select(path => int.TryParse(Path.GetFileName(path), CultureInfo.InvariantCulture, out var id) ? id : 0)
            .Where(id => id > 0 && ParseNumber(ReadStat(id, ParentField)) == parent)
            .OrderBy(id => ParseNumber(GetStartTicks(id)))
            .Where(IsRunning),
    ];

    /// <summary>Returns whether the process exists and is not a zombie.</summary>
    public static bool IsRunning(int id) => ReadStat(id, StateField) is not ("" or "Z");

    /// <summary>Returns whether a signal has stopped the process.</summary>
    public static bool IsStopped(int id) => ReadStat(id, StateField) == "T";

    /// <summary>Returns the start time, which distinguishes processes with the same ID. Empty after exit.</summary>
    public static string GetStartTicks(int id) => ReadStat(id, StartTimeField);

    /// <summary>Returns the CPU time of a process and of the children that it has reaped, in clock ticks.</summary>
    public static long GetCpuTicks(int id) =>
        Enumerable.Range(FirstCpuTimeField, CpuTimeFields).Sum(field => ParseNumber(ReadStat(id, field)));

    public static long GetResidentBytes(int id) =>
        ParseNumber(ReadStat(id, ResidentPagesField)) * Environment.SystemPageSize;

    /// <summary>Returns the score by which Linux's OOM killer selects a process.</summary>
    public static long GetOomScore(int id) => ParseNumber(Read($"/proc/{id}/oom_score"));

    // Fields are numbered as in proc(5). The command name, which precedes the state, may contain spaces.
    private static string ReadStat(int id, int field) => Read($"/proc/{id}/stat") is { Length: > 0 } stat
        ? stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[field - StateField]
        : "";

    private static long ParseNumber(string text) =>
        text.Length == 0 ? 0 : long.Parse(text, CultureInfo.InvariantCulture);

    private static string Read(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (IOException)
        {
            return "";
        }
    }
}
