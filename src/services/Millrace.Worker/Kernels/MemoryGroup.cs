using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Millrace.Worker.Kernels;

/// <summary>
/// The memory of the container or service that this process is in: its control group, of version 2 or 1. When it is
/// full, the system ends the process in it that has the most; under Kubernetes all of them.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "It is there for as long as the process.")]
internal sealed class MemoryGroup
{
    /// <summary>
    /// The part of the limit that is left free: what kernels can take between two looks, and some for the server.
    /// </summary>
    private const int FreePart = 16;

    private static readonly Form Second =
        new("memory.max", "memory.current", "memory.events", "file", "shmem");

    private static readonly Form First =
        new("memory.limit_in_bytes", "memory.usage_in_bytes", "memory.oom_control", "total_cache", "total_shmem");

    private readonly Form _form;
    private readonly LiveFile? _events;
    private readonly string? _limited;

    /// <summary>Finds it; a process may be in none, or in one without a limit.</summary>
    /// <param name="groups">The file with a line for each group that the process is in.</param>
    /// <param name="root">Where groups are mounted.</param>
    public MemoryGroup(string groups, string root)
    {
        (_form, var folders) = Find(groups, root);
        var events = folders.Select(folder => Path.Combine(folder, _form.Events)).FirstOrDefault(File.Exists);
        _events = events is null ? null : new LiveFile(events);
        _limited = folders.FirstOrDefault(folder => Number(folder, _form.Limit) < long.MaxValue / 2);
    }

    /// <summary>That of this process.</summary>
    public static MemoryGroup Own { get; } = new("/proc/self/cgroup", "/sys/fs/cgroup");

    /// <summary>How many of its processes the system has ended for want of memory.</summary>
    public long Kills => _events is null ? 0 : Entry(_events.Read().Split('\n'), "oom_kill");

    /// <summary>Whether the system is about to end a process in it. What only caches files does not count.</summary>
    public bool IsNearlyFull
    {
        get
        {
            if (_limited is null || Number(_limited, _form.Limit) is not { } limit) return false;
            var most = limit - (limit / FreePart);
            return Number(_limited, _form.Usage) is { } used && used > most && used - Cached(_limited) > most;
        }
    }

    private long Cached(string folder)
    {
        var lines = Lines(Path.Combine(folder, "memory.stat"));
        return Entry(lines, _form.Files) - Entry(lines, _form.Shared);
    }

    private static (Form Form, IReadOnlyList<string> Folders) Find(string groups, string root)
    {
        string[][] lines = [.. Lines(groups).Select(line => line.Split(':', 3)).Where(parts => parts.Length == 3)];
        if (Array.Find(lines, parts => parts[1].Split(',').Contains("memory")) is { } first)
            return (First, [.. Upwards(Path.Combine(root, "memory"), first[2])]);
        return Array.Find(lines, parts => parts[0] == "0") is { } second
            ? (Second, [.. Upwards(root, second[2])])
            : (Second, []);
    }

    // A container may see its own group alone, at the root, while its path is still the machine's.
    private static IEnumerable<string> Upwards(string root, string path)
    {
        if (path.Contains("..", StringComparison.Ordinal)) path = "";
        for (path = path.TrimEnd('/'); path.Length > 0; path = path[..path.LastIndexOf('/')]) yield return root + path;
        yield return root;
    }

    // "max" is no number: there is no limit.
    private static long? Number(string folder, string file) =>
        long.TryParse(Lines(Path.Combine(folder, file)).FirstOrDefault(), CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    private static long Entry(string[] lines, string name) =>
        Array.Find(lines, line => line.StartsWith(name + " ", StringComparison.Ordinal)) is { } found
            ? long.Parse(found.AsSpan(name.Length + 1), CultureInfo.InvariantCulture)
            : 0;

    private static string[] Lines(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllLines(path) : [];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // As on a machine without groups: nothing is known, and limits of single kernels remain.
            return [];
        }
    }

    /// <summary>How a version names its files, and entries of them.</summary>
    private sealed record Form(string Limit, string Usage, string Events, string Files, string Shared);
}
