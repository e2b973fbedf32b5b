using System.Runtime.InteropServices;

namespace Millrace.Testing;

/// <summary>Sends signals to individual processes and reads their state from /proc.</summary>
internal static partial class Processes
{
    public const int Kill = 9;
    public const int Terminate = 15;

    /// <summary>Sends a signal. Returns false if the process does not exist.</summary>
    public static bool Send(int process, int signal) => kill(process, signal) == 0;

    /// <summary>Returns whether the process exists and is not a zombie.</summary>
    public static bool IsRunning(int process) => Stat(process) is { } stat && stat.State != 'Z';

    /// <summary>Returns the running child processes, oldest first, even if process IDs have wrapped around.</summary>
    public static IReadOnlyList<int> GetChildren(int parent) =>
    [
        .. Directory.EnumerateDirectories("/proc")
            .Select(path => int.TryParse(Path.GetFileName(path), out var process) ? process : 0)
            .Where(process => process > 0 && Stat(process) is { State: not 'Z' } stat && stat.Parent == parent)
            .OrderBy(process => Stat(process)?.Started ?? long.MaxValue),
    ];

    /// <summary>Returns the CPU time used so far, in hundredths of a second.</summary>
    public static long CpuTicks(int process) => Stat(process)?.Ticks ?? 0;

    private static (char State, int Parent, long Ticks, long Started)? Stat(int process)
    {
        try
        {
            var text = File.ReadAllText($"/proc/{process}/stat");
            var fields = text[(text.LastIndexOf(')') + 2)..].Split(' ');
            return (fields[0][0], (int)Number(fields[1]), Number(fields[11]) + Number(fields[12]), Number(fields[19]));
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static long Number(string text) => long.Parse(text, System.Globalization.CultureInfo.InvariantCulture);

    [LibraryImport("libc")]
    private static partial int kill(int process, int signal);
}
