using System.Diagnostics;
using System.Globalization;

namespace Millrace.Harness.Hosts;

/// <summary>
/// Cleans up the processes of an earlier run that was killed. An environment variable identifies the harness that
/// started each process. The namespaces, bridge and mounts disappear with the processes.
/// </summary>
internal static class Leftovers
{
    /// <summary>
    /// The variable that marks a run's processes. Its value is the harness's process ID, start time in clock ticks and
    /// directory, separated by dots.
    /// </summary>
    public const string Mark = "MILLRACE_DRILL_RUN";

    /// <summary>The marker value for this program's processes.</summary>
    public static string Own =>
        $"{Environment.ProcessId}.{ProcessTree.GetStartTicks(Environment.ProcessId)}.{Checkout}";

    private static string Checkout => AppContext.BaseDirectory;

    /// <summary>Kills the processes that were started from this checkout by a harness that no longer exists.</summary>
    /// <returns>The number of processes killed.</returns>
    public static int KillAll()
    {
        var ended = 0;
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var id)) continue;
            if (ReadMark(folder) is not { } mark || !IsLeftover(mark)) continue;
            try
            {
                using var process = Process.GetProcessById(id);
                process.Kill();
                ended++;
            }
            catch (Exception exception) when (exception is ArgumentException or InvalidOperationException)
            {
                // The process has already exited.
            }
        }
        return ended;
    }

    private static string? ReadMark(string folder)
    {
        try
        {
            return File.ReadAllText(Path.Combine(folder, "environ")).Split('\0')
                .FirstOrDefault(entry => entry.StartsWith(Mark + "=", StringComparison.Ordinal))?[(Mark.Length + 1)..];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static bool IsLeftover(string mark) =>
        mark.Split('.', 3) is [var id, var started, var checkout] && checkout == Checkout
        && int.TryParse(id, CultureInfo.InvariantCulture, out var harness)
        && ProcessTree.GetStartTicks(harness) != started;
}
